package finisher

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"mainstay/cib"
	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/adapter/device"
	"mainstay/internal/adapter/handover"
	"mainstay/internal/adapter/settings"
	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
	"mainstay/ops"
)

// filePlan collects the files that a node has yet to get in Mainstay's own directory.
type filePlan struct {
	host        *handover.Host
	adoptions   []handover.Adoption
	movesConfig bool

	changes, warnings []string
}

// add accepts nil, which stands for a file that needs no change.
func (p *filePlan) add(verb string, a *handover.Adoption) {
	if a != nil {
		p.adoptions = append(p.adoptions, *a)
		p.changes = append(p.changes, fmt.Sprintf("%s %s to %s", verb, strings.Join(a.From, " and "), a.Own))
	}
}

// addCluster adds the configuration file after the credentials, because the daemon looks for
// them beside that file as soon as it has moved.
func (p *filePlan) addCluster(inUse ops.ConfigFile, c *conf.Config, root *cib.Elem) error {
	file := settings.Cluster()
	former := file.Former[0]
	if engine.OnCorosync(c) || inUse.Path != former && inUse.Path != file.Own {
		return nil // it is Corosync's, or no package owns it
	}
	if p.movesConfig = inUse.Path == former; p.movesConfig && !p.host.LinksTo(former, file.Own) {
		if err := errors.Join(p.addKeys(filepath.Dir(former), c), p.addCertificate(filepath.Dir(former), c)); err != nil {
			return err
		}
		if p.host.HasOriginalTool("crm") {
			p.warnings = append(p.warnings, "crmsh replaces the link "+former+" when it saves, so its edits "+
				`are ignored; use "mainstay crm corosync", or edit `+file.Own)
		}
		if root.Path("configuration", "resources").Child("bundle") != nil {
			p.warnings = append(p.warnings, "bundles keep the key in "+filepath.Dir(former)+"; before you change the key or delete that directory, "+
				"run \"mainstay replace-daemon\" and then restart the bundles")
		}
	}
	if p.movesConfig && !hostfs.Exists(p.host.Root+former) { // Corosync has been purged already
		p.adoptions = append(p.adoptions, handover.Adoption{Own: file.Own, From: file.Former, Text: []byte(inUse.Text), Mode: configMode(c)})
		p.changes = append(p.changes, "save the configuration in use to "+file.Own)
		return nil
	}
	move, err := p.host.PlanMove(file, p.movesConfig)
	p.add("move", move)
	return err
}

func configMode(c *conf.Config) fs.FileMode {
	if c.Totem.Key != "" {
		return 0o600
	}
	return 0o644
}

// addKeys adds copies, because running containers have the former directory mounted.
func (p *filePlan) addKeys(dir string, c *conf.Config) error {
	names := []string{"console.pem"}
	switch key := cmp.Or(c.Totem.KeyFile, "authkey"); {
	case filepath.IsAbs(key):
		p.warnings = append(p.warnings, "the configuration names the key file "+key+", which stays in use; do not delete it")
	case c.Totem.KeyFile != "" || c.Totem.Key == "":
		if err := p.checkKey(filepath.Join(dir, key), filepath.Join(settings.Dir, key), c); err != nil {
			return err
		}
		names = append(names, key+".old", key)
	}
	for _, name := range names {
		from, own := filepath.Join(dir, name), filepath.Join(settings.Dir, name)
		if from == own {
			continue
		}
		a, err := p.host.PlanCopy(from, own)
		if err != nil {
			return err
		}
		p.add("copy", a)
	}
	return nil
}

// checkKey refuses a move after which the node would not use the key that it has now.
func (p *filePlan) checkKey(from, own string, c *conf.Config) error {
	switch {
	case !c.Totem.Encrypted || hostfs.Exists(p.host.Root+from):
		return nil
	case !c.Totem.KeyOptional:
		return failure.Newf(failure.Failed, "the authentication key %s does not exist", from).WithRemedy("copy it from another node")
	case hostfs.Exists(p.host.Root + own):
		return failure.Newf(failure.Failed, "%s does not exist, so the node would begin to use the key %s", from, own).
			WithRemedy("delete that key, or copy it to %s if the cluster uses it", from)
	}
	return nil
}

// addCertificate converts the quorum device's certificate, because only pk12util can read the
// database in which Corosync's tools keep it.
func (p *filePlan) addCertificate(dir string, c *conf.Config) error {
	if d := c.Quorum.Device; d == nil || d.Net.TLS == "off" || d.Net.Fingerprint != "" {
		return nil
	}
	id, err := device.LoadIdentity(p.host.Root+dir+"/qdevice", p.host.Root+device.CertutilDir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // the node connects without TLS
	}
	if err != nil {
		return err
	}
	texts, err := id.Export()
	if err != nil {
		return fmt.Errorf("cannot export the certificate of the quorum device: %w", err)
	}
	own := settings.Dir + "/qdevice/"
	for _, name := range []string{device.CAFile, device.KeyFile, device.CertFile} { // without the last, the others are ignored
		p.adoptions = append(p.adoptions, handover.Adoption{Own: own + name, Text: texts[name], Mode: 0o600})
	}
	p.changes = append(p.changes, "export the certificate of the quorum device to "+own)
	return nil
}

// addVariables adds the settings of sbd and Pacemaker, which a daemon reads only when it starts.
func (p *filePlan) addVariables() error {
	for _, file := range []settings.File{settings.SBD(), settings.Environment()} {
		move, err := p.host.PlanMove(file, false)
		if err != nil {
			return err
		}
		p.add("move", move)
	}
	return nil
}
