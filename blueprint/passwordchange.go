package blueprint

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// PasswordChange is a change of passwords in a running cloud. Whenever it is interrupted, the
// servers accept both what the services use and what their files say, except for Heat's users.
//
// In the first round of restarts, MariaDB accepts the old and the new password. RabbitMQ and Keystone
// cannot, so the services move to temporary users. In the final round, they return to the permanent
// users, which have the new passwords by then.
type PasswordChange struct {
	Old   map[string]string `json:"old,omitempty"`   // the replaced values by name, as their files show them
	Own   map[string]string `json:"own,omitempty"`   // the passwords file that is being put into effect
	Final bool              `json:"final,omitempty"` // the first round is complete
}

// Check rejects a password with which Keystone would run, but could never migrate its database
// again: keystone-manage fails on a percent sign in the URL.
func (p PasswordChange) Check() error {
	const name = "keystone.database"
	if p.Old[name] != "" && strings.Trim(p.Own[name], wordLetters) != "" {
		return errors.New("the password " + name + ` may contain only letters, digits, "-" and "_"`)
	}
	return nil
}

// temporarySuffix ends the name of a user that stands in for another.
const temporarySuffix = "-mainstay-temporary"

// FindReplacedPasswords returns the values that a change of a generated file would replace, by name.
// needsStop reports a change that is possible only while the broker is stopped.
func (c *Cloud) FindReplacedPasswords(path, have, want string) (old map[string]string, needsStop bool) {
	old = map[string]string{}
	for _, cr := range c.listCredentials() {
		if cr.path != path {
			continue
		}
		switch value := cr.findReplaced(have, want); {
		case value == "":
		case cr.store == inRunningBroker:
			needsStop = true
		default:
			old[cr.Name] = value
		}
	}
	return old, needsStop
}

// listChanging returns the credentials in the given stores that c.PasswordChange replaces.
func (c *Cloud) listChanging(stores ...credentialStore) []Credential {
	if len(c.PasswordChange.Old) == 0 {
		return nil
	}
	return slices.DeleteFunc(c.listCredentials(), func(cr Credential) bool {
		return c.PasswordChange.Old[cr.Name] == "" || !slices.Contains(stores, cr.store)
	})
}

// HasTemporaryUsers reports whether the password change needs its final round of restarts.
func (c *Cloud) HasTemporaryUsers() bool { return len(c.listChanging(inBroker, inKeystone)) > 0 }

// ActingUser returns the name under which the services now log in as a user of Keystone or the broker.
func (c *Cloud) ActingUser(user string) string {
	isUser := func(cr Credential) bool { return cr.user == user }
	if !c.PasswordChange.Final && slices.ContainsFunc(c.listChanging(inBroker, inKeystone), isUser) {
		return user + temporarySuffix
	}
	return user
}

// brokerHash is the password that a starting broker gives the permanent user.
func (s *site) brokerHash() string {
	if s.ActingUser(brokerUser) != brokerUser {
		return s.PasswordChange.Old["rabbitmq"]
	}
	return s.secrets.rabbitHash("rabbitmq")
}

// SparesRestart reports whether the steps of the password change put a file's new text into effect.
func (c *Cloud) SparesRestart(path, have, want string) bool {
	return slices.ContainsFunc(c.listChanging(inBroker), func(cr Credential) bool {
		if cr.path != path {
			return false
		}
		old, _ := cr.read(have)
		hash, _ := cr.read(want)
		return strings.Replace(have, old, hash, 1) == want
	})
}

// PasswordServers returns the resources that must run on the node which performs the steps of a
// password change. The database comes first.
func (c *Cloud) PasswordServers() []string {
	return c.resources([]string{c.topology().databaseAgent(), "rabbitmq"})
}

