package incident

import (
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode"

	"mainstay/ops"
)

const (
	alphanumeric = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
	maxName      = 64
	maxSettings  = 64 << 10
)

// Receiver is a configured destination.
type Receiver struct {
	ops.Receiver
	// ID survives a change of the settings, but not a removal. Queues refer to it.
	ID    string    `json:"id"`
	Added time.Time `json:"added"`
}

// DescribeTarget returns the part of a receiver's address that is no secret.
func DescribeTarget(r ops.Receiver) string {
	if u, err := url.Parse(r.URL); err == nil && u.Host != "" {
		return u.Host
	}
	return r.To
}

// CheckName validates the name of a receiver. Its error does not quote what may be a misplaced URL.
func CheckName(name string) error {
	if !consistsOf(name, alphanumeric+"-_") || len(name) > maxName || name[0] == '-' {
		return fmt.Errorf(`invalid receiver name: expected up to %d letters, digits, "-" and "_"`, maxName)
	}
	return nil
}

// CheckReceiver validates settings. Its errors quote no secret.
func CheckReceiver(r ops.Receiver) error {
	if err := CheckName(r.Name); err != nil {
		return err
	}
	if len(r.URL+r.CA+r.To+r.From+r.Server+r.User+r.Password) > maxSettings {
		return fmt.Errorf("the settings and certificates exceed %d KiB", maxSettings>>10)
	}
	switch r.Kind {
	case ops.ReceiverMail:
		return checkMail(r)
	case ops.ReceiverWebhook, ops.ReceiverSlack:
		return checkWebhook(r)
	}
	return fmt.Errorf("invalid kind of receiver %q: expected mail, webhook or slack", r.Kind)
}

func checkWebhook(r ops.Receiver) error {
	switch u, err := url.Parse(r.URL); {
	case err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" ||
		u.Port() != "" && !isPort(u.Port()) || strings.Contains(r.URL, " "):
		return errors.New("invalid URL: expected https://HOST[:PORT]/PATH, or the same with http")
	case u.Scheme == "http" && r.CA != "":
		return errors.New("a CA certificate requires an https URL")
	case r.To+r.From+r.Server+r.TLS+r.User+r.Password != "":
		return errors.New("a webhook takes no mail settings; put its login into the URL")
	}
	return nil
}

func checkMail(r ops.Receiver) error {
	for _, address := range []string{r.To, r.From} {
		local, domain, _ := strings.Cut(address, "@")
		if !consistsOf(local, alphanumeric+".!#$%&'*+-/=?^_{|}~") || !consistsOf(domain, alphanumeric+".-") {
			return fmt.Errorf("invalid mail address %q: expected one address such as ops@example.com", address)
		}
	}
	switch u, err := url.Parse("//" + r.Server); {
	case err != nil || u.Host != r.Server || u.Hostname() == "" || !isPort(u.Port()):
		return errors.New("invalid mail server: expected HOST:PORT, such as smtp.example.com:587")
	case r.TLS != ops.MailStartTLS && r.TLS != ops.MailImplicitTLS && r.TLS != ops.MailNoTLS:
		return fmt.Errorf("invalid TLS mode %q: expected starttls, implicit or none", r.TLS)
	case r.TLS == ops.MailNoTLS && r.User+r.CA != "":
		return errors.New("a login or a CA certificate requires TLS")
	case (r.User == "") != (r.Password == ""):
		return errors.New("a login requires both a user and a password")
	case strings.ContainsFunc(r.User+r.Password, unicode.IsControl):
		return errors.New("the user or password contains a control character")
	case r.URL != "":
		return errors.New("a mail receiver takes no URL")
	}
	return nil
}

func consistsOf(text, characters string) bool {
	return text != "" && strings.Trim(text, characters) == ""
}

func isPort(text string) bool {
	n, err := strconv.ParseUint(text, 10, 16)
	return err == nil && n > 0
}
