package conf

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// AddNode returns the text of a configuration file with one more node at the end
// of its nodelist; two_node comes and goes with the number of nodes, everything else,
// comments too, stays as it is. A node that is there already, the same in every field,
// changes nothing. Its addresses are in the order of the cluster's links.
func AddNode(text []byte, n Node) ([]byte, error) {
	c, problems := Parse(text, "configuration")
	if Failed(problems) {
		return nil, fmt.Errorf("the current configuration has errors: %v", problems)
	}
	if n.Addrs = c.OnLinks(n.Addrs); n.Addrs == nil {
		return nil, fmt.Errorf("node %s needs one address for each link; the cluster has %s", n.Name, c.formatLinkCount())
	}
	for _, have := range c.Nodes {
		if have.Name == n.Name && have.ID == n.ID && slices.Equal(have.Addrs, n.Addrs) {
			return text, nil
		}
		if have.Name == n.Name || have.ID == n.ID {
			return nil, fmt.Errorf("node %s (ID %s) is already in the nodelist with addresses %v; remove it first", have.Name, have.ID, have.Addrs)
		}
	}
	lines, nodes := nodesIn(text)
	if len(nodes) == 0 {
		return nil, errors.New("the configuration has no nodelist")
	}
	lines = slices.Insert(lines, nodes[len(nodes)-1].end+1, nodeLines(n)...)
	return pairUp(c, []byte(strings.Join(lines, "\n"))), nil
}

// OnLinks puts addresses, one for each link of the cluster, where the links' numbers
// want them; nil if there are more or fewer.
func (c *Config) OnLinks(addrs []string) []string {
	addrs = slices.DeleteFunc(slices.Clone(addrs), func(a string) bool { return a == "" })
	links := c.LinkNumbers()
	if len(addrs) != len(links) {
		return nil
	}
	out := make([]string, c.Links())
	for i, link := range links {
		out[link] = addrs[i]
	}
	return out
}

// RemoveNode returns the text without a node, which is given by its name, or, if it has
// none, by its first address.
func RemoveNode(text []byte, name string) ([]byte, error) {
	c, _ := Parse(text, "configuration")
	lines, nodes := nodesIn(text)
	for _, n := range nodes {
		if n.name == name || n.name == "" && n.addr == name {
			lines = slices.Delete(lines, n.begin, n.end+1)
			return pairUp(c, []byte(strings.Join(lines, "\n"))), nil
		}
	}
	return nil, fmt.Errorf("node %s is not in the nodelist", name)
}

// SetAddress returns the text with other addresses of a node, which is given as for
// RemoveNode. They are in the order of the cluster's links.
func SetAddress(text []byte, name string, addrs []string) ([]byte, error) {
	c, problems := Parse(text, "configuration")
	if Failed(problems) {
		return nil, fmt.Errorf("the current configuration has errors: %v", problems)
	}
	to := c.OnLinks(addrs)
	if to == nil {
		return nil, fmt.Errorf("node %s needs one address for each link; the cluster has %s", name, c.formatLinkCount())
	}
	lines, nodes := nodesIn(text)
	for _, n := range nodes {
		if n.name != name && (n.name != "" || n.addr != name) {
			continue
		}
		for i := n.begin; i <= n.end; i++ {
			_, key := lineOf(lines[i])
			if link, ok := ringAddr(key); ok && link >= 0 && link < len(to) && to[link] != "" {
				indent := lines[i][:strings.Index(lines[i], "ring")]
				lines[i] = fmt.Sprintf("%sring%d_addr: %s", indent, link, to[link])
			}
		}
		after := []byte(strings.Join(lines, "\n"))
		if _, problems := Parse(after, "configuration"); Failed(problems) {
			return nil, fmt.Errorf("these addresses make the configuration invalid: %s", describeErrors(problems))
		}
		return after, nil
	}
	return nil, fmt.Errorf("node %s is not in the nodelist", name)
}

// describeErrors omits places and remedies, which are about a text that the user has not written.
func describeErrors(problems []Problem) string {
	var texts []string
	for _, p := range problems {
		if p.Severity == Error {
			text, _, _ := strings.Cut(p.Msg, " (also on line ")
			texts = append(texts, text)
		}
	}
	return strings.Join(texts, "; ")
}

func nodeLines(n Node) []string {
	out := []string{"    node {", "        name: " + n.Name, "        nodeid: " + n.ID.String()}
	for i, a := range n.Addrs {
		if a != "" {
			out = append(out, fmt.Sprintf("        ring%d_addr: %s", i, a))
		}
	}
	if n.Votes != 1 {
		out = append(out, fmt.Sprintf("        quorum_votes: %d", n.Votes))
	}
	return append(out, "    }")
}

// nodeSpan is where a node stands: from the line of its head to its closing brace.
type nodeSpan struct {
	begin, end int
	name, addr string
}

// nodesIn finds the nodes in the lines of a file.
func nodesIn(text []byte) ([]string, []nodeSpan) {
	lines := strings.Split(string(text), "\n")
	var nodes []nodeSpan
	var open []string
	for i, raw := range lines {
		kind, name := lineOf(raw)
		in := strings.Join(open, ".") == "nodelist.node"
		switch kind {
		case opens:
			if open = append(open, name); strings.Join(open, ".") == "nodelist.node" {
				nodes = append(nodes, nodeSpan{begin: i})
			}
		case closes:
			if in {
				nodes[len(nodes)-1].end = i
			}
			open = open[:max(len(open)-1, 0)]
		case sets:
			if !in {
				continue
			}
			_, value, _ := strings.Cut(raw, ":")
			n := &nodes[len(nodes)-1]
			if _, isAddr := ringAddr(name); isAddr && n.addr == "" {
				n.addr = strings.TrimSpace(value)
			} else if name == "name" {
				n.name = strings.TrimSpace(value)
			}
		}
	}
	return lines, nodes
}

func (c *Config) formatLinkCount() string {
	if n := len(c.LinkNumbers()); n != 1 {
		return fmt.Sprintf("%d links", n)
	}
	return "1 link"
}
