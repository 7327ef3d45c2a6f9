//go:build e2e

package e2e

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"os"
	"reflect"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

var scenarios = flag.String("scenarios", "", "file or pipe with names of cloud tests, which run in that order and share a cloud while their options are equal")

// sharedCloud is the cloud that outlives a test under -scenarios.
type sharedCloud struct {
	room    *playground.Room
	options playground.Options
	used    bool // a test has asked for a cloud
	fixture any  // objects that a test has created, and that the cloud can have only once
}

var lastCloud sharedCloud

// runScenarios runs each test as soon as its name arrives. The cloud stays up until the input ends,
// so it can be examined after a failure.
func runScenarios(m *testing.M) (err error) {
	if *program == "" { // one that a test builds is deleted with that test
		return errors.New("-scenarios requires -program")
	}
	input, err := os.Open(*scenarios)
	if err != nil {
		return err
	}
	defer input.Close()
	names := bufio.NewScanner(input)
	for names.Split(bufio.ScanWords); names.Scan(); {
		lastCloud.used = false
		if flag.Set("test.run", "^"+names.Text()+"$") != nil || m.Run() != 0 {
			err = errors.Join(err, fmt.Errorf("%s failed", names.Text()))
		} else if !lastCloud.used {
			err = errors.Join(err, fmt.Errorf("%s is not a cloud test", names.Text()))
		}
	}
	return errors.Join(err, names.Err(), lastCloud.close())
}

// open returns the previous test's cloud with all nodes running, or a new one if the options differ.
func (c *sharedCloud) open(t *testing.T, o playground.Options) *rig {
	t.Helper()
	fresh := !reflect.DeepEqual(c.options, o)
	if fresh {
		if err := c.close(); err != nil {
			t.Fatal(err)
		}
		c.room = openRoom(t, *dir+"-shared", o)
	}
	c.options, c.used = o, true
	g := &rig{Room: c.room, ctx: t.Context()}
	t.Cleanup(func() {
		if checkNoPanic(t, g.Room); t.Failed() {
			keepLogs(t, g.Room)
		}
	})
	start := func() error { return g.PowerOn() }
	if fresh {
		start = func() error { return g.Bring(g.ctx) }
	}
	if err := start(); err != nil {
		t.Fatal(err)
	}
	g.cluster(t, 10*time.Minute, "the cloud to be whole", g.CloudWhole)
	return g
}

func (c *sharedCloud) close() error {
	room := c.room
	if *c = (sharedCloud{}); room == nil {
		return nil
	}
	return room.Close()
}
