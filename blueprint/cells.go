package blueprint

import (
	"fmt"
	"strings"
)

// cellTemplates replaces the URLs in Nova's cell mappings with templates, which each process of Nova
// fills from its nova.conf. It leaves the cells on other servers alone, and does nothing before Nova
// has its tables (error 1146). The database's URL has no port, which Nova would render as "None".
// map_cell0 stores the password without escapes, so it can contain "@".
const cellTemplates = `DELIMITER $$
BEGIN NOT ATOMIC
DECLARE EXIT HANDLER FOR 1146 BEGIN END;
UPDATE nova_api.cell_mappings
  SET database_connection = REGEXP_REPLACE(database_connection, '^.*@[^/]*/([^?]*).*',
    '{scheme}://{username}:{password}@{hostname}/\\1?{query}')
  WHERE database_connection REGEXP '^mysql[+]pymysql://nova:.*@(%[1]s)(:3306)?/nova(_cell0)?([?]|$)';
UPDATE nova_api.cell_mappings
  SET transport_url = '{scheme}://{username}:{password}@{hostname}:{port}/{path}?{query}'
  WHERE transport_url REGEXP '^rabbit://openstack:[^@]*@(%[1]s)(:567[12])?/?([?]|$)';
SELECT CONCAT('warning: the URLs of the cell ', uuid, ' do not follow nova.conf; ',
    'when a password changes, run "nova-manage cell_v2 update_cell"')
  FROM nova_api.cell_mappings
  WHERE database_connection NOT LIKE '%%{password%%' OR transport_url NOT REGEXP '^none:|[{]password';
END$$
`

// UpdateCells returns the step that makes Nova's cell mappings follow nova.conf. It needs a local database server.
func (c *Cloud) UpdateCells() Step {
	hosts := strings.ReplaceAll(c.topology().dataAddress().String()+"|"+c.Address.Addr().String(), ".", "[.]")
	return Step{Title: "make the nova cells follow nova.conf", Command: []string{"mariadb", "--skip-column-names"},
		Input: fmt.Sprintf(cellTemplates, hosts), Tries: 3, Reports: true}
}
