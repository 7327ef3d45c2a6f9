package textfile

import (
	"encoding/binary"
	"errors"
	"strings"
	"testing"
	"unicode/utf16"
	"unicode/utf8"
)

// saved writes a text as UTF-16.
func saved(text string, order binary.AppendByteOrder) string {
	var out []byte
	for _, u := range utf16.Encode([]rune(text)) {
		out = order.AppendUint16(out, u)
	}
	return string(out)
}

func TestDecode(t *testing.T) {
	const text = "node 1: zoë 👩‍🔧\n  “x” = 1\n"
	windows := strings.ReplaceAll(text, "\n", "\r\n")
	for _, c := range []struct{ name, saved, want string }{
		{"as it is", text, text},
		{"nothing", "", ""},
		{"nothing but a mark", "\ufeff", ""},
		{"byte-order mark", "\ufeff" + text, text},
		{"two files with marks, joined", "\ufeff" + text + "\ufeff" + text, text + text},
		{"Windows", windows, text},
		{"Windows, converted twice", strings.ReplaceAll(windows, "\r", "\r\r"), text},
		{"old Mac", strings.ReplaceAll(text, "\n", "\r"), text},
		{"both kinds of line ends", "a\r\nb\nc\r\rd", "a\nb\nc\n\nd"},
		{"PowerShell", saved("\ufeff"+windows, binary.LittleEndian), text},
		{"UTF-16, the other order", saved("\ufeff"+text, binary.BigEndian), text},
		{"UTF-16 without a mark", saved(windows, binary.LittleEndian), text},
		{"UTF-16 without a mark, the other order", saved(text, binary.BigEndian), text},
		{"UTF-32", "\xff\xfe\x00\x00a\x00\x00\x00\n\x00\x00\x00", "a\n"},
		{"UTF-32, the other order", "\x00\x00\xfe\xff\x00\x00\x00a\x00\x00\x00\n", "a\n"},
		{"XML from PowerShell", saved("\ufeff<?xml version=\"1.0\" encoding=\"utf-16\"?>\r\n<a b='ë'/>", binary.LittleEndian),
			"<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<a b='ë'/>"},
		{"XML in Latin-1", "<?xml version='1.0' encoding='ISO-8859-1'?><a b='\xeb'/>", "<?xml version='1.0' encoding='UTF-8'?><a b='ë'/>"},
	} {
		got, err := Decode([]byte(c.saved))
		if err != nil || string(got) != c.want {
			t.Errorf("%s: got %q, %v; want %q", c.name, got, err, c.want)
		}
	}
}

func TestNoText(t *testing.T) {
	for _, c := range []struct {
		name, saved  string
		line, column int
		msg, remedy  string
	}{
		{"Latin-1", "a\r\n# é B\xfcro\n", 2, 6, `invalid UTF-8 byte 0xfc ('ü'`, "iconv"},
		{"zero byte", "name\x00\n", 1, 5, "NUL byte", "UTF-8"},
		{"gzip", "\x1f\x8b\x08\x00", 0, 0, "gzip", "gunzip"},
		{"UTF-16 cut off", "\xff\xfea\x00b", 0, 0, "the last character is incomplete", "copy the file again"},
	} {
		_, err := Decode([]byte(c.saved))
		var e *Error
		if !errors.As(err, &e) {
			t.Errorf("%s: got %v", c.name, err)
			continue
		}
		if e.Line != c.line || e.Column != c.column || !strings.Contains(e.Msg, c.msg) || !strings.Contains(e.Remedy, c.remedy) {
			t.Errorf("%s: got %d:%d %v", c.name, e.Line, e.Column, e)
		}
	}
	if text, err := Decode([]byte("# B\xfcro\r\na: 1")); err == nil || string(text) != "# B\xfcro\na: 1" {
		t.Errorf("what can be read comes with the error: got %q, %v", text, err)
	}
}

func TestPlain(t *testing.T) {
	got := string(Plain([]byte("totem {\n\u00a0\u00a0token:\u202f10\u200b00\u2028\ufeff}\ncluster_name: büro")))
	if want := "totem {\n  token: 1000\n}\ncluster_name: büro"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// FuzzDecode: what was decoded is text, and is not changed by decoding it again.
func FuzzDecode(f *testing.F) {
	for _, s := range []string{"a\r\n", "\ufeffa", "\xff\xfea\x00", "<?xml encoding='latin1'?>\xff", "\n\ufeff\ufeff"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, saved []byte) {
		text, err := Decode(saved)
		if err != nil {
			return
		}
		if !utf8.Valid(text) || strings.ContainsAny(string(text), "\r\x00") {
			t.Fatalf("%q was taken as text: %q", saved, text)
		}
		if again, err := Decode(text); err != nil || string(again) != string(text) {
			t.Fatalf("%q becomes %q, then %q, %v", saved, text, again, err)
		}
	})
}
