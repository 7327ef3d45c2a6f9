package nodecmd

import (
	"errors"
	"testing"

	"mainstay/ops"
)

func TestAddressErrorDoesNotMentionTheFile(t *testing.T) {
	p := &ops.Problem{Remedy: "correct the addresses; if you edited cluster.conf, correct it"}
	if err := withoutFileAdvice(errors.Join(p)); !errors.Is(err, p) || p.Remedy != "correct the addresses" {
		t.Errorf("got %v, with the remedy %q", err, p.Remedy)
	}
}
