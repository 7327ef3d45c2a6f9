package face

import (
	"net"
	"os"
	"testing"
)

func TestWarningsStayOutOfParsedOutput(t *testing.T) {
	t.Chdir(t.TempDir())
	create := func(name string) *os.File {
		f, err := os.Create(name)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { f.Close() })
		return f
	}
	out, errs := create("out"), create("errs")
	if (warningRoute{out, errs, "log"}).divert("x") {
		t.Error("without syslog, the warning is lost although standard error is separate")
	}
	if !(warningRoute{out, out, "log"}).divert("x") {
		t.Error("the warning is mixed into the output")
	}
	log, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: "log"})
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	if !(warningRoute{out, errs, "log"}).divert("x") {
		t.Fatal("the warning was not logged")
	}
	packet := make([]byte, 64)
	if n, err := log.Read(packet); err != nil || string(packet[:n]) != "<28>x" {
		t.Errorf("syslog got %q, %v", packet, err)
	}
}
