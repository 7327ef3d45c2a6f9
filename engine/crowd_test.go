package engine

import (
	"testing"
	"time"
)

func TestCrowd(t *testing.T) {
	var c crowd
	now := time.Second
	for range 10 * crowdSize {
		if now += crowdPace; c.count(now) {
			t.Fatal("messages at an even pace are a crowd")
		}
	}
	for range 100 * crowdSize {
		c.count(now)
	}
	if !c.count(now) {
		t.Error("thousands at once are none")
	}
	if c.count(now + time.Second) {
		t.Error("it lasts for a second")
	}
}
