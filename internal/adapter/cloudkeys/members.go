package cloudkeys

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/host/hostfs"
)

// unloadedSuffix names a marker beside a certificate that its server may not have loaded yet.
const unloadedSuffix = ".unloaded"

// flushTimeout keeps a hanging database from using up a monitor's time.
const flushTimeout = 10 * time.Second

// MemberCertificates returns what the files of internal TLS should contain, given the addresses of
// each certificate. It keeps one that is merely due, because Sync renews that without a restart.
func (n Node) MemberCertificates(seed []byte, s Settings, files map[string][]string) (map[string]string, error) {
	ca, err := deriveAuthority(seed)
	if err != nil || len(files) == 0 {
		return nil, err
	}
	out := map[string]string{blueprint.InternalAuthority: ca.CertificatePEM}
	for file, addresses := range files {
		have, err := os.ReadFile(n.path(file))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		if out[file] = string(have); !slices.Equal(ca.listCertifiedAddresses(out[file]), addresses) {
			if out[file], err = ca.issue(describeMember(addresses), s.Generation, n.Now); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}

// HasMemberCertificates reports whether this node's files are those of a cloud with internal TLS.
func (n Node) HasMemberCertificates() bool { return hostfs.Exists(n.path(blueprint.InternalAuthority)) }

// renewMembers needs neither another node nor a running server, so it also works after the
// certificates have expired. RabbitMQ and OVN notice a new file by themselves.
func (n Node) renewMembers(ctx context.Context) error {
	if !n.HasMemberCertificates() {
		return nil
	}
	return errors.Join(n.renewMember(ctx, blueprint.BrokerCertificate, nil),
		n.renewMember(ctx, blueprint.DatabaseCertificate, reloadDatabase),
		n.renewMember(ctx, blueprint.OVNCertificate, ReloadHAProxy))
}

// renewMember replaces a certificate if it is due. Later calls repeat reload until it has succeeded.
func (n Node) renewMember(ctx context.Context, file string, reload func(context.Context) error) error {
	path := n.path(file)
	marker := path + unloadedSuffix
	text, err := n.reissueIfDue(path)
	if text != "" {
		if err = hostfs.WriteFile(marker, nil, 0o600); err == nil {
			err = hostfs.Save(path, []byte(text), 0o600)
		}
	}
	if err == nil && hostfs.Exists(marker) {
		if reload != nil && n.Root == "" {
			err = reload(ctx)
		}
		if err == nil {
			err = os.RemoveAll(marker) // the agent and a command may both get here
		}
	}
	if err != nil && !errors.Is(err, errNotListening) {
		return fmt.Errorf("renew %s: %w", file, err)
	}
	return nil
}

// reissueIfDue returns "" if the certificate is current, or if the cloud does not have it.
func (n Node) reissueIfDue(path string) (string, error) {
	have, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	settings, settingsErr := n.Settings()
	seed, seedErr := n.requireSeed()
	if err := errors.Join(err, settingsErr, seedErr); err != nil {
		return "", err
	}
	ca, err := deriveAuthority(seed)
	if err != nil || ca.isCurrent(string(have), nil, settings.Generation, n.Now) {
		return "", err
	}
	addresses := ca.listCertifiedAddresses(string(have))
	if len(addresses) == 0 {
		return "", errors.New("it is not a certificate of the cloud's CA; run \"mainstay openstack apply --all\"")
	}
	return ca.issue(describeMember(addresses), settings.Generation, n.Now)
}

// errNotListening means that MariaDB is stopped, or is starting and may have read the old file.
var errNotListening = errors.New("the database accepts no connections")

// reloadDatabase has MariaDB and Galera use the new certificate for new connections.
func reloadDatabase(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, flushTimeout)
	defer cancel()
	// The client would reject an expired certificate even on the socket, and Galera would
	// replicate the statement.
	cmd := exec.CommandContext(ctx, "mariadb", "--protocol=socket", "--skip-ssl",
		"--execute=SET SESSION wsrep_on = OFF; FLUSH LOCAL SSL")
	cmd.WaitDelay = time.Second
	switch out, err := cmd.CombinedOutput(); {
	case err == nil:
		return nil
	case bytes.Contains(out, []byte("ERROR 2002 ")):
		return errNotListening
	default:
		return fmt.Errorf("reload MariaDB's certificate: %w: %s", err, bytes.TrimSpace(out))
	}
}
