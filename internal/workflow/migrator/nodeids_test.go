package migrator

import (
	"bytes"
	"fmt"
	"testing"

	"mainstay/conf"
)

func TestDerivedIDs(t *testing.T) {
	const file = "totem {\n clear_node_high_bit: %s\n}\nnodelist {\n node {\n  ring0_addr: 10.107.2.11\n }\n" +
		" node {\n  name: b\n  ring0_addr: 192.168.0.2\n }\n node {\n  ring0_addr: c\n  nodeid: 7\n }\n}\n"
	for clearBit, b := range map[string]string{"yes": "1084751874", "no": "3232235522"} {
		text := fmt.Appendf(nil, file, clearBit)
		derived, err := deriveIDs(t.Context(), text)
		if err != nil {
			t.Fatal(err)
		}
		pinned := pinIDs(text, derived)
		config, _ := conf.Parse(pinned, "corosync.conf")
		for name, want := range map[string]string{"10.107.2.11": "174785035", "b": b, "c": "7"} {
			if n, _ := config.ByName(name); n.ID.String() != want {
				t.Errorf("%s has the ID %s, want %s:\n%s", name, n.ID, want, pinned)
			}
		}
		if !bytes.Equal(pinIDs(pinned, derived), pinned) {
			t.Error("a repeated step changes the file again")
		}
	}
	if _, err := deriveIDs(t.Context(), []byte("nodelist {\n node {\n  ring0_addr: fd00::1\n }\n}\n")); err == nil {
		t.Error("an ID was derived from an IPv6 address")
	}
}
