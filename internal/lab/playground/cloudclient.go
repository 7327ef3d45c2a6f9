package playground

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strings"

	"mainstay/blueprint"
)

// CloudClient uses the control plane from outside of its nodes, over a new connection
// for each request.
type CloudClient struct {
	cloud *cloud
	http  http.Client
}

// Cloud is a client of the scenario's control plane; nil if the playground has none.
func (r *Room) Cloud() *CloudClient {
	if r.cloud == nil {
		return nil
	}
	dial := func(ctx context.Context, network, addr string) (c net.Conn, err error) {
		err = r.hub.client.do(func() error {
			c, err = (&net.Dialer{}).DialContext(ctx, network, addr)
			return err
		})
		return c, err
	}
	return &CloudClient{r.cloud, http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true,
		TLSClientConfig: &tls.Config{RootCAs: r.cloud.authority}}}}
}

// URL returns where users reach a service.
func (c *CloudClient) URL(port uint16) string {
	if c.cloud.TLS != "" {
		return "https://" + netip.AddrPortFrom(c.cloud.Public, port).String()
	}
	return "http://" + netip.AddrPortFrom(c.cloud.VIP, port).String()
}

// Get requests a page of any service, and fails unless the status is 2xx.
func (c *CloudClient) Get(ctx context.Context, port uint16, path, token string) error {
	_, err := c.call(ctx, http.MethodGet, port, path, token, nil, nil)
	return err
}

// Chunked is a request body that is sent without its length, as OpenStack's clients send images.
type Chunked []byte

// Send sends a request to any service. The body and the response are JSON, unless their types are
// []byte and *[]byte. Both may be nil.
func (c *CloudClient) Send(ctx context.Context, method string, port uint16, path, token string, body, out any) error {
	_, err := c.call(ctx, method, port, path, token, body, out)
	return err
}

func findPort(agent string) uint16 { return uint16(blueprint.FindDaemon(agent).Port) }

// Dial connects to a port of the address that URL returns.
func (c *CloudClient) Dial(ctx context.Context, port uint16) (net.Conn, error) {
	_, address, _ := strings.Cut(c.URL(port), "://")
	return c.http.Transport.(*http.Transport).DialContext(ctx, "tcp", address)
}

// Password returns the password of the user admin.
func (c *CloudClient) Password() string { return c.cloud.Admin }

// object is one of JSON.
type object = map[string]any

// call sends a request to a service and reads the answer into out, if that is not nil.
// A body that is a []byte is sent as it is.
func (c *CloudClient) call(ctx context.Context, method string, port uint16, path, token string, body, out any) (http.Header, error) {
	var sent []byte
	kind := "application/json"
	switch b := body.(type) {
	case nil:
	case Chunked:
		sent, kind = b, "application/octet-stream"
	case []byte:
		sent, kind = b, "application/octet-stream"
	default:
		var err error
		if sent, err = json.Marshal(b); err != nil {
			return nil, err
		}
	}
	q, err := http.NewRequestWithContext(ctx, method, c.URL(port)+path, bytes.NewReader(sent))
	if err != nil {
		return nil, err
	}
	if _, ok := body.(Chunked); ok {
		q.ContentLength = -1
	}
	q.Header.Set("Content-Type", kind)
	q.Header.Set("X-Auth-Token", token)
	a, err := c.http.Do(q)
	if err != nil {
		return nil, err
	}
	defer a.Body.Close()
	text, err := io.ReadAll(a.Body)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", method, path, err)
	}
	if a.StatusCode/100 != 2 {
		line, _, _ := strings.Cut(string(text), "\n")
		return nil, fmt.Errorf("%s %s: %s: %.200s", method, path, a.Status, line)
	}
	if raw, ok := out.(*[]byte); ok {
		*raw = text
	} else if out != nil {
		err = json.Unmarshal(text, out)
	}
	return a.Header, err
}

// Token logs in as admin.
func (c *CloudClient) Token(ctx context.Context) (string, error) {
	domain := object{"id": "default"}
	h, err := c.call(ctx, http.MethodPost, findPort("keystone"), "/v3/auth/tokens", "", object{"auth": object{
		"identity": object{"methods": []string{"password"}, "password": object{
			"user": object{"name": "admin", "domain": domain, "password": c.cloud.Admin}}},
		"scope": object{"project": object{"name": "admin", "domain": domain}},
	}}, nil)
	if err != nil {
		return "", err
	}
	token := h.Get("X-Subject-Token")
	if token == "" {
		return "", errors.New("the response contains no token")
	}
	return token, nil
}

// List asks for one image, as a client does that only wants an answer.
func (c *CloudClient) List(ctx context.Context, token string) error {
	_, err := c.call(ctx, http.MethodGet, findPort("glance-api"), "/v2/images?limit=1", token, nil, nil)
	return err
}

// Upload makes an image and returns its id when the service has all of it.
func (c *CloudClient) Upload(ctx context.Context, token, name string, data []byte) (string, error) {
	var image struct{ ID string }
	_, err := c.call(ctx, http.MethodPost, findPort("glance-api"), "/v2/images", token, object{"name": name, "disk_format": "raw", "container_format": "bare"}, &image)
	if err == nil {
		_, err = c.call(ctx, http.MethodPut, findPort("glance-api"), "/v2/images/"+image.ID+"/file", token, data, nil)
	}
	return image.ID, err
}

// Download returns what an image holds.
func (c *CloudClient) Download(ctx context.Context, token, id string) ([]byte, error) {
	var data []byte
	_, err := c.call(ctx, http.MethodGet, findPort("glance-api"), "/v2/images/"+id+"/file", token, nil, &data)
	return data, err
}
