package courier

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"mime"
	"mime/quotedprintable"
	"net"
	"net/smtp"
	"net/textproto"
	"slices"
	"strings"
	"time"

	"mainstay/internal/pure/incident"
	"mainstay/ops"
)

func sendMail(ctx context.Context, job Job, config *tls.Config, timeout *time.Timer) error {
	r := job.Receiver
	socket, err := new(net.Dialer).DialContext(ctx, "tcp", r.Server)
	if err != nil {
		return err
	}
	defer socket.Close()
	defer context.AfterFunc(ctx, func() { socket.Close() })()
	client, err := openSession(socket, r, config)
	if err != nil {
		return err
	}
	if err := client.Mail(r.From); err != nil {
		return fmt.Errorf("the server refused the sender %s: %w", r.From, err)
	}
	if err := client.Rcpt(r.To); err != nil {
		return fmt.Errorf("the server refused the recipient %s: %w", r.To, err)
	}
	data, err := client.Data()
	if err == nil {
		_, err = data.Write(formatMail(job))
	}
	if err == nil {
		timeout.Reset(incident.AcceptTimeout)
		err = data.Close()
	}
	if err != nil {
		return fmt.Errorf("the server refused the message: %w", err)
	}
	timeout.Reset(time.Second)
	_ = client.Quit() // the message has been accepted
	return nil
}

// openSession never falls back to an unencrypted connection.
func openSession(conn net.Conn, r ops.Receiver, config *tls.Config) (*smtp.Client, error) {
	config.ServerName, _, _ = net.SplitHostPort(r.Server) // it has been validated
	if r.TLS == ops.MailImplicitTLS {
		conn = tls.Client(conn, config)
	}
	client, err := smtp.NewClient(conn, config.ServerName)
	if err == nil {
		err = client.Hello(formatAddressLiteral(conn.LocalAddr().(*net.TCPAddr).IP))
	}
	if err != nil {
		return nil, fmt.Errorf("cannot start an SMTP session with %s: %w", r.Server, err)
	}
	if r.TLS == ops.MailStartTLS {
		if offered, _ := client.Extension("STARTTLS"); !offered {
			return nil, fmt.Errorf("%s does not offer STARTTLS; to send unencrypted mail, use --tls none", r.Server)
		}
		if err := client.StartTLS(config); err != nil {
			return nil, fmt.Errorf("cannot start TLS with %s: %w", r.Server, err)
		}
	}
	if r.User == "" {
		return client, nil
	}
	return client, logIn(client, r, config.ServerName)
}

// formatAddressLiteral is for EHLO. Strict servers refuse "localhost" and unqualified host names.
func formatAddressLiteral(ip net.IP) string {
	if ip.To4() == nil {
		return "[IPv6:" + ip.String() + "]"
	}
	return "[" + ip.String() + "]"
}

func logIn(client *smtp.Client, r ops.Receiver, host string) (err error) {
	_, offered := client.Extension("AUTH")
	switch mechanisms := strings.Fields(strings.ToUpper(offered)); {
	case slices.Contains(mechanisms, "PLAIN"):
		err = client.Auth(smtp.PlainAuth("", r.User, r.Password, host))
	case slices.Contains(mechanisms, "LOGIN"):
		err = client.Auth(&loginAuth{r.User, r.Password})
	default:
		return fmt.Errorf("%s offers neither AUTH PLAIN nor AUTH LOGIN", r.Server)
	}
	if refusal, ok := errors.AsType[*textproto.Error](err); ok { // its text may quote the credentials
		return fmt.Errorf("the server refused the login with SMTP code %d; check the user and password", refusal.Code)
	}
	return err
}

// loginAuth is the LOGIN mechanism, the only one with a password that Exchange offers. It holds the
// responses that have not been sent.
type loginAuth []string

func (a *loginAuth) Start(*smtp.ServerInfo) (string, []byte, error) { return "LOGIN", nil, nil }

func (a *loginAuth) Next(_ []byte, more bool) ([]byte, error) {
	if !more {
		return nil, nil
	}
	if len(*a) == 0 {
		return nil, errors.New("the server asked for more than a user and a password")
	}
	response := (*a)[0]
	*a = (*a)[1:]
	return []byte(response), nil
}

func formatMail(job Job) []byte {
	_, domain, _ := strings.Cut(job.Receiver.From, "@")
	subject := strings.ReplaceAll(job.Message.Subject, "=?", "= ?") // a mail reader would decode it
	subject = strings.ReplaceAll(mime.QEncoding.Encode("utf-8", subject), "?= =?", "?=\r\n =?")
	var mail bytes.Buffer
	for _, line := range []string{
		"From: Mainstay <" + job.Receiver.From + ">",
		"To: <" + job.Receiver.To + ">",
		"Subject: " + subject,
		"Date: " + job.Message.Sent.Format(time.RFC1123Z),
		"Message-ID: <" + rand.Text() + "@" + domain + ">",
		"Auto-Submitted: auto-generated",
		"MIME-Version: 1.0",
		"Content-Type: text/plain; charset=utf-8",
		"Content-Transfer-Encoding: quoted-printable",
		"",
	} {
		mail.WriteString(line + "\r\n")
	}
	body := quotedprintable.NewWriter(&mail)
	_, _ = body.Write([]byte(job.Message.Text)) // a buffer does not fail
	_ = body.Close()
	return mail.Bytes()
}
