package openstack

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/internal/check/need"
	"mainstay/internal/workflow"
	"mainstay/shell/crm"
)

// startScratchServer runs a MariaDB that has only a socket.
func startScratchServer(t *testing.T) schemaRepair {
	need.Programs(t, "mariadbd", "mariadb")
	dir := t.TempDir()
	socket := "--socket=" + dir + "/s"
	server := exec.CommandContext(t.Context(), "mariadbd", "--no-defaults", "--datadir="+dir, socket, "--user=root",
		"--skip-networking", "--skip-grant-tables", "--innodb-log-file-size=8M")
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Wait() })
	r, began := schemaRepair{[]string{"mariadb", "--no-defaults", socket}}, time.Now()
	for range time.Tick(100 * time.Millisecond) {
		if _, err := r.query(t.Context(), ""); err == nil {
			break
		} else if time.Since(began) > time.Minute {
			t.Fatal(err)
		}
	}
	return r
}

func TestInterruptedMigration(t *testing.T) {
	db := startScratchServer(t)
	const half = `USE keystone; CREATE TABLE alembic_version (v INT); INSERT INTO alembic_version VALUES (1);
CREATE TABLE project (id TEXT); INSERT INTO project VALUES ('<<keystone.domain.root>>');
CREATE TABLE user (id TEXT); CREATE TABLE password (id SERIAL);`
	migrate := func(ctx context.Context, _ blueprint.Step) error {
		_, err := db.query(ctx, half+"CREATE TABLE last (id INT);")
		return err
	}
	for use, resumes := range map[string]bool{
		"":                                   true,
		"INSERT INTO user VALUES ('a');":     false,
		"INSERT INTO project VALUES ('a');":  false,
		"INSERT INTO project VALUES (NULL);": false,
		"INSERT INTO password VALUES (); DELETE FROM password;": false,
		"CREATE TABLE `a``\tb` SELECT 1;":                       false,
		"ALTER TABLE user DISCARD TABLESPACE;":                  false,
	} {
		if _, err := db.query(t.Context(), "CREATE OR REPLACE DATABASE keystone;"+half+use); err != nil {
			t.Fatal(err)
		}
		r := stepRetrier{run: migrate, report: t.Logf, repair: db}
		r.config = func(context.Context) (*cib.Elem, error) { return cib.Empty(), nil }
		err := r.perform(t.Context(), blueprint.Step{Tries: 3, Migrates: []string{"keystone"}})
		if (err == nil) != resumes {
			t.Errorf("after %q: got %v, want resumed = %v", use, err, resumes)
		}
	}
}

func TestStartedServicesAreNotRepaired(t *testing.T) {
	cloud, _ := blueprint.Parse([]byte(blueprint.Example), "example")
	root, _, _ := crm.Load(`primitive a ocf:x:y
clone keystone-clone a
primitive b ocf:x:y
clone nova-conductor-clone b`, cib.Empty(), crm.Update)
	var got []string
	r := stepRetrier{
		report: func(format string, args ...any) { got = append(got, fmt.Sprintf(format, args...)) },
		config: func(context.Context) (*cib.Elem, error) { return root, nil },
		repair: schemaRepair{[]string{"true"}}, // lists no tables
	}
	for _, step := range cloud.Setup(blueprint.Secrets{Seed: []byte("seed")}) {
		r.undoMigration(t.Context(), step)
	}
	if want := []string{
		"  kept database keystone, because keystone-clone is enabled",
		"  kept database nova_api, because nova-conductor-clone is enabled",
		"  kept database nova, because nova-conductor-clone is enabled",
	}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFailedStepKeepsItsOutput(t *testing.T) {
	dir := t.TempDir()
	dep := New(workflow.Env{Getenv: func(string) string { return dir }, Now: time.Now}, nil)
	output := "first\n(pymysql.err.OperationalError) (2013, 'Lost connection')\n" + strings.Repeat("column,\n", 50)
	step := blueprint.Step{Command: []string{"sh", "-c", "cat; exit 1"}, Input: output}
	for range 2 {
		if err := dep.runStep(t.Context(), step); err == nil || !strings.Contains(err.Error(), "Lost connection") {
			t.Errorf("got %v", err)
		}
	}
	if saved, err := os.ReadFile(dep.statePath(stepLog)); strings.Count(string(saved), output) != 2 {
		t.Errorf("saved %q, %v", saved, err)
	}
	dir += "/missing"
	if err := dep.runStep(t.Context(), step); err == nil || !strings.Contains(err.Error(), "first") {
		t.Errorf("without a log: %v", err)
	}
}
