package remote

import (
	"io"
	"net/http"
	"testing"

	"mainstay/agent"
)

// ask asks the cluster from a remote node.
func ask(t *testing.T, s *Server, method string) string {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, "https://member/who", nil)
	if err != nil {
		t.Fatal(err)
	}
	r.GetBody = func() (io.ReadCloser, error) { return http.NoBody, nil }
	answer, err := s.Members().RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// The member that has the connection answers the questions of a remote node's users; one that
// is under way when the connection moves goes to the next member.
func TestQuestions(t *testing.T) {
	addr, s, _ := serveIn(t, t.TempDir(), "127.0.0.1:0")
	a, b := newMember("a"), newMember("a")
	stuck := make(chan struct{})
	a.API = func(node string) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPost {
				close(stuck)
				<-r.Context().Done()
				return
			}
			io.WriteString(w, "a answers "+node)
		})
	}
	b.API = func(node string) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "b answers "+node) })
	}
	a.start(addr, 5, "a")
	await[Ended](t, a)
	if got := ask(t, s, http.MethodGet); got != "a answers far" {
		t.Errorf("first %q", got)
	}
	answer := make(chan string)
	go func() { answer <- ask(t, s, http.MethodPost) }()
	<-stuck
	b.start(addr, 6, "b")
	if got := <-answer; got != "b answers far" {
		t.Errorf("then %q", got)
	}
	for _, m := range []*member{a, b} {
		m.Run(2, agent.Call{Rsc: "far", Op: "stop"}, 6, "")
	}
}
