// Package roff writes manual pages in the man(7) format.
package roff

import (
	"fmt"
	"strings"
)

// Page is the source of a manual page under construction.
type Page struct {
	strings.Builder
	Nested bool // sections are those of a command below another
}

// Escape protects the characters of s that roff would interpret.
func Escape(s string) string {
	s = strings.NewReplacer(`\`, `\e`, "-", `\-`).Replace(s)
	if strings.HasPrefix(s, ".") || strings.HasPrefix(s, "'") {
		s = `\&` + s
	}
	return s
}

// Line writes one line of raw roff.
func (b *Page) Line(format string, args ...any) { fmt.Fprintf(b, format+"\n", args...) }

// Head writes the title and the NAME section.
func (b *Page) Head(name, section, short string) {
	b.Line(".TH %q %s \"\" Mainstay \"System Administration\"", strings.ToUpper(name), section)
	b.Section("NAME")
	b.Line(`%s \- %s`, Escape(name), Escape(short))
}

// Section starts a section, or a subsection if the page is nested.
func (b *Page) Section(title string) {
	if b.Nested {
		b.Line(".SS %s", title)
		return
	}
	b.Line(".SH %s", title)
}

// Synopsis writes the SYNOPSIS section.
func (b *Page) Synopsis(usage string) {
	b.Section("SYNOPSIS")
	b.Line(".B %s", Escape(usage))
}

// Text writes a section of running text, unless the text is empty.
func (b *Page) Text(title, text string) {
	if text != "" {
		b.Section(title)
		b.Paragraphs(text)
	}
}

// Literal writes a section whose line breaks are preserved, unless the text is empty.
func (b *Page) Literal(title, text string) {
	if text == "" {
		return
	}
	b.Section(title)
	b.Line(".nf")
	for l := range strings.Lines(text) {
		b.Line("%s", Escape(strings.TrimRight(l, "\n")))
	}
	b.Line(".fi")
}

// Item writes an entry of a definition list.
func (b *Page) Item(name, text string) { b.Line(".TP\n.B %s\n%s", Escape(name), Escape(text)) }

// Paragraphs writes running text. An empty line starts a paragraph, and indented lines keep
// their layout.
func (b *Page) Paragraphs(text string) {
	for l := range strings.Lines(text) {
		switch l = strings.TrimRight(l, " \n"); {
		case l == "":
			b.Line(".PP")
		case l[0] == ' ':
			b.Line(".nf\n%s\n.fi", Escape(l))
		default:
			b.Line("%s", Escape(l))
		}
	}
}
