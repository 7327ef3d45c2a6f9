package chaos

import "strings"

// Effect is the most that a fault may cause.
type Effect int

// The effects, from the mildest.
const (
	// Harmless faults excuse nothing.
	Harmless Effect = iota
	// Disturbs lets resources stop, restart and move.
	Disturbs
	// LosesNode also lets the node be fenced.
	LosesNode
	// Partitions also lets either node of a pair fence the other.
	Partitions
)

// Fault is something that happens to a node.
type Fault struct {
	Name   string
	Effect Effect
	// Begin and End are shell commands for the node, with the step's arguments in $1 and so on, and
	// the daemon's unit in $daemon. A fault without Begin is injected from outside.
	Begin, End string

	arguments [][]string // the choices for each
	mayLast   bool
	// sparesData means that it harms neither the database nor its replication.
	sparesData bool
}

const (
	killDaemon = "systemctl kill --kill-who=main -s KILL $daemon"
	stateDir   = "/var/lib/mainstay"
	lossRule   = " INPUT -p udp -m statistic --mode random --probability $1 -j DROP"
	voteRule   = " OUTPUT -p tcp --dport 5403 -j DROP"
)

func listFaults() []Fault {
	return []Fault{
		{Name: "power-cut", Effect: LosesNode, mayLast: true},
		{Name: "isolation", Effect: Partitions, mayLast: true},
		{Name: "service-link-cut", Effect: Partitions}, // the other link may be cut too
		{Name: "spare-link-cut", mayLast: true},
		{Name: "freeze", Effect: Partitions},
		{Name: "stall", arguments: [][]string{{"processes", "network"}}},
		{Name: "full-disk", mayLast: true},
		{Name: "fencing-fails", Effect: Disturbs, sparesData: true,
			arguments: [][]string{{"1", "3", "1000"}}, mayLast: true},
		{Name: "database-kill", Effect: LosesNode},
		{Name: "packet-loss", Begin: "iptables-legacy -A" + lossRule, End: "iptables-legacy -D" + lossRule,
			arguments: [][]string{{"0.01", "0.05", "0.09"}}, mayLast: true},
		{Name: "witness-cut", Effect: Disturbs, sparesData: true, mayLast: true,
			Begin: "iptables-legacy -A" + voteRule, End: "iptables-legacy -D" + voteRule},
		{Name: "daemon-kill", Begin: killDaemon},
		{Name: "crash-loop", Effect: LosesNode, End: "systemctl stop crash-loop", mayLast: true,
			Begin: `systemd-run -u crash-loop sh -c "while sleep 2; do ` + killDaemon + `; done"`},
		{Name: "daemon-stop", Effect: Disturbs, mayLast: true,
			Begin: "systemctl --no-block stop $daemon", End: "systemctl --no-block start $daemon"},
		{Name: "daemon-restart", Effect: Disturbs, Begin: "systemctl --no-block restart $daemon"},
		{Name: "reboot", Effect: Disturbs, Begin: "systemctl --no-block --no-wall reboot"},
		{Name: "systemd", Begin: "systemctl $1", arguments: [][]string{{"daemon-reload", "daemon-reexec"}}},
		{Name: "unit-job", Begin: "touch /run/reloading; systemctl --no-block reload app", End: "rm /run/reloading"},
		{Name: "verbose-agent", Begin: "touch /run/verbose", End: "rm /run/verbose", mayLast: true},
		{Name: "unit-stop", Effect: Disturbs, sparesData: true, Begin: "systemctl --no-block stop app"},
		{Name: "unit-kill", Effect: Disturbs, sparesData: true, Begin: "systemctl kill -s KILL app"},
		{Name: "read-only-disk", Effect: LosesNode, // a daemon cannot start on it
			Begin: "mount --bind -o ro " + stateDir + " " + stateDir,
			End:   "[ $(grep -c ' " + stateDir + " ' /proc/mounts) = 1 ] || umount -l " + stateDir},
		{Name: "clock-step", Begin: "ln -sfn -- $1 /run/skew", End: "rm -f /run/skew",
			arguments: [][]string{{"3s", "10m", "25h", "-3s", "-10m", "-25h"}}},
		{Name: "agent", Effect: LosesNode,
			Begin: "mkdir -p /run/faulty && echo $3 $4 >/run/faulty/$1.$2", End: "rm -f /run/faulty/$1.$2",
			arguments: [][]string{
				{"base", "solo"}, {"start", "stop", "monitor"}, {"fail 1", "fail 3", "fail 5", "hang"},
			}},
	}
}

// FindFault returns the fault that a step injects.
func (s Step) FindFault() (Fault, bool) {
	if s.IsCommand() {
		return Fault{}, false
	}
	name, _, _ := strings.Cut(s.Command[1:], " ")
	for _, f := range listFaults() {
		if f.Name == name {
			return f, true
		}
	}
	return Fault{}, false
}

// Arguments returns what follows the name of a fault.
func (s Step) Arguments() string {
	_, arguments, _ := strings.Cut(s.Command, " ")
	return arguments
}

// effect is Harmless for a step that is no fault.
func (s Step) effect() Effect {
	f, _ := s.FindFault()
	return f.Effect
}

// endangersData reports whether a step is a fault that may keep a write from being replicated.
func (s Step) endangersData() bool {
	f, _ := s.FindFault()
	return f.Effect > Harmless && !f.sparesData
}
