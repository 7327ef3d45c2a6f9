package replication

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"mainstay/replicacheck"
)

// maxRedisReply is far more than a section of INFO takes.
const maxRedisReply = 1 << 20

// askRedis logs in with the password from the server's configuration file, as the agent does.
func askRedis(ctx context.Context, s replicacheck.Server, host, query string) (string, error) {
	conn, err := dial(ctx, s, host)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	replies := bufio.NewReader(io.LimitReader(conn, maxRedisReply))
	send := func(words ...string) (string, error) {
		request := fmt.Sprintf("*%d\r\n", len(words))
		for _, w := range words {
			request += fmt.Sprintf("$%d\r\n%s\r\n", len(w), w)
		}
		if _, err := io.WriteString(conn, request); err != nil {
			return "", err
		}
		return readRedisReply(replies)
	}
	reply, err := send(strings.Split(query, " ")...)
	if err == nil || !strings.HasPrefix(err.Error(), "NOAUTH") {
		return reply, err
	}
	if _, err := send("AUTH", lastValue(readFirst(s.Files), "requirepass", " \t")); err != nil {
		return "", err
	}
	return send(strings.Split(query, " ")...)
}

// readRedisReply reads a simple string, a number, a bulk string or an error.
func readRedisReply(r *bufio.Reader) (string, error) {
	line, err := r.ReadString('\n')
	if err != nil {
		return "", err
	}
	switch text := strings.TrimSpace(line[1:]); line[0] {
	case '+', ':':
		return text, nil
	case '-':
		return "", errors.New(text)
	case '$':
		if n, err := strconv.Atoi(text); err == nil && n >= 0 && n <= maxRedisReply {
			body := make([]byte, n+len("\r\n"))
			_, err := io.ReadFull(r, body)
			return string(body[:n]), err
		}
	}
	return "", errors.New("the reply is not in Redis's protocol")
}
