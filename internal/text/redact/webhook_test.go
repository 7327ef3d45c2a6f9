package redact

import (
	"strings"
	"testing"

	"mainstay/cib"
)

func TestWebhookURLs(t *testing.T) {
	for _, url := range []string{"https://chat.test/services/T01/B02/sesame", "http://chat.test:9/sesame",
		"https://chat.test?k=sesame", "https://sesame@chat.test"} {
		root, err := cib.Parse([]byte(strings.ReplaceAll(`<configuration><nvpair name="webhook_url" value="URL"/>
			<nvpair name="statusurl" value="http://localhost/status"/>
			<alert id="a"><nvpair name="url" value="URL"/><recipient id="r" value="URL"/></alert>
			</configuration>`, "URL", url)))
		if err != nil {
			t.Fatal(err)
		}
		var r, unaware Redactor
		document := string(r.Document(root).AppendXML(nil, false))
		if !strings.Contains(document, "chat.test") || !strings.Contains(document, "localhost/status") {
			t.Errorf("too much is masked: %s", document)
		}
		command := "crm configure alert a /bin/true to " + url
		for _, text := range []string{document, r.Text("curl: " + url), unaware.Command(command), unaware.Log(command),
			unaware.Log("COMMAND=/usr/sbin/mainstay notify add slack " + url)} {
			if strings.Contains(text, "sesame") {
				t.Errorf("%s is not masked: %s", url, text)
			}
		}
	}
}
