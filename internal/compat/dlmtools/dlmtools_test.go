package dlmtools

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/internal/face"
)

// daemon gives its answers in turn, and repeats the last. An empty one is a broken connection.
type daemon struct {
	answers []string
	request string
}

func (d *daemon) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(r.Body)
	answer := d.answers[0]
	d.request, d.answers = string(body), d.answers[min(1, len(d.answers)-1):]
	if err != nil || answer == "" {
		return nil, errors.New("connection reset")
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(answer))}, nil
}

func TestStonith(t *testing.T) {
	const fenced, waiting = `{"fenced":true}`, `{"reason":"no quorum"}`
	for _, c := range []struct {
		args, stdin string
		answers     []string
		code        face.Code
		want        string // in the request or the output
	}{
		{"", "node=2\nfail_time=17\n", []string{waiting, "", fenced}, face.OK, `"node_id":2,"failed_at":17,`},
		{"-n 3 -t 18", "", []string{fenced}, face.OK, `"node_id":3,"failed_at":18,`},
		{"-n 3", "", []string{fenced}, face.OK, `"failed_at":99,`},
		{"-n 3", "", []string{waiting}, face.Error, "no quorum"},
		{"-n 3", "", []string{""}, face.Error, "not known to be fenced"},
		{"-n 3", "", []string{"{}"}, face.Error, "not known to be fenced"},
		{"", "node=node2\n", nil, face.Error, "numeric ID"},
		{"", "fail_time=17\n", nil, face.Error, "node ID is required"},
		{"", "node=2\nfail_time=soon\n", nil, face.Error, "soon"},
		{"", "node=2\nfail_time=-1\n", nil, face.Error, "negative"},
		{"", "node=2\naction=on\n", nil, face.Error, "unfenc"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var out strings.Builder
			d := &daemon{answers: c.answers}
			env := &face.Env{Node: d, Stdin: strings.NewReader(c.stdin), Stdout: &out, Stderr: &out, Now: func() time.Time { return time.Unix(99, 0) }}
			if code := RunStonith(t.Context(), env, strings.Fields(c.args)); code != c.code || !strings.Contains(d.request+out.String(), c.want) {
				t.Errorf("%q %q: exit code %d after %s\n%s", c.args, c.stdin, code, d.request, &out)
			}
		})
	}
}
