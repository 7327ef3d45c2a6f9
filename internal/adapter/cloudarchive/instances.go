package cloudarchive

import (
	"context"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"slices"
	"strings"

	"mainstay/internal/pure/cloudbackup"
)

// instanceQuery returns the JSON form of each cloudbackup.Instance. An evacuation that is "done"
// is still open: its source deletes the guest at the next start.
const instanceQuery = `SELECT JSON_OBJECT('ID', i.uuid, 'Host', i.host, 'State', i.vm_state, 'Task', i.task_state,
  'Running', i.power_state = 1, 'Deleted', i.deleted <> 0,
  'Volumes', (SELECT GROUP_CONCAT(volume_id SEPARATOR ' ') FROM nova.block_device_mapping
    WHERE instance_uuid = i.uuid AND deleted = 0),
  'Ports', (SELECT GROUP_CONCAT(LOWER(mac_address) SEPARATOR ' ') FROM neutron.ports WHERE device_id = i.uuid),
  'Hosts', (SELECT GROUP_CONCAT(CONCAT_WS(' ', source_compute, dest_compute) SEPARATOR ' ') FROM nova.migrations
    WHERE instance_uuid = i.uuid AND deleted = 0
    AND status NOT IN ('completed', 'confirmed', 'reverted', 'error', 'failed', 'cancelled')))
FROM nova.instances i`

// ReadInstances asks the local database server, so it works before Nova runs.
func ReadInstances(ctx context.Context) (out []cloudbackup.Instance, err error) {
	rows, err := query(ctx, instanceQuery)
	if err != nil {
		return nil, fmt.Errorf("read Nova's instances: %w", err)
	}
	for _, text := range rows {
		var row struct {
			cloudbackup.Instance
			Volumes, Ports, Hosts string
		}
		if err := json.Unmarshal([]byte(text), &row); err != nil {
			return nil, fmt.Errorf("read Nova's instances: %w", err)
		}
		row.Devices, row.Migrating = strings.Fields(row.Volumes+" "+row.Ports), strings.Fields(row.Hosts)
		out = append(out, row.Instance)
	}
	return out, nil
}

// GuestScript prints the input of ParseGuests. It must run with "sh -e".
const GuestScript = `ask() { LC_ALL=C virsh --readonly --connect qemu:///system "$@"; }
ids=$(ask list --all --uuid)
echo '<guests>'
for id in $ids; do
  echo '<guest><state>'; ask domstate "$id"; echo '</state>'; ask dumpxml "$id"; echo '</guest>'
done
echo '</guests>'`

// ParseGuests returns the guests that Nova has created. Incomplete input is an error.
func ParseGuests(text []byte) (out []cloudbackup.Guest, err error) {
	var list struct {
		XMLName xml.Name `xml:"guests"`
		Guests  []struct {
			State   string    `xml:"state"`
			ID      string    `xml:"domain>uuid"`
			Nova    *struct{} `xml:"domain>metadata>instance"`
			Volumes []string  `xml:"domain>devices>disk>serial"`
			Ports   []struct {
				Address string `xml:"address,attr"`
			} `xml:"domain>devices>interface>mac"`
		} `xml:"guest"`
	}
	if err := xml.Unmarshal(text, &list); err != nil {
		return nil, fmt.Errorf("invalid list of guests: %w", err)
	}
	for _, g := range list.Guests {
		if g.Nova == nil {
			continue
		}
		devices := slices.Clone(g.Volumes)
		for _, p := range g.Ports {
			devices = append(devices, p.Address)
		}
		out = append(out, cloudbackup.Guest{ID: g.ID, State: strings.TrimSpace(g.State), Devices: devices})
	}
	return out, nil
}
