package redact

import (
	"regexp"
	"strings"
	"sync"

	"mainstay/cib"
)

// The path of a chat webhook is its credential, so an alert's URLs keep only scheme and host.

// urlParts matches a URL's scheme, user, host and the rest.
var urlParts = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`([A-Za-z][\w+.-]*://)([^\s/"'<\\]*@)?([^\s/?#"'<\\]+)([^\s"'<\\]*)`)
})

// minPathLength is the shortest path that is searched for without its host. "/alerts" is no secret.
const minPathLength = 16

func maskURLs(text string) string {
	if !strings.Contains(text, "://") {
		return text
	}
	return urlParts().ReplaceAllStringFunc(text, func(url string) string {
		m := urlParts().FindStringSubmatch(url)
		scheme, user, host, rest := m[1], m[2], m[3], m[4]
		if user != "" {
			user = Mask + "@"
		}
		if len(rest) > 1 {
			rest = "/" + Mask
		}
		return scheme + user + host + rest
	})
}

func (r *Redactor) learnURLs(text string) {
	for _, m := range urlParts().FindAllStringSubmatch(text, -1) {
		if url, rest := m[0], m[4]; len(rest) >= minPathLength {
			r.AddValue(rest[1:])
		} else if maskURLs(url) != url {
			r.AddValue(url)
		}
	}
}

// holdsWebhook reports whether the URLs in an element and its children may be credentials.
func holdsWebhook(e *cib.Elem) bool {
	return e.Name() == "alert" || e.Name() == "recipient" || e.Name() == "nvpair" && namesWebhook(e.Get("name"))
}

func namesWebhook(name string) bool { return strings.Contains(strings.ToLower(name), "webhook") }

// maskAlertLine masks the URLs in a line about alerts, whose recipient may no longer be configured.
func maskAlertLine(line string) string {
	if strings.Contains(line, "alert") || strings.Contains(line, "recipient") || namesWebhook(line) ||
		strings.Contains(line, "notify") {
		return maskURLs(line)
	}
	return line
}

// maskWebhooks masks the URLs in all values of a subtree.
func maskWebhooks(e *cib.Elem) *cib.Elem {
	if value := maskURLs(e.Get("value")); value != e.Get("value") {
		e = e.With("value", value)
	}
	return mapKids(e, maskWebhooks)
}
