package blueprint

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mainstay/conf"
)

// CephAccess is what clients need of the operator's ceph.conf and keyrings.
type CephAccess struct {
	// Options has the sections "global", "client" and "client.USER", with the values as written.
	Options map[string]map[string]string `json:"options,omitempty"`
	// Keys maps users, without "client.", to their secret keys.
	Keys map[string]string `json:"keys,omitempty"`
}

// Read adds a configuration file or a keyring, whose values replace earlier ones. Its errors never
// quote the file.
func (a *CephAccess) Read(text string) error { return a.read(text, a.addKey) }

// FindCephKeyConflicts returns the users that have different keys in files that Read accepts.
func FindCephKeyConflicts(texts []string) []string {
	var users []string
	keys := map[string]string{}
	for _, text := range texts {
		_ = new(CephAccess).read(text, func(user, key string) error { // Read reports the errors
			if keys[user] = cmp.Or(keys[user], key); keys[user] != key && !slices.Contains(users, user) {
				users = append(users, user)
			}
			return nil
		})
	}
	return users
}

func (a *CephAccess) read(text string, addKey func(user, key string) error) error {
	text = strings.NewReplacer(byteOrderMark, "", "\\\r\n", "", "\\\n", "").Replace(text)
	section, useful := "global", false
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' || line[0] == ';' {
			continue
		}
		if name, ok := headerOf(line); ok {
			section = name
			continue
		}
		name, value, paired := strings.Cut(line, "=")
		name, value = strings.Join(strings.Fields(plainKey(name)), "_"), strings.TrimSpace(value)
		isBareKey := name != strings.ToLower(name) && strings.Trim(value, "=") == "" // Base64 with padding
		if !paired || name == "" || isBareKey {
			return fmt.Errorf("line %d is neither a section nor an option", i+1)
		}
		user, isUser := strings.CutPrefix(section, "client.")
		switch {
		case name == "key" && isUser:
			if err := addKey(user, bareCephValue(value)); err != nil {
				return fmt.Errorf("line %d: %w", i+1, err)
			}
			useful = true
		case name == "key", name == "keyring", name == "keyfile", name == "auid", strings.HasPrefix(name, "caps_"), !isHost(name):
		case strings.HasPrefix(name, "rgw_"): // the object gateway's options include passwords and tokens
		case section == "global", section == "client", isUser:
			a.addOption(section, name, value)
			useful = true
		}
	}
	if !useful {
		return errors.New("found neither options for clients nor the key of a client")
	}
	return nil
}

func (a *CephAccess) addKey(user, key string) error {
	const header = 12 // type, time of creation and length
	if raw, err := base64.StdEncoding.DecodeString(key); err != nil || len(raw) <= header || int(raw[10])|int(raw[11])<<8 != len(raw)-header {
		return errors.New("the key is incomplete or not a Ceph key")
	}
	if user == "" || !isHost(user) {
		return errors.New("the name of the key's user may contain only letters, digits, ., - and _")
	}
	if a.Keys == nil {
		a.Keys = map[string]string{}
	}
	a.Keys[user] = key
	return nil
}

func (a *CephAccess) addOption(section, name, value string) {
	if a.Options == nil {
		a.Options = map[string]map[string]string{}
	}
	if a.Options[section] == nil {
		a.Options[section] = map[string]string{}
	}
	a.Options[section][name] = value
}

// bareCephValue removes a comment and quotes from a simple value.
func bareCephValue(value string) string {
	if i := strings.IndexAny(value, "#;"); i >= 0 {
		value = value[:i]
	}
	return unquote(value)
}

// formatConfig returns a ceph.conf with the options that apply to a user.
func (a CephAccess) formatConfig(user string) string {
	options := map[string]string{}
	for _, section := range []string{"global", "client", "client." + user} {
		maps.Copy(options, a.Options[section])
	}
	text := "[global]\n"
	for _, name := range slices.Sorted(maps.Keys(options)) {
		text += name + " = " + options[name] + "\n"
	}
	return text
}

// fsid returns the ID of the cluster, or "" if the options have no valid one.
func (a CephAccess) fsid() string {
	id := strings.ToLower(bareCephValue(a.Options["global"]["fsid"]))
	if len(id) != 36 || strings.Trim(id, "0123456789abcdef-") != "" {
		return ""
	}
	return id
}

// chooseUser returns the first of the usual users that has a key, or else the only user. The
// administrator's key is never distributed unless the description asks for it.
func (a CephAccess) chooseUser(usual []string) string {
	if i := slices.IndexFunc(usual, func(user string) bool { return a.Keys[user] != "" }); i >= 0 {
		return usual[i]
	}
	if others := subtract(slices.Sorted(maps.Keys(a.Keys)), []string{"admin"}); len(others) == 1 {
		return others[0]
	}
	return ""
}

// PoolAccess has all that a client needs to use a pool.
type PoolAccess struct {
	Pool
	Config string `json:"config"` // the text of a ceph.conf
	Key    string `json:"key"`
}

func (a CephAccess) grant(p Pool) PoolAccess {
	return PoolAccess{Pool: p, Config: a.formatConfig(p.User), Key: a.Keys[p.User]}
}

// poolUse is a pool with the service that keeps its data there.
type poolUse struct {
	pool         *Pool
	key, service string   // key is that of the description
	users        []string // that Ceph's manual creates for the service
}

func (c *Cloud) listPoolUses() []poolUse {
	return slices.DeleteFunc([]poolUse{
		{&c.Storage.Images, "images", "glance", []string{"glance"}},
		{&c.Storage.Volumes, "volumes", "cinder", []string{"cinder"}},
		{&c.Storage.Disks, "instance_disks", "nova", []string{"nova", "cinder"}},
	}, func(use poolUse) bool { return !use.pool.isSet() })
}

// UseCeph assigns the cluster and a user to each pool of the description. It returns the part of
// access that these users need.
func (c *Cloud) UseCeph(access CephAccess) (CephAccess, []conf.Problem) {
	var needed CephAccess
	var problems []conf.Problem
	if access.fsid() == "" {
		problems = append(problems, c.problemAt(conf.Error, "ceph", "list a file with the output of \"ceph config generate-minimal-conf\"", "none of the files has a valid fsid in its section [global]"))
	}
	if global := access.Options["global"]; access.fsid() != "" && global["mon_host"]+global["mon_dns_srv_name"]+access.Options["client"]["mon_host"] == "" {
		problems = append(problems, c.problemAt(conf.Error, "ceph", "list a file with the output of \"ceph config generate-minimal-conf\"", "none of the files sets mon_host or mon_dns_srv_name"))
	}
	for _, use := range c.listPoolUses() {
		user := cmp.Or(use.pool.User, access.chooseUser(use.users), use.users[len(use.users)-1])
		if access.Keys[user] == "" {
			problems = append(problems, c.problemAt(conf.Error, use.key,
				fmt.Sprintf("add its keyring to the key \"ceph\", or name another user: %s: ceph %s client.NAME", use.key, use.pool.Name), "none of the files has a key for client.%s", user))
			continue
		}
		use.pool.User, use.pool.FSID = user, access.fsid()
		if needed.Keys == nil {
			needed.Keys = map[string]string{}
		}
		needed.Keys[user] = access.Keys[user]
		for _, section := range []string{"global", "client", "client." + user} {
			for name, value := range access.Options[section] { //order: copied into a map
				needed.addOption(section, name, value)
			}
		}
	}
	return needed, problems
}
