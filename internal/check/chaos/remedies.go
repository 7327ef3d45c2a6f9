package chaos

import (
	"regexp"
	"slices"
	"strings"
)

var (
	suggestion = regexp.MustCompile(
		`(?m)(?:"|: +|^ +|run )(mainstay (?:resource|node|fence|patch|drill|cluster|galera) [\w =.-]*\w)(?:"|$)`)
	placeholder = regexp.MustCompile(`\b[A-Z]{2,}\b`)
	history     = regexp.MustCompile(`by \S+ on \S+: mainstay`)
	// condition matches advice that applies only after something that the operator has not verified.
	condition = regexp.MustCompile(`caught up|out of date|newest data|check the replicas`)
)

// FindRemedies returns the commands that a text suggests, and that a careful operator would run in
// the present state of the nodes.
func FindRemedies(text string, now Sample) (steps []Step) {
	seen := map[string]bool{}
	for line := range strings.Lines(text) {
		for _, match := range suggestion.FindAllStringSubmatch(history.ReplaceAllString(line, ""), -1) {
			command := match[1]
			if seen[command] || placeholder.MatchString(command) || condition.MatchString(line) {
				continue
			}
			seen[command] = true
			if step, ok := admitRemedy(command, now); ok {
				steps = append(steps, step)
			}
		}
	}
	return steps
}

func admitRemedy(command string, now Sample) (Step, bool) {
	words := strings.Fields(command)
	verb, last := words[1]+" "+words[2], words[len(words)-1]
	instances, powered := now.Nodes[last]
	confirmed := Step{On: "peer", Command: command + " --yes"}
	switch {
	case slices.Contains([]string{"node remove", "cluster tolerance", "cluster rekey", "fence history"}, verb),
		words[2] == "status", strings.HasPrefix(words[2], "-"):
		return Step{}, false // these change the setup, start another task, or only read
	case verb == "fence confirm":
		return confirmed, !powered
	case verb == "resource confirm-stopped":
		return confirmed, len(words) > 3 && instances[words[3]] == ""
	case words[1] == "fence":
		confirmed.Tags = Tags{"fences=" + last}
		return confirmed, true
	case words[1] == "galera":
		confirmed.Tags = Tags{"overrides"}
		return confirmed, true
	}
	return Step{On: "peer", Tags: Tags{"remedy"}, Command: command}, true
}
