package openstack

import (
	"cmp"
	"context"
	"fmt"
	"strings"
)

// schemaRepair undoes an interrupted first migration. MariaDB cannot roll back a schema change, so a
// second attempt would fail on the tables of the first.
//
// It judges a database by its content. A mark that says "unfinished" would still be there after
// someone had finished the migration by hand, or had loaded a dump.
type schemaRepair struct {
	client []string // the command that runs SQL as the administrator
}

func (r schemaRepair) query(ctx context.Context, sql string) (string, error) {
	// The services may write to another member of the Galera cluster.
	out, err := runCommand(ctx, stopTimeout, "SET SESSION wsrep_sync_wait = IF(@@wsrep_on, 15, 0);\n"+sql,
		append(r.client, "--batch", "--skip-column-names")...)
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", r.client[0], err, strings.TrimSpace(string(out)))
	}
	return strings.TrimSpace(string(out)), nil
}

// findSeedRows returns the SQL condition for the rows that migrations themselves put in a table, or "".
func findSeedRows(database, table string) string {
	switch table {
	case "alembic_version", "migrate_version", "django_migrations":
		return "TRUE"
	}
	return map[string]string{
		"keystone.project":        "id = '<<keystone.domain.root>>'",
		"cinder.quota_classes":    "class_name = 'default' AND updated_at IS NULL",
		"cinder.volume_types":     "name = '__DEFAULT__'",
		"cinder.group_types":      "name = 'default_cgsnapshot_type'",
		"cinder.group_type_specs": "`key` = 'consistent_group_snapshot_enabled'",
		"cinder.workers":          "resource_type = 'SENTINEL'",
		"neutron.securitygroupdefaultrules": "standard_attr_id IN " +
			"(SELECT id FROM neutron.standardattributes WHERE description LIKE 'Legacy default SG rule%')",
		"neutron.standardattributes": "description LIKE 'Legacy default SG rule%'",
	}[database+"."+table]
}

const noTables = "it has no tables"

// recreateIfUnused empties a database that has tables, but no data and no sessions. Otherwise it
// returns the reason for which it has kept the database.
func (r schemaRepair) recreateIfUnused(ctx context.Context, database string) (kept string, err error) {
	tables, err := r.query(ctx, "SELECT table_name, IFNULL(auto_increment, 1) > 1 FROM information_schema.tables "+
		"WHERE table_schema = '"+database+"';")
	if err != nil || tables == "" {
		return noTables, err
	}
	sql := "SELECT 'it has open sessions' FROM information_schema.processlist WHERE db = '" + database + "' LIMIT 1;\n"
	for line := range strings.SplitSeq(tables, "\n") {
		table, hasCounted, _ := strings.Cut(line, "\t")
		seed := findSeedRows(database, table)
		if strings.ContainsAny(table, "`'\\") || seed == "" && hasCounted != "0" {
			return "table " + table + " has been used", nil
		}
		sql += fmt.Sprintf("SELECT 'table %s has data' FROM `%s`.`%[1]s`", table, database)
		if seed != "" {
			sql += " WHERE (" + seed + ") IS NOT TRUE"
		}
		sql += " LIMIT 1;\n"
	}
	const unused = "unused" // an empty reply is no evidence
	reasons, err := r.query(ctx, sql+"SELECT '"+unused+"';")
	if first, _, _ := strings.Cut(reasons, "\n"); err != nil || first != unused {
		return cmp.Or(first, "the server did not reply"), err
	}
	_, err = r.query(ctx, "CREATE OR REPLACE DATABASE `"+database+"` CHARACTER SET utf8mb3;") // the grants remain
	return "", err
}
