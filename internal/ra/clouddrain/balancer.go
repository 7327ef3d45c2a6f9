package clouddrain

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
)

// balancer is the local HAProxy, by the paths of its sockets.
type balancer struct{ admin, master string }

func command(ctx context.Context, socket, line string) (string, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "unix", socket)
	if err != nil {
		return "", fmt.Errorf("connect to HAProxy: %w", err)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	var reply []byte
	if _, err = io.WriteString(conn, line+"\n"); err == nil {
		err = conn.(*net.UnixConn).CloseWrite() // the master waits for more commands
	}
	if err == nil {
		reply, err = io.ReadAll(conn)
	}
	if err != nil {
		return "", fmt.Errorf("send %q to HAProxy: %w", line, err)
	}
	return strings.TrimSpace(string(reply)), nil
}

// set runs commands that print nothing if they succeed.
func (b balancer) set(ctx context.Context, lines ...string) error {
	reply, err := command(ctx, b.admin, strings.Join(lines, "; "))
	if err == nil && reply != "" {
		err = fmt.Errorf("HAProxy rejected %q: %s", lines, reply)
	}
	return err
}

// listClients returns the clients that have a request in progress, also in workers from before a reload.
func (b balancer) listClients(ctx context.Context) (map[netip.AddrPort]bool, error) {
	processes, err := command(ctx, b.master, "show proc")
	if err != nil {
		return nil, err
	}
	var clients map[netip.AddrPort]bool
	for line := range strings.Lines(processes) {
		fields := strings.Fields(line)
		if len(fields) < 2 || fields[1] != "worker" {
			continue
		}
		streams, err := command(ctx, b.master, "@!"+fields[0]+" show sess")
		if err != nil {
			return nil, err
		}
		if !strings.Contains(streams, "proto=") { // the command itself is a stream, so the worker may have exited
			return nil, fmt.Errorf("HAProxy's worker %s does not list its requests: %q", fields[0], streams)
		}
		if clients == nil {
			clients = map[netip.AddrPort]bool{}
		}
		for field := range strings.FieldsSeq(streams) {
			if client, err := netip.ParseAddrPort(strings.TrimPrefix(field, "src=")); err == nil {
				clients[client] = true
			}
		}
	}
	if clients == nil {
		return nil, fmt.Errorf("HAProxy lists no worker: %q", processes)
	}
	return clients, nil
}
