package blueprint

import (
	"fmt"
	"maps"
	"regexp"
	"strings"
	"testing"
)

// rewriteFiles applies a cloud to the files of its first node, and returns the passwords that it replaced.
func rewriteFiles(c *Cloud, secrets Secrets, files map[string]string) map[string]string {
	old := map[string]string{}
	for _, f := range c.Files(c.Nodes[0], secrets, Machine{}) {
		want := f.Text(files[f.Path])
		found, _ := c.FindReplacedPasswords(f.Path, files[f.Path], want)
		maps.Copy(old, found)
		files[f.Path] = want
	}
	return old
}

func TestEachPasswordChangesInTwoRounds(t *testing.T) {
	const before, after = "old$%@:/{password}", "new-password"
	c := mustParse(t, Example+"hyperconverged: yes\nservices: "+strings.Join(ServiceNames(), " "))
	for _, cr := range c.listCredentials() {
		if cr.path == "" || cr.store == inRunningBroker {
			continue
		}
		c.PasswordChange = PasswordChange{}
		files, secrets := map[string]string{}, Secrets{Seed: []byte("x"), Own: map[string]string{cr.Name: before}}
		if old := rewriteFiles(c, secrets, files); len(old) > 0 {
			t.Fatalf("a new node replaces %v", old)
		}
		secrets.Own[cr.Name] = after
		wanted, definitions := maps.Clone(files), files[brokerDefinitions]
		old := rewriteFiles(c, secrets, wanted)
		if len(old) != 1 || old[cr.Name] == "" || cr.store == inDatabase && old[cr.Name] != before {
			t.Fatalf("a new %s replaces %v", cr.Name, old)
		}
		c.PasswordChange.Old = old
		rewriteFiles(c, secrets, files)
		if files[brokerDefinitions] != definitions {
			t.Errorf("%s: a starting broker would revoke the password in use", cr.Name)
		}
		for path, text := range files {
			if c.HasTemporaryUsers() && strings.Count(text, after) != strings.Count(text, cr.user+temporarySuffix) {
				t.Errorf("%s gives the permanent user %s its password too early", path, cr.user)
			}
		}
		if strings.Contains(c.Cluster(true), temporarySuffix) != (cr.Name == "nova") {
			t.Errorf("%s: the evacuation has the wrong user", cr.Name)
		}
		for _, step := range c.AcceptPasswords(secrets) {
			if strings.Contains(fmt.Sprint(step.Title, step.Command), after) {
				t.Errorf("%s shows the password", step.Title)
			}
		}
		c.PasswordChange.Final = true
		if rewriteFiles(c, secrets, files); !maps.Equal(files, wanted) {
			t.Errorf("the change of %s leaves traces", cr.Name)
		}
		if cr.store == inBroker && !c.SparesRestart(brokerDefinitions, definitions, files[brokerDefinitions]) {
			t.Error("the broker would restart")
		}
	}
}

func TestKeystoneDatabasePasswordNeedsNoEscapes(t *testing.T) {
	const name = "keystone.database"
	for password, valid := range map[string]bool{"": true, "New_pass-1": true, "new!password": false} {
		change := PasswordChange{Old: map[string]string{name: "old"}, Own: map[string]string{name: password}}
		if err := change.Check(); (err == nil) != valid {
			t.Errorf("%q: %v", password, err)
		}
	}
}

func TestCellTemplatesMatchUnescapedPasswords(t *testing.T) {
	sql := mustParse(t, Example).UpdateCells().Input
	patterns := regexp.MustCompile(`database_connection(?:,| REGEXP) '(.*)'`).FindAllStringSubmatch(sql, 2)
	replace, where := regexp.MustCompile(patterns[0][1]), regexp.MustCompile(patterns[1][1])
	for _, query := range []string{"", "?ssl_ca=" + InternalAuthority} {
		url := "mysql+pymysql://nova:a@b/c?d@127.0.0.1/nova_cell0" + query
		if !where.MatchString(url) || replace.ReplaceAllString(url, "$1") != "nova_cell0" {
			t.Errorf("%s is not converted", url)
		}
	}
}

func TestCredentialsCoverTheServices(t *testing.T) {
	for _, s := range services() {
		has := map[string]bool{}
		for _, cr := range s.credentials {
			has[cr.Name] = true
		}
		if len(s.databases) > 0 && !has[s.name+".database"] || s.kind != "" && !has[s.name] && !has["admin"] {
			t.Errorf("%s lists only %v", s.name, has)
		}
	}
}

func TestEncryptionKeysDoNotChange(t *testing.T) {
	c := mustParse(t, Example+"services: keystone swift barbican heat")
	have := renderFiles(c)
	for _, cr := range c.listCredentials() {
		secrets := Secrets{Seed: []byte("x"), Own: map[string]string{cr.Name: strings.Repeat("A", 43) + "="}}
		refused := false
		for _, f := range c.Files(c.Nodes[0], secrets, Machine{}) {
			refused = refused || f.CheckChange(have[f.Path]) != nil
		}
		if refused != (cr.store == inStoredData) {
			t.Errorf("%s: refused is %t", cr.Name, refused)
		}
	}
}

func TestChangesPlacementPassword(t *testing.T) {
	const format = "[placement_database]\nconnection = mysql+pymysql://placement:%s@%s/placement%s\n"
	have := fmt.Sprintf(format, "old", "127.0.0.1", "")
	for want, changes := range map[string]bool{
		fmt.Sprintf(format, "new", "127.0.0.1", "?ssl_ca=x"): true,
		fmt.Sprintf(format, "old", "127.0.0.1", "?ssl_ca=x"): false,
		fmt.Sprintf(format, "new", "10.0.0.100", ""):         false,
	} {
		if ChangesPassword(have, want) != changes {
			t.Errorf("%s: expected %t", want, changes)
		}
	}
}
