package replication

import (
	"crypto/tls"
	"io"
	"net"
	"testing"

	"mainstay/internal/pure/pki"
	"mainstay/replicacheck"
)

func TestGreetBrokerWithTLS(t *testing.T) {
	const greeting, start = "AMQP\x00\x00\x09\x01", "\x01\x00\x00\x00\x00\x01\xf0\x00\x0a\x00\x0a"
	own, _ := pki.Issue(pki.DescribeAuthority("broker"), []byte("0123456789abcdef0123456789abcdef"), nil)
	pair, _ := tls.X509KeyPair([]byte(own.CertificatePEM), []byte(own.KeyPEM))
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		for _, reply := range []string{"\x15\x03\x01\x00\x02\x02\x0a", start} { // the alert is Erlang's
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			if reply == start {
				conn = tls.Server(conn, &tls.Config{Certificates: []tls.Certificate{pair}})
			}
			io.ReadFull(conn, make([]byte, len(greeting)))
			io.WriteString(conn, reply)
			conn.Close()
		}
	}()
	host, port, _ := net.SplitHostPort(listener.Addr().String())
	if got, err := greetBroker(t.Context(), replicacheck.Server{Port: port},
		host, greeting); got != start || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
}
