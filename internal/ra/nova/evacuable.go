package nova

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/gophercloud/gophercloud/v2"
	"github.com/gophercloud/gophercloud/v2/openstack"
	"github.com/gophercloud/gophercloud/v2/openstack/compute/v2/flavors"
	"github.com/gophercloud/gophercloud/v2/openstack/compute/v2/servers"
	"github.com/gophercloud/gophercloud/v2/openstack/identity/v3/tokens"
	"github.com/gophercloud/gophercloud/v2/openstack/image/v2/images"
)

// Evacuable is the tag of images, and the property of flavors, that marks their instances.
const Evacuable = "evacuable"

// Scope says which instances are evacuated. The zero value means ScopeAuto.
type Scope string

// The scopes.
const (
	ScopeAll    Scope = "all"
	ScopeMarked Scope = "marked"
	ScopeAuto   Scope = "auto" // ScopeMarked if the operator has marked a flavor or a public image, otherwise ScopeAll
)

// selection is a Scope applied to a cloud.
type selection struct {
	restriction string         // why only marked instances are evacuated; "" if all are
	tagged      []images.Image // of all projects
}

func (c *Cloud) loadSelection(ctx context.Context, scope Scope) (out selection, err error) {
	if scope == ScopeAll {
		return out, nil
	}
	if out.tagged, err = c.listTaggedImages(ctx); err != nil {
		return out, err
	}
	if scope == ScopeMarked {
		out.restriction = "evacuation_scope is marked"
		return out, nil
	}
	out.restriction, err = c.findOperatorMark(ctx, out.tagged)
	return out, err
}

func (c *Cloud) listTaggedImages(ctx context.Context) ([]images.Image, error) {
	glance, err := openstack.NewImageV2(c.client, c.where)
	if err != nil {
		return nil, fmt.Errorf("find Glance in the service catalog: %w", plain(err))
	}
	pages, err := images.List(glance, images.ListOpts{Tags: []string{Evacuable}}).AllPages(ctx)
	if err != nil {
		return nil, fmt.Errorf("list images with the tag %s: %w", Evacuable, plain(err))
	}
	tagged, err := images.ExtractImages(pages)
	if err != nil {
		return nil, fmt.Errorf("parse the image list: %w", err)
	}
	return tagged, nil
}

func isPublic(image images.Image) bool { return image.Visibility == images.ImageVisibilityPublic }

// findOperatorMark describes a mark of the operator, or returns "". The owner alone proves nothing,
// because Glance 25 lets a tenant give an image away. Only an administrator can publish one.
func (c *Cloud) findOperatorMark(ctx context.Context, tagged []images.Image) (string, error) {
	pages, err := flavors.ListDetail(c.compute, flavors.ListOpts{AccessType: flavors.AllAccess}).AllPages(ctx)
	if err != nil {
		return "", fmt.Errorf("list flavors: %w", plain(err))
	}
	kinds, err := flavors.ExtractFlavors(pages)
	if err != nil {
		return "", fmt.Errorf("parse the flavor list: %w", err)
	}
	for _, f := range kinds {
		if strings.EqualFold(f.ExtraSpecs[Evacuable], "true") {
			return "flavor " + f.Name + " is marked", nil
		}
	}
	public := slices.DeleteFunc(slices.Clone(tagged), func(i images.Image) bool { return !isPublic(i) })
	id, err := c.findOperatorImage(ctx, public)
	if id == "" {
		return "", err
	}
	return "image " + id + " is marked", nil
}

// findOperatorImage returns the ID of the first image in one of the operator's projects, or "".
func (c *Cloud) findOperatorImage(ctx context.Context, list []images.Image) (string, error) {
	if len(list) == 0 {
		return "", nil
	}
	owners, err := c.listOperatorProjects(ctx)
	if err != nil {
		return "", err
	}
	for _, image := range list {
		if slices.Contains(owners, image.Owner) {
			return image.ID, nil
		}
	}
	return "", nil
}

// listOperatorProjects returns the IDs of the account's project and of the one that Keystone's
// bootstrap creates. A policy that hides the latter must not let a tenant's tag block evacuations.
func (c *Cloud) listOperatorProjects(ctx context.Context) (ids []string, err error) {
	if login, ok := c.client.GetAuthResult().(tokens.CreateResult); ok {
		if own, err := login.ExtractProject(); err == nil && own != nil {
			ids = append(ids, own.ID)
		}
	}
	var body struct{ Projects []struct{ ID string } }
	keystone, err := openstack.NewIdentityV3(c.client, gophercloud.EndpointOpts{})
	if err == nil {
		_, err = keystone.Get(ctx, keystone.ServiceURL("projects")+"?name=admin&domain_id=default", &body, nil)
	}
	hidden := gophercloud.ResponseCodeIs(err, http.StatusForbidden) || gophercloud.ResponseCodeIs(err, http.StatusNotFound)
	if err != nil && !hidden {
		return nil, fmt.Errorf("find the project admin: %w", plain(err))
	}
	for _, p := range body.Projects {
		ids = append(ids, p.ID)
	}
	return ids, nil
}

// IgnoredImages has the IDs of tagged images despite which all instances are evacuated, if any.
type IgnoredImages struct {
	Public      string // of a tenant; an administrator has published it
	Unpublished string // in one of the operator's projects, where any tenant may have put it
}

// FindIgnoredImages finds images whose tag an administrator may expect to restrict evacuation.
func (c *Cloud) FindIgnoredImages(ctx context.Context, scope Scope) (out IgnoredImages, err error) {
	chosen, err := c.loadSelection(ctx, scope)
	if err != nil || chosen.restriction != "" {
		return out, err
	}
	if i := slices.IndexFunc(chosen.tagged, isPublic); i >= 0 {
		out.Public = chosen.tagged[i].ID
	}
	out.Unpublished, err = c.findOperatorImage(ctx, chosen.tagged)
	return out, err
}

// explainExclusion says why an instance is not to be evacuated, or returns "".
func (c selection) explainExclusion(s servers.Server) string {
	marked, _ := properties(s)[Evacuable].(string)
	image, _ := s.Image["id"].(string) // none if it started from a volume
	tagged := slices.ContainsFunc(c.tagged, func(i images.Image) bool { return i.ID == image })
	if c.restriction == "" || tagged || strings.EqualFold(marked, "true") {
		return ""
	}
	return "it is not marked as evacuable, which is required because " + c.restriction
}

// properties are those of an instance's flavor.
func properties(s servers.Server) map[string]any {
	specs, _ := s.Flavor["extra_specs"].(map[string]any)
	return specs
}
