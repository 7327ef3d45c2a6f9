package rekey

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"

	"mainstay/internal/node/platform"
	"mainstay/internal/node/query"
	"mainstay/ops"
)

// keySurvey is what the nodes report about their keys.
type keySurvey struct {
	problems []string
	mixed    bool // a member runs release 0.1.0 or older
}

func (r *Service) run(ctx context.Context) error {
	key, err := r.Host.NewKey()
	if err != nil {
		return err
	}
	s, err := r.survey(ctx)
	// Complete an earlier rotation. An older member would drop its previous key when one is repeated.
	if err == nil && len(s.problems) > 0 && !s.mixed {
		s, err = r.distribute(ctx, r.Host.InUse()[0])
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

func (r *Service) distribute(ctx context.Context, key []byte) (keySurvey, error) {
	if err := r.Host.Announce(ctx, key); err != nil {
		return keySurvey{}, err
	}
	if err := r.awaitAdoption(); err != nil {
		return keySurvey{problems: []string{"this node: " + err.Error()}}, nil
	}
	if err := r.awaitKey(ctx, key); err != nil {
		return keySurvey{}, err
	}
	return r.survey(ctx)
}

func (r *Service) retire(ctx context.Context) error {
	if err := r.Host.Announce(ctx, nil); err != nil {
		return err
	}
	states, err := r.Queries.ListKeys(ctx)
	if err != nil {
		return fmt.Errorf("all nodes have the new key, but have not confirmed that they deleted the old one: %w", err)
	}
	var s keySurvey
	for _, n := range r.File().Nodes {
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
func (r *Service) survey(ctx context.Context) (s keySurvey, err error) {
	states, err := r.Queries.ListKeys(ctx)
	for _, state := range states { //order: any gives the same result
		s.mixed = s.mixed || state == nil
	}
	if err == nil && s.mixed { // older members compare their key files only in the slower readiness checks
		err = r.RepeatChecks(ctx)
	}
	if err != nil {
		return s, &ops.Problem{Kind: ops.TimedOut, Remedy: "repeat the command",
			Msg: "cannot check the nodes' key files, so the old key remains valid: " + err.Error()}
	}
	for _, n := range r.File().Nodes {
		problem := ""
		switch state, online := states[n.ID]; {
		case !online:
			problem = "it is offline"
		case state == nil:
			problem = "it is too old to report on its key file, and must be upgraded"
			if reported, ok := r.ReportedProblem(n.Name); ok {
				problem = reported
			}
		case state.Problem != "":
			problem = state.Problem
		case state.Newest != Digests(r.Host.InUse())[0]:
			problem = "it uses another key"
		}
		if problem != "" {
			s.problems = append(s.problems, n.Name+": "+problem)
		}
	}
	return s, nil
}

// Describe answers a survey, after the key changes that were delivered before it.
func (r *Service) Describe() query.KeyState {
	stored, err := r.readStored()
	if err != nil {
		return query.KeyState{Problem: err.Error()}
	}
	state := query.KeyState{Newest: Digests(stored)[0], Previous: len(stored) > 1}
	ctx, cancel := r.Bus.WithTimeout(context.Background(), r.DiskTimeout)
	defer cancel()
	if without := r.Host.Share(ctx); len(without) > 0 {
		state.Problem = "the key was not stored on remote node " + strings.Join(without, ", ")
	}
	return state
}

// awaitAdoption waits until this node has applied the key changes that were delivered so far.
func (r *Service) awaitAdoption() error {
	ctx, cancel := r.Bus.WithTimeout(context.Background(), shareTimeout+r.DiskTimeout)
	defer cancel()
	if r.Queue.Wait(ctx); ctx.Err() != nil {
		return errors.New("its disk does not respond")
	}
	// The loop adopts a stored key before it answers this.
	if _, err := r.Queries.Ping(ctx, r.Bus.Self); err != nil {
		return fmt.Errorf("its daemon does not respond: %w", err)
	}
	return nil
}

// readStored fails unless the newest key in use is on the disk.
func (r *Service) readStored() ([][]byte, error) {
	if err := r.awaitAdoption(); err != nil {
		return nil, err
	}
	stored, err := r.Host.Read()
	if err != nil {
		return nil, err
	}
	if !bytes.Equal(stored[0], r.Host.InUse()[0]) {
		return nil, fmt.Errorf("the key in use is not stored in %s", r.Host.Path())
	}
	return stored, nil
}

// awaitKey waits until all members have the key that this one has adopted, and for as long
// again as heartbeats take to tell everybody.
func (r *Service) awaitKey(ctx context.Context, key []byte) error {
	token := r.File().Totem.Token
	for had := 0; had < 3; {
		if !platform.Sleep(ctx, r.Bus, token/4, nil) {
			return &ops.Problem{Kind: ops.TimedOut, Msg: "timed out waiting for all nodes to use the new key; the old key remains valid", Remedy: "repeat the command"}
		}
		if !bytes.Equal(r.Host.InUse()[0], key) { // by a reload, or by a member with an older release
			return &ops.Problem{Kind: ops.Failed, Msg: "another command replaced the key during the rotation",
				Remedy: "repeat the command when the other one has finished"}
		}
		if r.Host.PeersHaveNewest(ctx) {
			had++
		} else {
			had = 0
		}
	}
	return nil
}
