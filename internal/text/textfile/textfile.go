// Package textfile reads text as people save it: with a byte-order mark, in UTF-16 as
// PowerShell and Notepad write it, with the line ends of Windows or of an old Mac.
// Everything that reads a file or standard input for a parser reads it through here.
package textfile

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Error says where a text cannot be read, and what to do about it.
type Error struct {
	Line, Column int // from 1, in characters; 0 if it is about the whole file
	Msg, Remedy  string
}

// Error implements error.
func (e *Error) Error() string {
	message, remedy := e.Advice()
	return message + "\n  remedy: " + remedy
}

// Advice returns the message with its position, and the remedy.
func (e *Error) Advice() (message, remedy string) {
	if e.Line > 0 {
		return fmt.Sprintf("line %d, column %d: %s", e.Line, e.Column, e.Msg), e.Remedy
	}
	return e.Msg, e.Remedy
}

// mark is the byte-order mark in UTF-8.
const mark = "\ufeff"

// Decode returns a text in UTF-8, its lines ended by \n, without byte-order marks. The
// characters themselves are left alone: which of them can be meant is for the language to
// say (see Plain for those without strings). An error is of type *Error. If it is about
// characters, the text comes with it, for readers who can do without those.
func Decode(text []byte) ([]byte, error) {
	text, err := unicodeText(text)
	if err != nil {
		return nil, err
	}
	text = declared(text)
	text = bytes.TrimPrefix(lineEnds(text), []byte(mark))
	if err := check(text); err != nil {
		return text, err
	}
	if bytes.Contains(text, []byte(mark)) { // files were joined
		text = bytes.ReplaceAll(text, []byte(mark), nil)
	}
	return text, nil
}

// Plain is for languages without strings, such as corosync.conf, in which invisible
// characters and exotic blanks can only be there by mistake: copied from a web page, a
// chat or a word processor. Those are dropped, these become blanks.
func Plain(text []byte) []byte {
	return bytes.Map(func(r rune) rune {
		switch {
		case unicode.Is(unicode.Cf, r):
			return -1
		case unicode.Is(unicode.Zs, r):
			return ' '
		case r == '\u2028' || r == '\u2029':
			return '\n'
		}
		return r
	}, text)
}

// unicodeText makes UTF-8 of UTF-16 and UTF-32.
func unicodeText(text []byte) ([]byte, error) {
	switch {
	case bytes.HasPrefix(text, []byte{0xff, 0xfe, 0, 0}):
		return fromUTF32(text[4:], binary.LittleEndian)
	case bytes.HasPrefix(text, []byte{0, 0, 0xfe, 0xff}):
		return fromUTF32(text[4:], binary.BigEndian)
	case bytes.HasPrefix(text, []byte{0xff, 0xfe}):
		return fromUTF16(text[2:], binary.LittleEndian)
	case bytes.HasPrefix(text, []byte{0xfe, 0xff}):
		return fromUTF16(text[2:], binary.BigEndian)
	case len(text) < 4:
		return text, nil
	// Without a mark, the zeros tell: every text that is read here begins with ASCII.
	case text[0] != 0 && text[1] == 0 && text[2] != 0 && text[3] == 0:
		return fromUTF16(text, binary.LittleEndian)
	case text[0] == 0 && text[1] != 0 && text[2] == 0 && text[3] != 0:
		return fromUTF16(text, binary.BigEndian)
	}
	return text, nil
}

func fromUTF16(text []byte, order binary.ByteOrder) ([]byte, error) {
	if len(text)%2 != 0 {
		return nil, &Error{Msg: "truncated UTF-16 text: the last character is incomplete", Remedy: "copy the file again, or save it as UTF-8"}
	}
	units := make([]uint16, len(text)/2)
	for i := range units {
		units[i] = order.Uint16(text[2*i:])
	}
	out := make([]byte, 0, len(units)+len(units)/8)
	for _, r := range utf16.Decode(units) {
		out = utf8.AppendRune(out, r)
	}
	return out, nil
}

func fromUTF32(text []byte, order binary.ByteOrder) ([]byte, error) {
	if len(text)%4 != 0 {
		return nil, &Error{Msg: "truncated UTF-32 text: the last character is incomplete", Remedy: "copy the file again, or save it as UTF-8"}
	}
	out := make([]byte, 0, len(text)/4)
	for i := 0; i < len(text); i += 4 {
		out = utf8.AppendRune(out, rune(order.Uint32(text[i:])))
	}
	return out, nil
}

// declaration finds the encoding that an XML document claims.
var declaration = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?:` + mark + `)?\s*<\?xml[^>]*?encoding\s*=\s*["']([A-Za-z0-9._-]+)["']`)
})

// declared obeys the declaration of an XML document: of UTF-16 it is out of date by now,
// and Latin-1 has one byte per character. Others are left for the parser to refuse by name.
func declared(text []byte) []byte {
	at := declaration().FindSubmatchIndex(text[:min(len(text), 256)])
	if at == nil {
		return text
	}
	from, to := at[2], at[3]
	switch name := strings.ToLower(string(text[from:to])); name {
	case "utf-16", "utf-16le", "utf-16be", "utf-32", "ucs-2":
	case "iso-8859-1", "latin1", "latin-1":
		if !utf8.Valid(text) {
			latin := make([]byte, 0, len(text)+len(text)/8)
			for _, b := range text {
				latin = utf8.AppendRune(latin, rune(b))
			}
			text = latin // the declaration is ASCII, so it is where it was
		}
	default:
		return text
	}
	return bytes.Join([][]byte{text[:from], text[to:]}, []byte("UTF-8"))
}

// windowsEnd is the end of a line in Windows, maybe converted twice.
var windowsEnd = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile("\r+\n")
})

// lineEnds makes \n of the line ends of Windows, and of the lone \r of an old Mac.
func lineEnds(text []byte) []byte {
	if bytes.IndexByte(text, '\r') < 0 {
		return text
	}
	return bytes.ReplaceAll(windowsEnd().ReplaceAll(text, []byte("\n")), []byte("\r"), []byte("\n"))
}

// check finds what no text has.
func check(text []byte) error {
	if bytes.HasPrefix(text, []byte{0x1f, 0x8b}) {
		return &Error{Msg: "the input is compressed with gzip", Remedy: "decompress it with gunzip"}
	}
	if i := bytes.IndexByte(text, 0); i >= 0 {
		return at(text, i, "unexpected NUL byte: the input is binary or corrupt", "save it again as UTF-8 text")
	}
	if utf8.Valid(text) {
		return nil
	}
	i := 0
	for i < len(text) {
		r, n := utf8.DecodeRune(text[i:])
		if r == utf8.RuneError && n == 1 {
			break
		}
		i += n
	}
	meant := ""
	if text[i] >= 0xa0 {
		meant = fmt.Sprintf(" (%q in Latin-1)", rune(text[i]))
	}
	return at(text, i, fmt.Sprintf("invalid UTF-8 byte 0x%02x%s", text[i], meant),
		"save it as UTF-8, or convert it: iconv -f WINDOWS-1252 -t UTF-8 FILE")
}

// at is an error at a byte of a text.
func at(text []byte, i int, msg, remedy string) error {
	line := text[bytes.LastIndexByte(text[:i], '\n')+1 : i]
	return &Error{Line: 1 + bytes.Count(text[:i], []byte("\n")), Column: 1 + utf8.RuneCount(line), Msg: msg, Remedy: remedy}
}
