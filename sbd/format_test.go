package sbd

import (
	"bytes"
	"encoding/hex"
	"strings"
	"testing"
	"time"
)

// written is the beginning of a disk that sbd 1.5.2 made, gave one slot, and wrote a
// message on.
const written = "5342445f5342445f02ff0000000002000000000500000002000000010000000a01b3e2dde9f07745c58a0c677ac8ad839e"

func sector(t testing.TB, text string, size int) []byte {
	t.Helper()
	b, err := hex.DecodeString(text)
	if err != nil {
		t.Fatal(err)
	}
	return append(b, make([]byte, size-len(b))...)
}

func TestHeader(t *testing.T) {
	b := sector(t, written, 512)
	h, err := ParseHeader(b, 512)
	if err != nil {
		t.Fatal(err)
	}
	if h.Timeouts != DefaultTimeouts() || h.Slots != 255 || h.Minor != 1 || h.ID() != "b3e2dde9-f077-45c5-8a0c-677ac8ad839e" {
		t.Errorf("%+v, %s", h, h.ID())
	}
	if !bytes.Equal(h.Sector(), b) || !bytes.Equal(NewHeader(h.UUID, 512, DefaultTimeouts()).Sector(), b) {
		t.Errorf("written again: %x", h.Sector())
	}
	for at, v := range map[int]byte{0: 'X', 8: 1, 12: 1} {
		bad := bytes.Clone(b)
		bad[at] = v
		if _, err := ParseHeader(bad, 512); err == nil {
			t.Errorf("a header with %d at %d is taken", v, at)
		}
	}
	if _, err := ParseHeader(b, 4096); err == nil || !strings.Contains(err.Error(), "sector size of 512 bytes, but the disk uses 4096") {
		t.Errorf("another size of sectors: %v", err)
	}
}

func TestSlots(t *testing.T) {
	name, mail := sector(t, "016e6f646531", 512), sector(t, "026d65", 512)
	if n, used := ParseName(name); n != "node1" || !used {
		t.Errorf("name %q, used %v", n, used)
	}
	if m := ParseMail(mail); m != (Mail{Reset, "me"}) {
		t.Errorf("mail %+v", m)
	}
	if !bytes.Equal(NameText("node1", 512), name) || !bytes.Equal(MailText(Mail{Reset, "me"}, 512), mail) {
		t.Error("written otherwise")
	}
	long := strings.Repeat("n", 80)
	if n, _ := ParseName(NameText(long, 512)); n != long[:MaxName] || !Same(n, strings.ToUpper(long)) {
		t.Errorf("a long name becomes %q", n)
	}
	for m := Clear; m <= Crashdump; m++ {
		if got, err := ParseMessage(m.String()); got != m || err != nil {
			t.Errorf("%v is read as %v, %v", m, got, err)
		}
	}
	if _, err := ParseMessage("TEST"); err == nil {
		t.Error("TEST is no message")
	}
}

func FuzzDisk(f *testing.F) {
	f.Add(sector(f, written, 512))
	f.Add([]byte(magic))
	f.Fuzz(func(t *testing.T, b []byte) {
		if h, err := ParseHeader(b, 512); err == nil {
			if again, err := ParseHeader(h.Sector(), 512); err != nil || again != h {
				t.Errorf("%+v is read as %+v, %v", h, again, err)
			}
		}
		if len(b) > 0 {
			m := ParseMail(b)
			if got := ParseMail(MailText(m, 512)); got != m {
				t.Errorf("%+v is read as %+v", m, got)
			}
		}
	})
}

func TestSettings(t *testing.T) {
	read := func(text string) (Settings, error) {
		vars := ParseFile(text)
		return ReadSettings(func(n string) string { return vars[n] })
	}
	s, err := read("# Debian's\n## Default: \"\"\n#SBD_DEVICE=\"/no\"\nSBD_DEVICE=\"/dev/a; /dev/b;/dev/c\"\r\nSBD_PACEMAKER=no\nSBD_STARTMODE=clean\n" +
		"SBD_DELAY_START=1\nSBD_WATCHDOG_DEV='/dev/watchdog1'\nSBD_WATCHDOG_TIMEOUT=15 # slow\nSBD_TIMEOUT_ACTION=off,noflush\nSBD_MOVE_TO_ROOT_CGROUP=auto\nSBD_SYNC_RESOURCE_STARTUP=no\nSBD_OPTS=\n")
	if err != nil {
		t.Fatal(err)
	}
	if strings.Join(s.Devices, "|") != "/dev/a|/dev/b|/dev/c" || s.Cluster || !s.Clean || s.Watchdog != "/dev/watchdog1" ||
		s.OnTimeout != (Ending{false, Off}) || s.Delay.Of(time.Minute) != time.Minute {
		t.Errorf("%+v", s)
	}
	if s, err := read(""); err != nil || !s.Cluster || s.Delay.Of(time.Minute) != 0 {
		t.Errorf("nothing set: %+v, %v", s, err)
	}
	if s, err := read("SBD_DELAY_START=42"); err != nil || s.Delay.Of(time.Minute) != 42*time.Second {
		t.Errorf("a delay of its own: %+v, %v", s, err)
	}
	for _, bad := range []string{"SBD_PACEMAKER=maybe", "SBD_STARTMODE=never", "SBD_DELAY_START=soon", "SBD_TIMEOUT_ACTION=explode"} {
		name, value, _ := strings.Cut(bad, "=")
		if _, err := read(bad); err == nil || !strings.Contains(err.Error(), name) || !strings.Contains(err.Error(), value) || !strings.Contains(err.Error(), "expected") {
			t.Errorf("%s: %v", bad, err)
		}
	}
}

