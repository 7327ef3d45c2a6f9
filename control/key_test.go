package control

import "testing"

func TestKeys(t *testing.T) {
	k := Key{3, 14, 7, "a:b"}
	if back, err := ParseKey(k.String()); err != nil || back != k {
		t.Errorf("%s is read as %v, %v", k, back, err)
	}
	for _, bad := range []string{"", "1:2:3", "x:2:3:u", "1:x:3:u", "1:2:x:u"} {
		if _, err := ParseKey(bad); err == nil {
			t.Errorf("%q is read as a key", bad)
		}
	}
}
