package cib

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestParse(t *testing.T) {
	doc := "\ufeff<?xml version=\"1.0\" encoding=\"UTF-8\"?>\r\n<!DOCTYPE a [ <!ENTITY x \"]>\"> ]>\n<!-- before -->\n<a  x = '1' y=\"a&lt;&#65;&#x42;&quot;'\n\tz\" >\n <!-- in\r\nside --><b/>\n" +
		"<longdesc lang=\"en\">\n one &amp; <![CDATA[<two> & \r\n]]> three\r\n</longdesc>\n<?pi x?><c\n d=\"é\"></c></a>\n<!-- after -->\n"
	got := mustParse(t, doc)
	want := New("a", Attr{"x", "1"}, Attr{"y", `a<AB"'  z`}).WithKids([]*Elem{
		Comment(" in\nside "), New("b"),
		New("longdesc", Attr{"lang", "en"}).WithText("one &<two> &three"),
		New("c", Attr{"d", "é"}),
	})
	if !got.Equal(want) {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	for name, line := range map[string]int{"b": 7, "longdesc": 8, "c": 12} {
		if n := got.Child(name).Line(); n != line {
			t.Errorf("<%s> on line %d, want %d", name, n, line)
		}
	}
}

func TestParseErrors(t *testing.T) {
	for _, c := range []struct {
		doc  string
		line int
		says string
	}{
		{"", 1, "no root element"},
		{"  \n ", 1, "no root element"},
		{"x", 1, "text outside"},
		{"<a>\n<b>\n</a>", 3, "</b> was expected: <b> was opened on line 2"},
		{"<a>\n<b>", 2, "<b> is never closed"},
		{"<a/>\n</a>", 2, "no matching start tag"},
		{"<a/>\n<b/>", 2, "second root"},
		{"<a x=\"1\"\n x=\"2\"/>", 2, "duplicate attribute x in <a>"},
		{"<a x=1/>", 1, "not quoted"},
		{"<a x/>", 1, "has no value"},
		{"<a x=\"1/>", 1, "has no closing \""},
		{"<a x=\"1>\n<b y=\"2\"/>", 2, "check for a missing quote"},
		{"<a x=\"1\"y=\"2\"/>", 1, "missing whitespace"},
		{"<a x=\"a & b\"/>", 1, "use &amp;"},
		{"<a x=\"&nbsp;\"/>", 1, "&nbsp;"},
		{"<a x=\"&#0;\"/>", 1, "unknown entity reference"},
		{"<a x=\"\x01\"/>", 1, "0x01"},
		{"<a>\n\x02</a>", 2, "0x02"},
		{"<a>\n\xff</a>", 2, "UTF-8"},
		{"<a>\n]]></a>", 2, "]]"},
		{"<a>\n<!-- -- --></a>", 2, "within a comment"},
		{"<a><!--", 1, "unterminated comment"},
		{"<a><![CDATA[", 1, "unterminated CDATA section"},
		{"<a><?x", 1, "unterminated processing instruction"},
		{"<!DOCTYPE a [", 1, "unterminated DOCTYPE"},
		{"<a/><!DOCTYPE a>", 1, "before the first element"},
		{"<a><!ELEMENT></a>", 1, "after <!"},
		{"<?xml version=\"1.0\" encoding=\"ISO-8859-1\"?><a/>", 1, "iso-8859-1"},
		{"<1/>", 1, "expected a name"},
		{"<a", 1, "end of input in <a>"},
		{"<a /x>", 1, "expected />"},
		{"<a></a x>", 1, "missing > after </a"},
		{"<", 1, "end of input after <"},
		{strings.Repeat("<a>", 300), 1, "more than 256 levels deep"},
	} {
		_, err := Parse([]byte(c.doc))
		var se *SyntaxError
		if !errors.As(err, &se) {
			t.Errorf("%q: %v", c.doc, err)
			continue
		}
		if se.Line != c.line || !strings.Contains(se.Msg, c.says) {
			t.Errorf("%.40q: %v; want line %d and %q", c.doc, err, c.line, c.says)
		}
	}
}

// reference is the same document read by encoding/xml, with the rules of this
// package: trimmed runs of text, attribute values with blanks.
func referenceParse(doc []byte) (*Elem, error) {
	d := xml.NewDecoder(bytes.NewReader(doc))
	type node struct {
		e    *Elem
		kids []*Elem
		text string
	}
	qname := func(n xml.Name) string {
		if n.Space != "" {
			return n.Space + ":" + n.Local
		}
		return n.Local
	}
	stack := []node{{}}
	for {
		tok, err := d.RawToken()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, err
		}
		top := &stack[len(stack)-1]
		switch tok := tok.(type) {
		case xml.StartElement:
			e := New(qname(tok.Name))
			for _, a := range tok.Attr {
				e = e.With(qname(a.Name), a.Value)
			}
			stack = append(stack, node{e: e})
		case xml.EndElement:
			if len(stack) < 2 || top.e.Name() != qname(tok.Name) {
				return nil, errors.New("not nested")
			}
			e := top.e.WithText(top.text)
			if len(top.kids) > 0 {
				e = e.WithKids(top.kids)
			}
			stack = stack[:len(stack)-1]
			top = &stack[len(stack)-1]
			top.kids = append(top.kids, e)
		case xml.Comment:
			if len(stack) > 1 {
				top.kids = append(top.kids, Comment(string(tok)))
			}
		case xml.CharData:
			top.text += strings.TrimSpace(string(tok))
		}
	}
	if len(stack) != 1 || len(stack[0].kids) != 1 || stack[0].text != "" {
		return nil, errors.New("not one document")
	}
	return stack[0].kids[0], nil
}

