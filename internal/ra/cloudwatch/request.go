package cloudwatch

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"strings"
	"syscall"

	"mainstay/blueprint"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/pure/hang"
	"mainstay/internal/pure/workload"
)

// listMessages returns what to send. The server replies to each message, or closes the connection.
// The dialogues end in the way that leaves no error in the server's log.
func listMessages(check blueprint.HealthCheck, address string) []string {
	switch check.Protocol {
	case blueprint.HealthAMQP:
		return []string{workload.ClientProbe{Kind: workload.RabbitMQ}.Request()}
	case blueprint.HealthHAProxy:
		return []string{"show version\n"}
	case blueprint.HealthMemcached:
		return []string{"version\r\n"}
	case blueprint.HealthOVS:
		return []string{`{"id":0,"method":"version","params":[]}`}
	case blueprint.HealthLibvirt: // neither call waits for an instance
		const authList, connectClose = 66, 2
		return []string{encodeLibvirtCall(authList), encodeLibvirtCall(connectClose)}
	case blueprint.HealthMySQL: // the server speaks first, and knows root by the socket's credentials
		login := "\x01\x82\x08\x00\x00\x00\x00\x01\x21" + strings.Repeat("\x00", 23) +
			"root\x00\x00mysql_native_password\x00"
		const quit = "\x01\x00\x00\x00\x01"
		return []string{"", string([]byte{byte(len(login)), 0, 0, 1}) + login, quit}
	}
	return []string{"GET " + check.Path + " HTTP/1.0\r\nHost: " + address + "\r\n\r\n"}
}

func encodeLibvirtCall(procedure uint32) string {
	const length, program, version, call, serial, status = 28, 0x20008086, 1, 0, 0, 0
	var out []byte
	for _, word := range []uint32{length, program, version, procedure, call, serial, status} {
		out = binary.BigEndian.AppendUint32(out, word)
	}
	return string(out)
}

// ask performs a check's request. Even a refusal is an answer: it shows that the process runs, and
// a restart would not correct a password or a certificate.
func ask(ctx context.Context, check blueprint.HealthCheck, network, address string) hang.Reply {
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if errors.Is(err, syscall.EAGAIN) || errors.Is(err, context.DeadlineExceeded) { // its backlog is full
		return hang.Awaited
	} else if err != nil {
		return hang.Untested
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	var stream io.ReadWriter = conn
	if check.Protocol == blueprint.HealthAMQP && hostfs.Exists(blueprint.InternalAuthority) {
		stream = tls.Client(conn, &tls.Config{InsecureSkipVerify: true}) // its own socket, and no secret is sent
	}
	reply := make([]byte, 4096)
	for _, message := range listMessages(check, address) {
		if _, err = io.WriteString(stream, message); err == nil {
			_, err = stream.Read(reply)
		}
		if err != nil && ctx.Err() != nil {
			return hang.Awaited
		}
	}
	if check.Protocol == blueprint.HealthHTTP {
		_, _ = io.Copy(io.Discard, stream) // the server would log a broken pipe
	}
	return hang.Answered
}
