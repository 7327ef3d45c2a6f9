package blueprint

import (
	"fmt"
	"slices"
	"strings"
)

const (
	centralAgent   = "ceilometer-agent-central"
	ceilometerConf = "/etc/ceilometer/ceilometer.conf"
)

func ceilometerService() service {
	p := program{"ceilometer", ceilometerConf}
	central := p.daemon(centralAgent, "Ceilometer's central agent") // it connects to the broker only when it has samples
	central.singleton = true                                        // each instance would poll everything
	return service{name: "ceilometer", optional: true, files: ceilometer,
		credentials: []Credential{userCredential("ceilometer", ceilometerConf, "service_credentials")},
		daemons:     []Daemon{p.worker("ceilometer-agent-notification", "Ceilometer's notification agent"), central}}
}

// notifications are on only while Ceilometer consumes them: their queues would grow forever. A
// cloud that never had Ceilometer keeps the operator's setting.
func (s *site) notifications() []setting {
	option := setting{section: "oslo_messaging_notifications", key: "driver", value: "messagingv2", gone: slices.Contains(s.unlisted, "ceilometer")}
	if !option.gone && !s.Has("ceilometer") {
		return nil
	}
	return []setting{option}
}

func ceilometer(s *site) []File {
	config := lines(ceilometerConf, "root:ceilometer", 0o640, " = ",
		s.bus(), s.client("service_credentials", "ceilometer"), in("service_credentials", "interface", "internal"),
		unset(in("publisher", "telemetry_secret", s.secrets.inFile("ceilometer.telemetry"))),
		// The default event pipeline fills a queue that nothing consumes.
		unset(in("notification", "pipelines", "meter")))
	pipeline := initialFile("/etc/ceilometer/pipeline.yaml", "root:ceilometer", 0o640, samplePipeline)
	return slices.Concat([]File{config}, s.readOnlyBy([]File{pipeline}, "ceilometer-agent-notification"), s.readOnlyBy(pollingFiles(s), centralAgent))
}

// samplePipeline replaces the default one, which needs Gnocchi.
const samplePipeline = `sources:
  - name: all_meters
    meters: ["*"]
    sinks: [meter_sink]
sinks:
  - name: meter_sink
    publishers:
      - file:///var/lib/ceilometer/samples?max_bytes=100000000&backup_count=5&json
`

// pollingFiles give the central agent its own meters. Debian's polling.yaml lists only those of
// compute nodes.
func pollingFiles(s *site) []File {
	const path = "/etc/ceilometer/polling-central.yaml"
	var meters []string
	for _, name := range s.Services {
		meters = append(meters, map[string][]string{
			"glance":  {"image.size"},
			"neutron": {"ip.floating"},
			"cinder":  {"volume.size", "volume.snapshot.size"},
		}[name]...)
	}
	if len(meters) == 0 { // the agent rejects an empty list
		meters = []string{"image.size"}
	}
	source := fmt.Sprintf("- name: control_plane\n  interval: 300\n  meters: [%s]\n", strings.Join(meters, ", "))
	return []File{block(path, "root:root", 0o644, "sources:\n", source),
		unitFile(centralAgent+".service.d/openstack.conf", "[Service]\nEnvironment=OS_POLLING__CFG_FILE="+path+"\n")}
}
