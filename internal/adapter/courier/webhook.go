package courier

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"mainstay/internal/pure/incident"
	"mainstay/ops"
)

// maxChatText keeps a message below the length at which Slack splits it, and its code block with it.
const maxChatText = 3500

func post(ctx context.Context, job Job, config *tls.Config) error {
	var payload any = job.Message
	if job.Receiver.Kind == ops.ReceiverSlack {
		payload = map[string]any{"text": formatChat(job.Message), "unfurl_links": false, "unfurl_media": false}
	}
	body, err := json.Marshal(payload)
	if err != nil {
		return fmt.Errorf("cannot encode the message: %w", err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, job.Receiver.URL, bytes.NewReader(body))
	if err != nil {
		return hideURL(err)
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("User-Agent", "mainstay")
	client := http.Client{
		Transport: &http.Transport{TLSClientConfig: config, Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true},
		// A redirect can turn the POST into a GET, which succeeds without delivering anything.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	response, err := client.Do(request)
	if err != nil {
		return hideURL(err)
	}
	defer response.Body.Close()
	if code := response.StatusCode; code/100 != 2 { // the body may quote the URL
		return fmt.Errorf("the server responded with HTTP status %d %s", code, http.StatusText(code))
	}
	return nil
}

func hideURL(err error) error {
	if wrapper, ok := errors.AsType[*url.Error](err); ok {
		return wrapper.Err
	}
	return err
}

// formatChat returns a code block, so that no text of a user or agent becomes markup or a mention.
func formatChat(m incident.Message) string {
	text := escapeChat("[" + m.Cluster + "] " + m.Text)
	if len(text) > maxChatText {
		text = summarizeChat(m)
	}
	return "```\n" + text + "```"
}

// summarizeChat gives each notice one line. Further messages for the rest would flood the chat.
func summarizeChat(m incident.Message) string {
	text := escapeChat("[" + m.Cluster + "]\n")
	for i, n := range m.Incidents {
		headline, _, _ := strings.Cut(escapeChat(incident.FormatNotice(n)), "\n")
		if len(text)+len(headline) > maxChatText {
			text += fmt.Sprintf("and %d more\n", len(m.Incidents)-i)
			break
		}
		text += headline + "\n"
	}
	return text + `For details, see "mainstay notify list" and "mainstay availability".` + "\n"
}

func escapeChat(text string) string {
	text = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "`", "'").Replace(text)
	return regexp.MustCompile(`\B@`).ReplaceAllString(text, "@\u200b") // some chats find mentions even in code
}