func TestTimeouts(t *testing.T) {
	s := time.Second
	for _, x := range []struct {
		t    Timeouts
		want string // "" if they hold
	}{
		{DefaultTimeouts(), ""},
		{Timeouts{20 * s, 2 * s, s, 10 * s}, "use msgwait 40s (-4 40) or watchdog 5s (-1 5)"},
		{Timeouts{0, 2 * s, s, 10 * s}, "at least 1 s"},
		{Timeouts{5 * s, 2 * s, 0, 10 * s}, "loop timeout"},
	} {
		err := x.t.Check()
		if (err == nil) != (x.want == "") || err != nil && !strings.Contains(err.Error(), x.want) {
			t.Errorf("%v: %v", x.t, err)
		}
		if p := x.t.Pace(0); p.Watchdog+p.Fresh >= x.t.Msgwait {
			t.Errorf("%v: a node may live for %v and %v", x.t, p.Fresh, p.Watchdog)
		}
	}
	if got := FenceTime(10 * s); got != 12*s {
		t.Errorf("an agent gets %v", got)
	}
	a, b := Header{Timeouts: DefaultTimeouts()}, Header{Timeouts: Timeouts{15 * s, 2 * s, s, 30 * s}}
	if _, err := Agree([]string{"/dev/a", "/dev/b"}, []Header{a, b}); err == nil || !strings.Contains(err.Error(), "/dev/b has watchdog 15s") {
		t.Errorf("disks that differ: %v", err)
	}
	if err := MayStart("n1", []string{"/dev/a"}, []Mail{{Reset, "n2"}}, true); err == nil || !strings.Contains(err.Error(), "sbd -d /dev/a message n1 clear") {
		t.Errorf("a node that was fenced: %v", err)
	}
	if err := MayStart("n1", []string{"/dev/a"}, []Mail{{Exit, "n2"}}, true); err != nil {
		t.Errorf("a node that left: %v", err)
	}
}

func FuzzSettings(f *testing.F) {
	f.Add("SBD_DEVICE=\"/dev/a;/dev/b\" # two\nSBD_OPTS='-v \\' \\\n x'")
	f.Fuzz(func(t *testing.T, text string) {
		vars := ParseFile(text)
		s, err := ReadSettings(func(n string) string { return vars[n] })
		if err != nil {
			return
		}
		for _, d := range s.Devices {
			if d == "" || strings.Contains(d, ";") {
				t.Errorf("a disk %q of %q", d, vars["SBD_DEVICE"])
			}
		}
	})
}

func TestVendorSettings(t *testing.T) {
	read := func(name, value string) Settings {
		s, err := ReadSettings(func(n string) string { return map[string]string{name: value}[n] })
		if err != nil {
			t.Errorf("%s=%s: %v", name, value, err)
		}
		return s
	}
	for value, seconds := range map[string]time.Duration{"yes": 120, "1": 120, "no": 0, "0s": 0, "1s": 1, "216": 216, "30s": 30, "2min": 120, "2 M": 120, "1500ms": 1} {
		if got := read("SBD_DELAY_START", value).Delay.Of(2 * time.Minute); got != seconds*time.Second {
			t.Errorf("SBD_DELAY_START=%s: %v", value, got)
		}
	}
	for value, seconds := range map[string]time.Duration{"5": 5, "60s": 60, "0": 0, "-1": 0, "soon": 0, "1e30": 0} {
		if s := read("SBD_WATCHDOG_TIMEOUT", value); s.Timeout != seconds*time.Second || (s.Warnings != nil) != (seconds == 0) {
			t.Errorf("SBD_WATCHDOG_TIMEOUT=%s: %+v", value, s)
		}
	}
}
