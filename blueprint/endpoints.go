package blueprint

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"strings"
)

// catalogScript defines the functions that the catalog steps call.
//
//go:embed endpoints.py
var catalogScript string

// formatCall returns a Python statement. A JSON string is also a Python string.
func formatCall(function string, args ...string) string {
	list, err := json.Marshal(args)
	if err != nil {
		panic(err) // strings can always be encoded
	}
	return fmt.Sprintf("%s(*%s)\n", function, list)
}

// catalogue returns the step that creates or updates the services' users and endpoints.
func (s *site) catalogue() Step {
	var b strings.Builder
	for _, p := range s.chosen() {
		if p.kind == "" {
			continue
		}
		if p.name != "keystone" {
			b.WriteString(formatCall("add_user", s.ActingUser(p.name), s.secrets.Of(p.name)))
		}
		port := p.ports()[0].number
		b.WriteString(formatCall("add_service", p.name, p.kind, s.inner(port)+p.path, s.outer(port)+p.path))
	}
	if s.Has("ceilometer") { // it has no API
		b.WriteString(formatCall("add_user", s.ActingUser("ceilometer"), s.secrets.Of("ceilometer")))
	}
	if s.Has("heat") {
		b.WriteString(formatCall("add_heat_domain", s.secrets.Of("heat_domain_admin")))
	}
	return s.catalogStep("create the service users and the service catalog", b.String())
}

// UpdateCatalog returns the step that brings the catalog of a running cloud up to date.
func (c *Cloud) UpdateCatalog(secrets Secrets) Step {
	step := (&site{Cloud: c, secrets: secrets}).catalogue()
	step.Title = "update the service catalog"
	return step
}

// RemoveEndpoints returns the step that removes the retained services from the catalog.
func (c *Cloud) RemoveEndpoints(secrets Secrets) Step {
	var b strings.Builder
	for _, name := range c.Retained {
		if kind := findService(name).kind; kind != "" {
			b.WriteString(formatCall("remove_service", kind))
		}
	}
	return (&site{Cloud: c, secrets: secrets}).catalogStep("remove the endpoints of "+strings.Join(c.Retained, ", "), b.String())
}

// catalogStep runs calls through Keystone's own client, which every service depends on.
func (s *site) catalogStep(title, calls string) Step {
	return Step{Title: title, Tries: 3, Reports: true, Command: []string{"/usr/bin/python3", "-"}, Input: catalogScript + "\n\n" + calls,
		Env: []string{"OS_AUTH_URL=" + s.inner(keystonePort) + "/v3", "OS_REGION_NAME=" + s.Region, "OS_PASSWORD=" + s.secrets.Of("admin"),
			"no_proxy=*", "ANSWER_TIME=90"}} // seconds; longer than a request can wait in the load balancer's queue
}
