package shipped

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"

	"mainstay/galera"
)

// galeraPeers is a cluster of compute1 and a node "other".
type galeraPeers struct {
	*board
	other  string            // its report
	notes  map[string]string // of compute1, by name
	onLook func()            // called whenever the election reads the reports
	refuse string            // an attribute that cannot be changed
}

func (p *galeraPeers) Members(context.Context) ([]string, error) {
	return []string{"compute1", "other"}, nil
}

func (p *galeraPeers) Said(_ context.Context, name string) (map[string]string, error) {
	if name != galera.StateAttribute("db") {
		return nil, nil
	}
	p.onLook()
	return map[string]string{"compute1": p.said, "other": p.other}, nil
}

func (p *galeraPeers) Noted(_ context.Context, name string) (map[string]string, error) {
	return map[string]string{"compute1": p.notes[name]}, nil
}

func (p *galeraPeers) Note(_ context.Context, _, name, value string) error {
	if name == p.refuse {
		return errors.New("the daemon was killed")
	}
	p.notes[name] = value
	maps.DeleteFunc(p.notes, func(_, v string) bool { return v == "" })
	return nil
}

const passedNote, divergedNote, discardNote = "galera-db-passed", "galera-db-diverged", "galera-db-discard"

// lateMember returns a member with data at a position, whose cluster went on from transaction 8.
func lateMember(t *testing.T, at string) (*database, *galeraPeers) {
	t.Helper()
	d, b := galeraNode(t, map[string]string{savedStateFile: galera.BootstrapState(galera.ParsePosition(at)), "shop/t.ibd": "rows",
		"mariadbd": "#!/bin/sh\ncase \"$*\" in *--wsrep-recover*) echo 'WSREP: Recovered position: " + at + "';; *) kill -STOP $$;; esac"})
	p := &galeraPeers{board: b, other: galera.Serving, notes: map[string]string{passedNote: history + ":8"}, onLook: func() {}}
	d.Cluster, d.name = p, "db"
	t.Cleanup(func() { _ = d.program.stop(context.Background()) })
	return d, p
}

func TestGaleraKeepsDivergedData(t *testing.T) {
	foreign := strings.Replace(history, "5", "6", 1) + ":3"
	for at, diverged := range map[string]bool{history + ":7": false, history + ":8": false, history + ":9": true, foreign: true} {
		d, p := lateMember(t, at)
		for range 2 { // also after a cleanup
			err := d.startMember(t.Context())
			state, _ := os.ReadFile(d.dataFile(savedStateFile))
			if (err != nil) != diverged || galera.ParseSavedState(string(state)).String() != at || isFile(d.dataFile(joinMarkerFile)) == diverged {
				t.Errorf("%s: %v, grastate.dat: %q", at, err, state)
			}
		}
		if diverged && (p.notes[divergedNote] != at || p.notes[passedNote] == "") || !diverged && len(p.notes) > 0 {
			t.Errorf("%s: attributes %v", at, p.notes)
		}
	}
}

func TestGaleraPassedDuringElection(t *testing.T) {
	d, p := lateMember(t, history+":11")
	clear(p.notes)
	p.onLook = func() { p.notes[passedNote] = history + ":8" }
	if err := d.startMember(t.Context()); !strings.Contains(fmt.Sprint(err), "transactions 9 to 11") {
		t.Errorf("start: %v", err)
	}
}

func TestGaleraDiscardsOnlyToJoin(t *testing.T) {
	d, p := lateMember(t, history+":11")
	p.notes[divergedNote], p.notes[discardNote] = history+":11", history+":8"
	ctx, cancel := context.WithCancel(t.Context())
	p.other, p.onLook = history+":20", cancel
	if err := d.startMember(ctx); err == nil || !isFile(d.dataFile(savedStateFile)) || p.said != "incomplete "+history+"/8" {
		t.Errorf("while no server runs: %v, report %q", err, p.said)
	}
	p.other, p.refuse = galera.Serving, passedNote
	if err := d.startMember(t.Context()); err == nil {
		t.Error("the server was started although its record remains")
	}
	p.refuse = ""
	if err := d.startMember(t.Context()); err != nil || isFile(d.dataFile(savedStateFile)) || len(p.notes) > 0 || strings.Contains(fmt.Sprint(d.extra), "position") {
		t.Errorf("join: %v, attributes %v, arguments %v", err, p.notes, d.extra)
	}
}
