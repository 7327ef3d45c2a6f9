package novafront

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"strconv"

	"mainstay/cib"
	"mainstay/colo"
	"mainstay/internal/ra/nova"
)

// annotate adds the state of their pairs to the instances in an answer of Nova. Without the
// cluster it leaves the answer as it is.
func (f *Front) annotate(r *http.Response) error {
	if r.Request.Method != http.MethodGet || r.StatusCode != http.StatusOK || !shownPath().MatchString(r.Request.URL.Path) {
		return nil
	}
	root, err := f.cluster.CIB(r.Request.Context())
	if err != nil {
		f.log.Warn("cannot query the cluster", "error", err)
		return nil
	}
	body, err := io.ReadAll(r.Body)
	if r.Body.Close(); err != nil {
		return err
	}
	body = annotated(body, root)
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	r.Header.Set("Content-Length", strconv.Itoa(len(body)))
	return nil
}

// annotated returns what it does not understand as it is.
func annotated(body []byte, root *cib.Elem) []byte {
	var answer map[string]any
	in := json.NewDecoder(bytes.NewReader(body))
	in.UseNumber()
	if in.Decode(&answer) != nil {
		return body
	}
	list, _ := answer["servers"].([]any)
	for _, s := range append(list, answer["server"]) {
		if server, ok := s.(map[string]any); ok {
			show(server, root)
		}
	}
	out, err := json.Marshal(answer)
	if err != nil {
		return body
	}
	return out
}

// show gives an instance its ft_status. Nova takes one that a pair runs for stopped.
func show(server map[string]any, root *cib.Elem) {
	id, _ := server["id"].(string)
	v, err := colo.Read(root, nova.PairPrefix+id)
	runs, status := v.Host(v.Record.Primary).Word.Part == colo.Primary, "missing_primary"
	switch {
	case err == nil && v.Record.Primary == "":
		status = "not_ft"
	case runs && v.Heir():
		status = "primary"
	case runs:
		status = "missing_secondary"
	}
	if server["OS-EXT-FT:ft_status"] = status; runs {
		server["status"], server["OS-EXT-STS:vm_state"], server["OS-EXT-STS:power_state"] = "ACTIVE", "active", 1
	}
}
