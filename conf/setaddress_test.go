package conf

import (
	"strings"
	"testing"
)

func TestSetAddressErrorCitesNoLine(t *testing.T) {
	text := "totem {\nversion: 2\ncluster_name: c\n}\nnodelist {\nnode {\nname: a\nnodeid: 1\nring0_addr: 10.0.0.1\n}\nnode {\nname: b\nnodeid: 2\nring0_addr: 10.0.0.2\n}\n}\n"
	_, err := SetAddress([]byte(text), "b", []string{"10.0.0.1"})
	if err == nil || !strings.Contains(err.Error(), "10.0.0.1") || strings.Contains(err.Error(), "configuration:") || strings.Contains(err.Error(), "line") {
		t.Errorf("got %v", err)
	}
}
