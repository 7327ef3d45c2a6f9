package ovsdb

import (
	"io"
	"strings"
	"testing"
)

func TestCopyWithScheme(t *testing.T) {
	file := func(scheme string) string {
		return fileOf(clusteredFormat,
			`{"local_address":"`+scheme+`10.0.0.1:6643","prev_servers":{"a":"`+scheme+`10.0.0.1:6643"}}`,
			`{"term":2,"vote":"a"}`,
			`{"index":2,"servers":{"a":"`+scheme+`10.0.0.1:6643","b":"`+scheme+`[fd00::2]:6643"},"term":2}`,
			`{"data":[null,{"servers":"tcp:data","n":9007199254740993}],"index":3,"term":2}`)
	}
	for from, to := range map[string]string{"tcp:": "ssl:", "ssl:": "tcp:"} {
		var got strings.Builder
		err := copyWithScheme(&got, strings.NewReader(file(from)+"OVSDB CLUSTER 12"), to)
		if err != nil || got.String() != file(to) {
			t.Errorf("to %s: %v\n%s", to, err, &got)
		}
	}
	if copyWithScheme(io.Discard, strings.NewReader(strings.Replace(file("tcp:"), "vote", "veto", 1)), "ssl:") == nil {
		t.Error("a corrupt record was dropped")
	}
}
