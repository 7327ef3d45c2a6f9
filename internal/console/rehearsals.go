package console

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"slices"
	"sync"

	"mainstay/cib"
	"mainstay/ops"
)

// plays has the rehearsal that is under way, or the last one. There is one at a time: it takes
// all the time that the node has to spare.
type plays struct {
	mu   sync.Mutex
	now  ops.Rehearsal
	user string
	end  context.CancelFunc
}

// get returns a rehearsal to the user who asked for it.
func (p *plays) get(id, user string) (ops.Rehearsal, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if id == "" || id != p.now.ID || user != p.user {
		return ops.Rehearsal{}, &ops.Problem{Kind: ops.NotFound, Msg: "rehearsal not found", Remedy: "start a new rehearsal"}
	}
	return p.now, nil
}

// begin takes the place of the rehearsal before, unless that is somebody else's and goes on.
func (p *plays) begin(user string, end context.CancelFunc) (ops.Rehearsal, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.end != nil && !p.now.Ended && p.user != user {
		return ops.Rehearsal{}, &ops.Problem{Kind: ops.Unavailable, Msg: fmt.Sprintf("%s is already running a rehearsal on this node", p.user), Remedy: "wait until it finishes, or open the console on another node"}
	}
	if p.end != nil {
		p.end()
	}
	p.now, p.user, p.end = ops.Rehearsal{ID: rand.Text(), Playing: []string{}}, user, end
	return p.now, nil
}

// tell changes what is known of a rehearsal, if nothing has taken its place.
func (p *plays) tell(id string, change func(*ops.Rehearsal)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.now.ID == id {
		change(&p.now)
	}
}

func (s *server) rehearse(r *http.Request, u *user) (any, error) {
	var q ops.Rehearse
	if err := read(r, &q); err != nil {
		return nil, err
	}
	now, _, err := u.view.look(r.Context(), u.caller)
	if err != nil {
		return nil, err
	}
	root := now.CIB
	if q.Text != "" {
		if root, _, err = s.mergeDraft(root, q.Text, q.Base); err != nil {
			return nil, err
		}
	}
	ctx, end := context.WithCancel(s.life)
	begun, err := s.plays.begin(u.me.User, end)
	if err != nil {
		end()
		return nil, err
	}
	go func() {
		defer end()
		report, story, err := s.play(ctx, root, q.Only, begun.ID)
		s.plays.tell(begun.ID, func(x *ops.Rehearsal) {
			x.Ended, x.Playing, x.Report, x.Story = true, []string{}, report, story
			if err != nil {
				x.Problem, x.Report = err.Error(), nil
			}
		})
	}()
	return begun, nil
}

// play keeps a rehearsal that breaks down from taking this process with it.
func (s *server) play(ctx context.Context, root *cib.Elem, only, id string) (report any, story string, err error) {
	defer func() {
		if x := recover(); x != nil {
			err = ops.Problemf(ops.Internal, "internal error in the rehearsal: %v", x)
		}
	}()
	return s.cfg.Rehearse(ctx, root, only, func(done, all int, playing []string) {
		s.plays.tell(id, func(x *ops.Rehearsal) { x.Done, x.All, x.Playing = done, all, slices.Clone(playing) })
	})
}

func (s *server) rehearsal(r *http.Request, u *user) (any, error) {
	return s.plays.get(r.PathValue("id"), u.me.User)
}

func (s *server) endRehearsal(r *http.Request, u *user) (any, error) {
	_, err := s.plays.get(r.PathValue("id"), u.me.User)
	if err == nil {
		s.plays.tell(r.PathValue("id"), func(*ops.Rehearsal) { s.plays.end() })
	}
	return struct{}{}, err
}
