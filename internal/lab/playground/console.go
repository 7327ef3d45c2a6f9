package playground

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"
)

// consolePort is where each node has its web console.
const consolePort = 7630

// Dial connects to an address on the nodes' networks, as a client outside does.
func (r *Room) Dial(ctx context.Context, network, addr string) (net.Conn, error) {
	var c net.Conn
	return c, r.hub.client.do(func() (err error) {
		c, err = new(net.Dialer).DialContext(ctx, network, addr)
		return err
	})
}

// consoles makes the nodes' consoles reachable from this machine: that of the first node at
// 127.0.0.1, that of the second at 127.0.0.2, and so on.
func (r *Room) consoles(ctx context.Context) {
	if r.opts.Engine == engineCorosync || r.opts.Payload[0] != programPath {
		return
	}
	port, err := r.forward()
	if err == nil {
		r.door.Store(int64(port))
		var link string
		if link, err = r.consoleLink(ctx); err == nil {
			r.step("console", "%s (single-use, valid for one minute; run \"mainstay playground console\" for a new link)", link)
		}
	}
	if err != nil {
		r.step("console", "skipped: %v", err)
	}
}

// consoleLink makes a link into the console of a node that is on, as this machine reaches it.
func (r *Room) consoleLink(ctx context.Context) (string, error) {
	port := r.door.Load()
	if port == 0 {
		return "", errors.New("this playground has no web console reachable from this machine")
	}
	node, err := r.anyNode()
	if err != nil {
		return "", err
	}
	m, err := r.machine(node)
	if err != nil {
		return "", err
	}
	link, err := r.Exec(ctx, node, programPath, "console", "open")
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, link)
	}
	_, page, _ := strings.Cut(strings.TrimSpace(string(link)), "/#")
	return fmt.Sprintf("https://127.0.0.%d:%d/#%s", m.number, port, page), nil
}

// Console makes a link into the console of a playground.
func Console(dir string) (string, error) {
	r, err := order(dir, request{Op: "console"})
	if err != nil {
		return "", err
	}
	return r.Console, nil
}

// forward opens the same port for each node, the first that is free on all.
func (r *Room) forward() (int, error) {
	var err error
	for port := consolePort; port < consolePort+10; port++ {
		var doors []net.Listener
		for _, m := range r.machines {
			var l net.Listener
			if l, err = net.Listen("tcp", net.JoinHostPort(fmt.Sprintf("127.0.0.%d", m.number), strconv.Itoa(port))); err != nil {
				break
			}
			doors = append(doors, l)
		}
		if err != nil {
			for _, l := range doors {
				l.Close()
			}
			continue
		}
		for i, l := range doors {
			r.ends = append(r.ends, l)
			go func() {
				for {
					c, err := l.Accept()
					if err != nil {
						return // closed
					}
					go r.join(c, slices.Concat(r.machines[i:], r.machines[:i])) // it ends with the node, or with this process
				}
			}()
		}
		return port, nil
	}
	return 0, fmt.Errorf("cannot open a port for the web console: %w", err)
}

// join passes everything on between a browser and the first of these nodes that is on, until one
// of the two ends it. The browser cannot reach the nodes' own addresses, so the page could not
// go on at another node by itself.
func (r *Room) join(browser net.Conn, nodes []*machine) {
	defer browser.Close()
	var to string
	var off <-chan struct{}
	for _, m := range nodes {
		m.mu.Lock()
		if to == "" && m.init != nil {
			to, off = net.JoinHostPort(Networks()[0].Address(m.number).String(), strconv.Itoa(consolePort)), m.exited
		}
		m.mu.Unlock()
	}
	if to == "" {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	node, err := r.Dial(ctx, "tcp", to)
	cancel()
	if err != nil {
		return // as from a machine that is off
	}
	defer node.Close()
	done := make(chan struct{})
	go func() {
		defer close(done)
		_, _ = io.Copy(node, browser) // its end is the connection's
		node.Close()
	}()
	go func() {
		select {
		case <-off: // a machine without power closes no connection
			node.Close()
		case <-done:
		}
	}()
	_, _ = io.Copy(browser, node)
	browser.Close()
	<-done
}