// AcceptPasswords returns the steps that precede the current round. They can be repeated.
func (c *Cloud) AcceptPasswords(secrets Secrets) []Step {
	s := &site{Cloud: c, secrets: secrets}
	var out []Step
	if c.Has("nova") && !c.PasswordChange.Final {
		out = append(out, c.UpdateCells())
	}
	out = slices.Concat(out, s.setDatabasePasswords(), c.SetBrokerPassword(secrets))
	if len(c.listChanging(inKeystoneAdmin)) > 0 && !c.PasswordChange.Final {
		out = append(out, s.bootstrapAdmin("set the password of the admin user"))
	}
	calls := ""
	for _, cr := range c.listChanging(inKeystone) {
		if calls += formatCall("add_user", c.ActingUser(cr.user), secrets.Of(cr.Name)); !c.PasswordChange.Final {
			calls += formatCall("copy_roles", cr.user, c.ActingUser(cr.user))
		}
	}
	if calls != "" {
		out = append(out, s.catalogStep("set the new passwords in Keystone", calls))
	}
	return out
}

func (s *site) setDatabasePasswords() []Step {
	method := func(password string) string {
		return fmt.Sprintf("mysql_native_password USING PASSWORD('%s')", quoted(password))
	}
	step := Step{Title: "revoke the old database passwords", Tries: 3,
		Command: []string{"mariadb", "--loose-skip-print-query-on-error"}}
	for _, cr := range s.listChanging(inDatabase) {
		methods := method(s.secrets.Of(cr.Name))
		if !s.PasswordChange.Final {
			step.Title, methods = "add the new database passwords", methods+" OR "+method(s.PasswordChange.Old[cr.Name])
		}
		step.Input += fmt.Sprintf("ALTER USER IF EXISTS '%s'@'%%' IDENTIFIED VIA %s;\n", cr.user, methods)
	}
	if step.Input == "" {
		return nil
	}
	return []Step{step}
}

// defineBrokerUser returns RabbitMQ's definitions of a user for the services.
func defineBrokerUser(name, hash string) object {
	return object{
		"users": []object{{"name": name, "password_hash": hash, "hashing_algorithm": "rabbit_password_hashing_sha256",
			"tags": ""}},
		"permissions": []object{{"user": name, "vhost": "/", "configure": ".*", "write": ".*", "read": ".*"}},
	}
}

// importDefinitions uses a private file, because rabbitmqctl 4.0 hangs if it is to read them from its input.
const importDefinitions = `file=$(mktemp --suffix=.json)
trap 'rm -f "$file"' EXIT
cat >"$file"
chown rabbitmq "$file"
rabbitmqctl import_definitions "$file"`

// SetBrokerPassword returns the broker's part of AcceptPasswords. It is due again once the files are
// written, because a broker that started in between has restored the password from its old file.
func (c *Cloud) SetBrokerPassword(secrets Secrets) (out []Step) {
	for _, cr := range c.listChanging(inBroker) {
		user := c.ActingUser(cr.user)
		text, err := json.Marshal(defineBrokerUser(user, secrets.rabbitHash(cr.Name)))
		if err != nil {
			panic(err) // maps of strings can always be encoded
		}
		out = append(out, Step{Title: "set the password of the broker's user " + user, Tries: 3,
			Command: []string{"sh", "-ec", importDefinitions}, Input: string(text) + "\n"})
	}
	return out
}

const deleteBrokerUser = `users=$(rabbitmqctl list_users --timeout 120)
case $users in *"$1"*) rabbitmqctl delete_user "$1"; esac`

// RemoveTemporaryUsers returns the steps that follow the final round. They can be repeated.
func (c *Cloud) RemoveTemporaryUsers(secrets Secrets) (out []Step) {
	for _, cr := range c.listChanging(inBroker) {
		out = append(out, Step{Title: "delete the broker's temporary user", Tries: 3,
			Command: []string{"sh", "-ec", deleteBrokerUser, "sh", cr.user + temporarySuffix}})
	}
	calls := ""
	for _, cr := range c.listChanging(inKeystone) {
		calls += formatCall("remove_user", cr.user+temporarySuffix)
	}
	if calls != "" {
		out = append(out, (&site{Cloud: c, secrets: secrets}).catalogStep("delete Keystone's temporary users", calls))
	}
	return out
}
