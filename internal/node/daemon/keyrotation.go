package daemon

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"

	"mainstay/engine"
	"mainstay/internal/node"
	"mainstay/internal/node/query"
	"mainstay/ops"
)

// keyRotation replaces the cluster's key so that any node can restart at any step, and rejoin.
//
// A node keeps two keys. Both adding a key and retiring one therefore drop the previous key, and
// either is safe only when every node has the newest key on its disk.
type keyRotation struct{ c *Cluster }

// keySurvey is what the nodes report about their keys.
type keySurvey struct {
	problems []string
	mixed    bool // a member runs release 0.1.0 or older
}

func (r keyRotation) run(ctx context.Context) error {
	key, err := NewKey()
	if err != nil {
		return err
	}
	s, err := r.survey(ctx)
	// Complete an earlier rotation. An older member would drop its previous key when one is repeated.
	if err == nil && len(s.problems) > 0 && !s.mixed {
		s, err = r.distribute(ctx, r.c.file.Load().newest())
	}
	if err == nil && len(s.problems) == 0 {
		s, err = r.distribute(ctx, key)
	}
	if err != nil {
		return err
	}
	if len(s.problems) > 0 {
		return s.explain("the key rotation is incomplete, and the old key remains valid")
	}
	return r.retire(ctx)
}

func (r keyRotation) distribute(ctx context.Context, key []byte) (keySurvey, error) {
	if _, err := r.c.ask(ctx, node.Call{Body: engine.Rekey{Key: key}}); err != nil {
		return keySurvey{}, err
	}
	if err := r.awaitAdoption(); err != nil {
		return keySurvey{problems: []string{"this node: " + err.Error()}}, nil
	}
	if err := r.c.awaitKey(ctx, key); err != nil {
		return keySurvey{}, err
	}
	return r.survey(ctx)
}

func (r keyRotation) retire(ctx context.Context) error {
	if _, err := r.c.ask(ctx, node.Call{Body: engine.Rekey{}}); err != nil {
		return err
	}
	states, err := r.c.queries.ListKeys(ctx)
	if err != nil {
		return fmt.Errorf("all nodes have the new key, but have not confirmed that they deleted the old one: %w", err)
	}
	var s keySurvey
	for _, n := range r.c.file.Load().conf.Nodes {
		if state := states[n.ID]; state != nil && state.Previous {
			s.problems = append(s.problems, n.Name)
		}
	}
	if len(s.problems) > 0 {
		return s.explain("all nodes have the new key, but some could not delete the old one")
	}
	return nil
}

func (s keySurvey) explain(what string) error {
	remedy := "make sure that these nodes are online and can write their key files (see their logs), "
	if s.mixed {
		remedy += `copy the key files to them from another node, run "mainstay cluster reload", `
	}
	return &ops.Problem{Kind: ops.Failed, Msg: what + ": " + strings.Join(s.problems, "; "),
		Remedy: remedy + "and repeat the command"}
}

// survey asks whether all nodes have stored this node's newest key.
func (r keyRotation) survey(ctx context.Context) (s keySurvey, err error) {
	states, err := r.c.queries.ListKeys(ctx)
	for _, state := range states { //order: any gives the same result
		s.mixed = s.mixed || state == nil
	}
	if err == nil && s.mixed { // older members compare their key files only in the slower readiness checks
		err = r.c.checkup.RepeatChecks(ctx)
	}
	if err != nil {
		return s, &ops.Problem{Kind: ops.TimedOut, Remedy: "repeat the command",
			Msg: "cannot check the nodes' key files, so the old key remains valid: " + err.Error()}
	}
	file := r.c.file.Load()
	for _, n := range file.conf.Nodes {
		problem := ""
		switch state, online := states[n.ID]; {
		case !online:
			problem = "it is offline"
		case state == nil:
			problem = "it is too old to report on its key file, and must be upgraded"
			if facts := r.c.checkup.Facts(r.c.State()).Node(n.Name); facts != nil {
				problem = facts.KeyProblem
			}
		case state.Problem != "":
			problem = state.Problem
		case state.Newest != digestKeys(file.keys)[0]:
			problem = "it uses another key"
		}
		if problem != "" {
			s.problems = append(s.problems, n.Name+": "+problem)
		}
	}
	return s, nil
}

// describeOwn answers a survey, after the key changes that were delivered before it.
func (r keyRotation) describeOwn() query.KeyState {
	stored, err := r.readStored()
	if err != nil {
		return query.KeyState{Problem: err.Error()}
	}
	state := query.KeyState{Newest: digestKeys(stored)[0], Previous: len(stored) > 1}
	if r.c.links != nil {
		ctx, cancel := context.WithTimeout(context.Background(), node.DiskTimeout)
		defer cancel()
		if without := r.c.links.ShareKeys(ctx); len(without) > 0 {
			state.Problem = "the key was not stored on remote node " + strings.Join(without, ", ")
		}
	}
	return state
}

// awaitAdoption waits until this node has applied the key changes that were delivered so far.
func (r keyRotation) awaitAdoption() error {
	ctx, cancel := context.WithTimeout(context.Background(), sharing+node.DiskTimeout)
	defer cancel()
	if r.c.queue.Wait(ctx); ctx.Err() != nil {
		return errors.New("its disk does not respond")
	}
	// The loop adopts a stored key before it answers this.
	if _, err := r.c.queries.Ping(ctx, r.c.static.id); err != nil {
		return fmt.Errorf("its daemon does not respond: %w", err)
	}
	return nil
}

// readStored fails unless the newest key in use is on the disk.
func (r keyRotation) readStored() ([][]byte, error) {
	if err := r.awaitAdoption(); err != nil {
		return nil, err
	}
	file := r.c.file.Load()
	path := keyPath(r.c.config, file.conf)
	stored, err := readKeys(r.c.config, file.conf)
	if err != nil {
		return nil, err
	}
	if !bytes.Equal(stored[0], file.newest()) {
		return nil, fmt.Errorf("the key in use is not stored in %s", path)
	}
	return stored, nil
}
