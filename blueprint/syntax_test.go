package blueprint

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

func TestSpellings(t *testing.T) {
	const rest = "address: 10.0.0.100/24\nservices: keystone glance\n"
	const nodes = "nodes {\n a: 10.0.0.1 10.9.0.1\n b: 10.0.0.2\n}\n"
	parse := func(text string) *Cloud {
		c, problems := Parse([]byte(text), "")
		if len(problems) > 0 {
			t.Errorf("%q: %v", text, problems)
		}
		c.lines = nil
		return c
	}
	want := parse(rest + nodes)
	for _, text := range []string{
		"\ufeff" + strings.ReplaceAll(rest+nodes, "\n", "\r\n"),
		strings.ReplaceAll(rest+nodes, "\n", "\r"),
		strings.ReplaceAll(rest+nodes, "\n", "  # comment: {x}\n"),
		strings.ReplaceAll(rest+nodes, ": ", "\t=\u00a0"),
		"; comment\n// comment\nAddress = \"10.0.0.100/24\";\nSERVICES: [\"Keystone\", 'glance']\nmode: Active-Active\n" + nodes,
		"address: “10.0.0.100/24”\nservices: keystone,glance,\n" + nodes,
		rest + "nodes\n{\n a: 10.0.0.1, 10.9.0.1,\n b: 10.0.0.2\n};",
		rest + "nodes: { a: 10.0.0.1 10.9.0.1, b: 10.0.0.2 }",
		"---\nnodes:\n  a: 10.0.0.1 10.9.0.1\n  b: 10.0.0.2\naddress: 10.0.0.100/24\nservices:\n- keystone\n- glance\n",
		"nodes:\n- name: a\n  address: 10.0.0.1\n  tunnel: 10.9.0.1\n- ip: 10.0.0.2\n  name: b\n" + rest,
		"nodes:\n  - {name: a, address: 10.0.0.1, tunnel: 10.9.0.1}\n  - { b: 10.0.0.2 }\n" + rest,
		"[DEFAULT]\n" + rest + nodes,
		"[nodes]\na = 10.0.0.1 10.9.0.1\nb = 10.0.0.2\n" + rest,
	} {
		if got := parse(text); !reflect.DeepEqual(got, want) {
			t.Errorf("%q:\ngot  %+v\nwant %+v", text, got, want)
		}
	}
}

func TestSyntaxErrorsNameTheLine(t *testing.T) {
	for text, want := range map[string]string{
		"address: 10.0.0.255/24":                                         "f:1: error: address: invalid address",
		Example + "public: 10.0.0.12/24":                                 "f:7: error: public: 10.0.0.12 belongs to node node2",
		strings.Replace(passive, "/dev/mapper/san", "/dev/vg0/mysql", 1): "f:5: error: queue_disk: /dev/vg0/mysql is already the disk of the database",
		"nodes:\n- name: a\n- name: b\n  ip: 10.0.0.2":                   "f:2: error: nodes.a: a node must have one or two addresses",
		Example + "}":                     "f:7: error: unexpected closing brace",
		"\n\nnodes {\nmore {\n}\n":        "f:4: error: nodes.more: sections cannot be nested",
		Example + "region:\n":             `f:7: error: region: invalid name ""`,
		Example + "workers 4\n":           `f:7: error: cannot parse "workers 4"`,
		Example + "key_rotation: 90\n":    `f:7: error: key_rotation: invalid interval "90"`,
		Example + "tls: public\n":         "f:7: error: tls: there is no separate public address",
		Example + "certificate: /c.pem":   "f:7: error: certificate: the certificate is for the public address",
		passive + "tls: all":              "the services listen on the internal address themselves",
		Example + "tls: off\ntls = all":   "duplicate key, already set on line 7",
		"nodes:\na: 10.0.0.1\n" + Example: "f:2: error: a: unknown key",
	} {
		if _, problems := Parse([]byte(text), "f"); !strings.Contains(fmt.Sprint(problems), want) {
			t.Errorf("%q: want %q, got %v", text, want, problems)
		}
	}
}