// agree checks one document against the reference where the two can be compared.
func agree(t *testing.T, doc []byte) {
	got, err := Parse(doc)
	if err != nil {
		var se *SyntaxError
		if !errors.As(err, &se) || se.Line < 1 {
			t.Fatalf("error %v without a line", err)
		}
	}
	if bytes.ContainsAny(doc, "\r\ufeff") || bytes.Contains(doc, []byte("<!")) && !bytes.Contains(doc, []byte("<!--")) {
		return // encoding/xml treats CR, document types and CDATA in its own way
	}
	want, werr := referenceParse(doc)
	if err == nil && werr == nil {
		if !blanked(got).Equal(blanked(want)) {
			t.Fatalf("%q:\n%s\nencoding/xml reads\n%s", doc, got, want)
		}
	}
	if err == nil {
		again, err := Parse(got.AppendXML(nil, false))
		if err != nil || !again.Equal(got) {
			t.Fatalf("%q: written and read again: %v\n%s\n%s", doc, err, got, again)
		}
	}
}

// blanked levels the one difference: this parser turns line breaks in
// attribute values into blanks, as XML demands, encoding/xml does not.
func blanked(e *Elem) *Elem {
	attrs := make([]Attr, len(e.attrs))
	for i, a := range e.attrs {
		attrs[i] = Attr{a.Name, blanks(a.Value)}
	}
	kids := make([]*Elem, len(e.kids))
	for i, k := range e.kids {
		kids[i] = blanked(k)
	}
	return e.WithAttrs(attrs).WithKids(kids)
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(baseDoc))
	f.Add([]byte(digestDoc))
	for _, s := range []string{`<a b="&#10;&lt;" c='"'/>`, "<a>x<b/>y<!-- c -->z</a>", "<a:b c:d=\"é\"/>", "<?xml version='1.0'?><a></a>", "<a>&amp;</a >"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, doc []byte) {
		if len(doc) > 4096 || !utf8.Valid(doc) {
			return
		}
		agree(t, doc)
	})
}

func TestParseAgreesWithEncodingXML(t *testing.T) {
	for _, doc := range []string{baseDoc, digestDoc, orderDoc("ABCDEF", 3)} {
		agree(t, []byte(doc))
	}
}
