package crmtools

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"strings"

	"mainstay/internal/face"
)

// crmError is crm_error: what a code means.
func crmError(_ context.Context, env *face.Env, args []string) face.Code {
	var name, list, exit, rc bool
	f := newFlags(env, "describe an error code")
	r := f.withOutput(args)
	f.BoolVarP(&name, "name", "n", false, "show the code's name as well as its description")
	f.BoolVarP(&list, "list", "l", false, "list all codes (default if no code is given)")
	f.command([4]string{"exit", "X", "", "interpret the code as a tool's exit status"}, func(string) { exit, rc = true, false })
	f.command([4]string{"rc", "r", "", "interpret the code as a function's return code"}, func(string) { exit, rc = false, true })
	if code, done := f.parse(args); done {
		return code
	}
	table := systemAnd(legacyCodes)
	switch {
	case exit:
		table = exitCodes
	case rc:
		table = systemAnd(returnCodes)
	}
	if list || f.NArg() == 0 {
		for _, a := range f.Args() {
			env.WarnUnused(a)
		}
		for _, c := range table {
			showCode(r, c, name, true)
		}
		return r.end(nil)
	}
	for _, a := range f.Args() {
		n, err := strconv.Atoi(strings.TrimSpace(a))
		if n = min(n, math.MaxInt32); err != nil {
			n = math.MinInt32
		}
		c, ok := findCode(table, n)
		if !ok && !exit && !rc && n < 0 { // results of old functions are negative
			c, ok = findCode(table, -n)
			c.code = n
		}
		switch {
		case ok:
		case exit:
			c = codeName{n, "CRM_EX_UNKNOWN", "Unknown exit status"}
		case rc && n < 0, err != nil:
			c = codeName{n, "Unknown", "Error"}
		default:
			c = codeName{n, "Unknown", fmt.Sprintf("Unknown error %d", max(n, -n))}
		}
		showCode(r, c, name, f.verbosity() > 0)
	}
	return r.end(nil)
}

// showCode shows one code; behind its number its name has a column of its own.
func showCode(r *reply, c codeName, name, numbered bool) {
	e := element("result-code", "code", strconv.Itoa(c.code))
	if name {
		e = e.With("name", c.name)
	}
	r.add(e.With("description", c.text))
	switch {
	case !numbered && name:
		r.printf("%s - %s\n", c.name, c.text)
	case !numbered:
		r.printf("%s\n", c.text)
	case name:
		r.printf("%5d: %-26s  %s\n", c.code, c.name, c.text)
	default:
		r.printf("%5d: %s\n", c.code, c.text)
	}
}
