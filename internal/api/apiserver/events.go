package apiserver

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"mainstay/internal/pure/authorize"
)

// keepAlive is how often a silent event stream says that it is still there.
const keepAlive = 15 * time.Second

// events streams what happens as server-sent events until the reader leaves. The
// first one, "hello", says that everything after its id will be seen. A reader that
// comes back with the last id that it saw (Last-Event-ID, as browsers do by themselves)
// gets what it missed; if the node does not know that any more, hello has "missed".
func (s *Server) events(w http.ResponseWriter, r *http.Request) {
	grant := grantOf(r)
	last := r.Header.Get("Last-Event-ID")
	from, ch := s.cluster.Watch(r.Context(), last)
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("Cache-Control", "no-store")
	out := http.NewResponseController(w)
	hello := "{}"
	if last != "" && from != last {
		hello = `{"missed":true}`
	}
	fmt.Fprintf(w, "event: hello\nid: %s\ndata: %s\n\n", from, hello)
	if out.Flush() != nil {
		return
	}
	tick := time.NewTicker(keepAlive)
	defer tick.Stop()
	for {
		select {
		case <-r.Context().Done():
			return
		case <-tick.C:
			fmt.Fprint(w, ": still here\n\n")
		case e, ok := <-ch:
			if !ok {
				return
			}
			if root := s.cluster.CIB(); root.Child("configuration") != grant.CIB().Child("configuration") {
				if grant = grant.On(root); grant.Admit(authorize.WatchEvents{}) != nil {
					return // the role was revoked
				}
			}
			if grant.IsViewOnly() && e.Text != "" {
				e.Text = s.redactor(nil).Text(e.Text)
			}
			data, err := json.Marshal(e)
			if err != nil {
				s.log.Error("cannot encode event", "error", err)
				continue
			}
			if e.ID != "" {
				fmt.Fprintf(w, "id: %s\n", e.ID)
			}
			fmt.Fprintf(w, "event: %s\ndata: %s\n\n", e.Kind, data)
		}
		if out.Flush() != nil {
			return
		}
	}
}
