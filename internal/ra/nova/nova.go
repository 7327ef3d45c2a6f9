// Package nova is a client for the parts of Nova's API that instance high availability needs:
// it marks compute hosts as down and evacuates their instances, and drains hosts for maintenance.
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

	"github.com/gophercloud/gophercloud/v2"
	"github.com/gophercloud/gophercloud/v2/openstack"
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
		return nil, rejection{fmt.Errorf("Keystone at %s rejected user %s for project %s: check the user name, password and project", a.URL, a.User, a.Project)}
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
	err = fmt.Errorf("%s returned %d: %s", code.URL, code.Actual, faultMessage(code))
	if code.Actual == http.StatusForbidden {
		return rejection{fmt.Errorf("%w; the user needs the admin role", err)}
	}
	return err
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

// at returns a client for Nova that requests another microversion.
func (c *Cloud) at(version string) *gophercloud.ServiceClient {
	client := *c.compute
	client.Microversion = version
	return &client
}

// rejection is an error that only a change of the account fixes.
type rejection struct{ error }

// IsRejected reports whether the cloud responded and refused the account.
func IsRejected(err error) bool { return errors.As(err, new(rejection)) }
