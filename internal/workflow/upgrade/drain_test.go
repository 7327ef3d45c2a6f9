package upgrade

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/pure/forecast"
	"mainstay/lockspace"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/shell/crm"
)

// dlmCluster is the file dlm.json: two nodes that run DLM, and carry out every change at once.
type dlmCluster struct {
	Own, Other map[string]string // transient attributes
	Config     string            // added to the configuration
	Stubborn   bool              // dlm_controld never exits
	// DrainedAtKill says that dlm_controld had exited at the last read before the kill.
	DrainedAtKill bool
}

func readDLMCluster(path string) (c dlmCluster, ok bool) {
	text, err := os.ReadFile(path)
	return c, err == nil && json.Unmarshal(text, &c) == nil
}

func (c dlmCluster) save(path string) {
	text, _ := json.Marshal(c)
	if err := os.WriteFile(path, text, 0o600); err != nil {
		panic(err)
	}
}

func (c dlmCluster) runs() bool {
	inStandby, _ := cib.ParseBool(c.Own[standby])
	return c.Stubborn || !inStandby
}

func (c dlmCluster) document() *cib.Elem {
	root, _, _ := crm.Load("node 1: one\nnode 2: two\nprimitive power stonith:fence_x\nprimitive dlm ocf:pacemaker:controld\nclone c dlm", cib.Empty(), crm.Update)
	root, _, _ = crm.Load(c.Config, root, crm.Update)
	root = insight.Return(insight.Return(root.With("have-quorum", "1").With("dc-uuid", "1"), "one"), "two")
	for id, attributes := range map[string]map[string]string{"1": c.Own, "2": c.Other} {
		set := cib.New("instance_attributes").With("id", "status-"+id)
		for name, value := range attributes {
			set = set.Append(cib.New("nvpair").With("id", name+id).With("name", name).With("value", value))
		}
		state := cib.New("node_state").With("id", id).Append(cib.New("transient_attributes").With("id", id).Append(set))
		root, _ = cib.Apply(root, []cib.Edit{{Op: cib.OpModify, Scope: "status", Elem: cib.New("status").Append(state)}})
	}
	return forecast.Settle(sched.Input{CIB: root, Now: time.Now()}).CIB
}

// serveDLM answers for a dlmCluster, if there is one, and leaves the rest to serveFake.
func serveDLM(w http.ResponseWriter, r *http.Request) {
	switch c, ok := readDLMCluster("dlm.json"); {
	case ok && r.URL.Path == "/v1/node":
		s := ops.State{Self: "one", SelfID: 1, Quorum: ops.Quorum{Quorate: true}}
		for name, value := range c.Own {
			s.Attributes = append(s.Attributes, ops.Attribute{Node: "one", Name: name, Value: value})
		}
		if c.runs() {
			s.GroupMembers = []ops.GroupMember{{Group: "dlm:controld", PID: 7}}
		}
		_ = json.NewEncoder(w).Encode(s)
	case ok && r.URL.Path == "/v1/attributes":
		var a ops.SetAttribute
		_ = json.NewDecoder(r.Body).Decode(&a)
		if c.Own[a.Name] = a.Value; a.Delete {
			delete(c.Own, a.Name)
		}
		c.save("dlm.json")
		fmt.Fprint(w, "{}")
	case ok && r.URL.Path == "/v1/cib" && r.FormValue("xpath") == "":
		fmt.Fprint(w, c.document())
	case ok && r.FormValue("agreed") == "true":
		c.DrainedAtKill = !c.runs()
		c.save("dlm.json")
		fallthrough
	default:
		http.DefaultServeMux.ServeHTTP(w, r)
	}
}

func TestDrain(t *testing.T) {
	type attributes = map[string]string
	interrupted := attributes{lockspace.DrainAttribute: formerPrefix, standby: ownStandby}
	for name, c := range map[string]struct {
		dlmCluster
		upToDate  bool
		meanwhile func(*dlmCluster) // when the new daemon is running
		cancel    bool              // when the drain begins
		startErr  error
		err       error
		starts    int
		left      attributes
	}{
		"drained and restored":     {starts: 1},
		"former value":             {dlmCluster: dlmCluster{Own: attributes{standby: "off"}}, starts: 1, left: attributes{standby: "off"}},
		"standby before":           {dlmCluster: dlmCluster{Own: attributes{standby: "yes"}}, starts: 1, left: attributes{standby: "yes"}},
		"standby meanwhile":        {meanwhile: func(c *dlmCluster) { c.Own[standby] = "on" }, starts: 1, left: attributes{standby: "on"}},
		"permanent standby":        {meanwhile: func(c *dlmCluster) { c.Config = "node 1: one attributes standby=on" }, starts: 1},
		"DLM does not return":      {meanwhile: func(c *dlmCluster) { c.Config = "location l c -inf: one" }, starts: 1, err: ErrNotRestored},
		"maintenance mode":         {dlmCluster: dlmCluster{Config: "property maintenance-mode=true"}, err: ErrCannotDrain},
		"another node has begun":   {dlmCluster: dlmCluster{Other: attributes{lockspace.DrainAttribute: formerPrefix}}, err: ErrCannotDrain},
		"dlm_controld stays":       {dlmCluster: dlmCluster{Stubborn: true}, err: ErrCannotDrain},
		"cancelled":                {cancel: true, err: context.Canceled},
		"no new daemon":            {startErr: errors.New("job failed"), starts: 1, err: ErrNotBack, left: interrupted},
		"killed before standby":    {dlmCluster: dlmCluster{Own: attributes{lockspace.DrainAttribute: formerPrefix}}, starts: 1},
		"killed before the kill":   {dlmCluster: dlmCluster{Own: interrupted}, starts: 1},
		"killed after the restart": {dlmCluster: dlmCluster{Own: interrupted}, upToDate: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFakeService(t)
			path, o := s.path("dlm.json"), s.options(20*time.Second)
			if c.Own == nil {
				c.Own = attributes{}
			}
			if c.save(path); c.Stubborn {
				o.Timeout = time.Second
			}
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			s.startErr, o.IfOutdated = c.startErr, c.upToDate
			o.Progress = func(format string, _ ...any) {
				if c.cancel && strings.Contains(format, "putting") {
					cancel()
				}
				if now, _ := readDLMCluster(path); c.meanwhile != nil && strings.Contains(format, "new daemon is running") {
					c.meanwhile(&now)
					now.save(path)
				}
			}
			err := Replace(ctx, o)
			if got, _ := readDLMCluster(path); !errors.Is(err, c.err) || s.starts != c.starts || !maps.Equal(got.Own, c.left) || s.starts > 0 && !got.DrainedAtKill {
				t.Errorf("%d starts, %+v: %v", s.starts, got, err)
			}
			if c.starts == 0 {
				s.checkUntouched()
			}
		})
	}
}
