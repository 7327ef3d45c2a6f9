package crmtools

import (
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"
	"golang.org/x/term"

	"mainstay/internal/face"
	"mainstay/view"
)

// monKey is a key that changes what crm_mon shows while it watches.
type monKey struct {
	key   byte
	about string
	on    func(o *monOptions) bool
	flip  func(o *monOptions)
}

// monKeys are the keys, in the order in which their help lists them.
func monKeys() []monKey {
	section := func(key byte, about string, s view.Section) monKey {
		return monKey{key, about, func(o *monOptions) bool { return o.view.Sections[s] }, func(o *monOptions) { o.view.Sections[s] = !o.view.Sections[s] }}
	}
	option := func(key byte, about string, of func(o *monOptions) *bool) monKey {
		return monKey{key, about, func(o *monOptions) bool { return *of(o) }, func(o *monOptions) { *of(o) = !*of(o) }}
	}
	operations := section('o', "show the operation history", view.Operations)
	operations.flip = func(o *monOptions) {
		o.view.Sections[view.Operations] = !o.view.Sections[view.Operations]
		o.view.Timing = o.view.Timing && o.view.Sections[view.Operations]
	}
	timing := option('t', "show the operation history with timings", func(o *monOptions) *bool { return &o.view.Timing })
	timing.flip = func(o *monOptions) {
		o.view.Timing = !o.view.Timing
		o.view.Sections[view.Operations] = o.view.Timing || o.view.Sections[view.Operations]
	}
	return []monKey{
		section('c', "tickets", view.Tickets),
		section('f', "show fail counts", view.Failcounts),
		option('n', "group resources by node", func(o *monOptions) *bool { return &o.view.GroupByNode }),
		operations,
		option('r', "include inactive resources", func(o *monOptions) *bool { return &o.view.Inactive }),
		timing,
		section('A', "show node attributes", view.Attributes),
		section('L', "bans", view.Bans),
		option('D', "hide headers", func(o *monOptions) *bool { return &o.view.HideHeaders }),
		option('R', "show node IDs and clone instances", func(o *monOptions) *bool { return &o.view.Detail }),
		option('b', "show resource counts instead of lists", func(o *monOptions) *bool { return &o.view.Brief }),
		option('j', "show pending operations", func(o *monOptions) *bool { return &o.view.Pending }),
	}
}

// press changes what is shown as a key says. "?" shows the list of keys, which stays until a key
// is pressed that it does not list.
func (o *monOptions) press(key byte) {
	if key == 'm' {
		o.setFencing(itoa((atoi(o.fencing) + 1) % 4))
		return
	}
	for _, k := range monKeys() {
		if k.key == key {
			k.flip(o)
			return
		}
	}
	o.listKeys = key == '?'
}

// keyHelp lists the keys, with a star before what is shown.
func (o *monOptions) keyHelp() string {
	var b strings.Builder
	b.WriteString("Press a key to toggle a display option\n\n")
	for _, k := range monKeys() {
		fmt.Fprintf(&b, "%c %c: \t%s\n", map[bool]byte{true: '*', false: ' '}[k.on(o)], k.key, k.about)
	}
	fmt.Fprintf(&b, "%s m: \tfencing history level: 0 none, 1 failed and pending, 2 also successful, 3 full history\n\n"+
		"Press any other key to return.\n", o.fencing)
	return b.String()
}

// keys sends the keys that are pressed, if there is a terminal to press them at; restore gives
// it back as it was. Ctrl-C goes on ending the program.
func keys(env *face.Env) (pressed <-chan byte, restore func()) {
	restore = func() {}
	in, ok := env.Stdin.(*os.File)
	if !ok || !env.Terminal || !term.IsTerminal(int(in.Fd())) {
		return nil, restore
	}
	was, err := unix.IoctlGetTermios(int(in.Fd()), unix.TCGETS)
	if err != nil { // then the state is shown all the same
		return nil, restore
	}
	now := *was
	now.Lflag &^= unix.ICANON | unix.ECHO
	if err := unix.IoctlSetTermios(int(in.Fd()), unix.TCSETS, &now); err != nil {
		return nil, restore
	}
	out := make(chan byte)
	go func() { // ends with the program: a read from a terminal cannot be called off
		var key [1]byte
		for {
			if n, err := in.Read(key[:]); n == 0 || err != nil {
				return
			}
			out <- key[0]
		}
	}()
	return out, func() { _ = unix.IoctlSetTermios(int(in.Fd()), unix.TCSETS, was) }
}

// onScreen is a text as it is put on a terminal, over what was there: as much as fits, from its beginning.
func onScreen(env *face.Env, text string) string {
	if out, ok := env.Stdout.(*os.File); ok {
		if _, height, err := term.GetSize(int(out.Fd())); err == nil && height > 1 {
			lines := strings.SplitAfterN(text, "\n", height)
			text = strings.Join(lines[:min(len(lines), height-1)], "")
		}
	}
	return "\x1b[H\x1b[2J" + text
}
