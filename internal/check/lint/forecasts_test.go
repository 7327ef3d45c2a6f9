package lint

import "testing"

func TestSchedulerCallers(t *testing.T) {
	for _, c := range []struct {
		file, code string
		want       int
	}{
		{"procedure/x.go", "var x = sched.Schedule(in)", 1},
		{"insight/predict.go", "var x sched.Planner", 1},
		{"procedure/x.go", "var x = sched.Unpack(in)", 0},
		{"procedure/x_test.go", "var x = sched.Schedule(in)", 0},
		{"control/x.go", "var x = sched.Schedule(in)", 0},
	} {
		got := checkSchedulerCallers(FromFiles(map[string][]byte{c.file: []byte("package x\n" + c.code)}))
		if len(got) != c.want {
			t.Errorf("%q in %s: got %v, want %d findings", c.code, c.file, got, c.want)
		}
	}
}
