// Package nova speaks to an OpenStack cloud about its compute hosts: it tells Nova that one
// is off, and has the instances of that host started on others.
package nova

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/gophercloud/gophercloud/v2"
	"github.com/gophercloud/gophercloud/v2/openstack"
	"github.com/gophercloud/gophercloud/v2/openstack/compute/v2/services"
)

// microversion is what Nova has spoken since 2018: hosts are forced down by their
// service's id, and the properties of a flavor come with the instance.
const microversion = "2.61"

// Account is who asks, and where.
type Account struct {
	URL                       string // of Keystone; its version does not matter
	User, Password, Project   string
	UserDomain, ProjectDomain string
	Region                    string
	Endpoint                  string // internalURL, publicURL or adminURL
	Insecure                  bool   // whoever answers is believed to be the cloud
}

// Cloud is a cloud that let this program in.
type Cloud struct {
	client  *gophercloud.ProviderClient
	compute *gophercloud.ServiceClient
	where   gophercloud.EndpointOpts
}

// Open logs in.
func Open(ctx context.Context, a Account) (*Cloud, error) {
	client, err := openstack.NewClient(a.URL)
	if err != nil {
		return nil, fmt.Errorf("invalid Keystone URL: %w", err)
	}
	if a.Insecure {
		transport := http.DefaultTransport.(*http.Transport).Clone()
		transport.TLSClientConfig = &tls.Config{InsecureSkipVerify: true}
		client.HTTPClient.Transport = transport
	}
	err = openstack.AuthenticateV3(ctx, client, &gophercloud.AuthOptions{
		Username: a.User, Password: a.Password, DomainName: a.UserDomain,
		Scope: &gophercloud.AuthScope{ProjectName: a.Project, DomainName: a.ProjectDomain},
	}, gophercloud.EndpointOpts{})
	if gophercloud.ResponseCodeIs(err, http.StatusUnauthorized) {
		return nil, fmt.Errorf("Keystone at %s rejected user %s for project %s: check the user name, password and project", a.URL, a.User, a.Project)
	}
	if err != nil {
		return nil, fmt.Errorf("log in: %w", plain(err))
	}
	c := &Cloud{client: client, where: gophercloud.EndpointOpts{
		Region: a.Region, Availability: gophercloud.Availability(strings.TrimSuffix(a.Endpoint, "URL"))}}
	if c.compute, err = openstack.NewComputeV2(client, c.where); err != nil {
		return nil, fmt.Errorf("find Nova in the service catalog: %w", plain(err))
	}
	c.compute.Microversion = microversion
	return c, nil
}

// plain makes an error of the library short: what was asked, and what the cloud said.
func plain(err error) error {
	var code gophercloud.ErrUnexpectedResponseCode
	if !errors.As(err, &code) {
		var where *url.Error
		if errors.As(err, &where) {
			return fmt.Errorf("%s is not responding: %w", where.URL, where.Err)
		}
		return err
	}
	return fmt.Errorf("%s returned %d: %s", code.URL, code.Actual, faultMessage(code))
}

// faultMessage returns the message of an OpenStack error response, or else the status text.
func faultMessage(code gophercloud.ErrUnexpectedResponseCode) string {
	said := http.StatusText(code.Actual)
	var body map[string]struct{ Message string }
	if json.Unmarshal(code.Body, &body) == nil {
		for _, fault := range body { // there is one
			said = fault.Message
		}
	}
	return said
}

// Host is a machine's nova-compute, as Nova knows it.
type Host struct {
	Name string
	Off  bool      // an administrator, or this program, said so
	Up   bool      // it has reported lately, and nobody said that it is off
	Seen time.Time // when its record changed last, as by a report

	id string
}

// Hosts lists all compute hosts.
func (c *Cloud) Hosts(ctx context.Context) ([]Host, error) {
	pages, err := services.List(c.compute, services.ListOpts{Binary: "nova-compute"}).AllPages(ctx)
	if err != nil {
		return nil, fmt.Errorf("list compute hosts: %w", plain(err))
	}
	list, err := services.ExtractServices(pages)
	if err != nil {
		return nil, fmt.Errorf("parse the compute host list: %w", err)
	}
	var out []Host
	for _, s := range list {
		out = append(out, Host{Name: s.Host, Off: s.ForcedDown, Up: s.State == "up", Seen: s.UpdatedAt, id: s.ID})
	}
	return out, nil
}

// Find looks for the host that a cluster calls node: by that name, or with a domain behind it.
func Find(hosts []Host, node, domain string) (Host, bool) {
	for _, h := range hosts {
		short, rest, _ := strings.Cut(h.Name, ".")
		if strings.EqualFold(h.Name, node) || strings.EqualFold(short, node) && (domain == "" || strings.EqualFold(rest, domain)) {
			return h, true
		}
	}
	return Host{}, false
}

// off is the library's services.UpdateOpts, which cannot say "false".
type off bool

func (o off) ToServiceUpdateMap() (map[string]any, error) {
	return map[string]any{"forced_down": bool(o)}, nil
}

// SetOff tells Nova whether a host is off. No instance is started on one that is.
func (c *Cloud) SetOff(ctx context.Context, h Host, is bool) error {
	if err := services.Update(ctx, c.compute, h.id, off(is)).Err; err != nil {
		return fmt.Errorf("set forced_down for %s in Nova: %w", h.Name, plain(err))
	}
	return nil
}
