package setup

import (
	"testing"
	"testing/fstest"
	"time"

	"mainstay/conf"
)

func TestCloudTolerance(t *testing.T) {
	for _, x := range []struct {
		file, value string
		want        time.Duration
	}{
		{"chassis_asset_tag", "7783-7084-3265-9085-8269-3286-77", 30 * time.Second},
		{"sys_vendor", "Amazon EC2", 30 * time.Second},
		{"bios_version", "4.11.amazon", 30 * time.Second},
		{"product_name", "Google Compute Engine", 20 * time.Second},
		{"sys_vendor", "Microsoft Corporation", 6600 * time.Millisecond}, // Hyper-V on premises
		{"sys_vendor", "QEMU", 6600 * time.Millisecond},
	} {
		cloud, _ := DetectCloud(fstest.MapFS{x.file: {Data: []byte(x.value + "\n")}})
		c, problems := conf.Parse([]byte(NewConfig("lab", "ring", cloud.Tolerance, conf.Node{ID: 1, Name: "a", Addrs: []string{"10.0.0.1"}})), conf.OwnFile)
		if len(problems) > 0 || c.StallTolerance() != x.want {
			t.Errorf("%+v: tolerance %v, %v", x, c.StallTolerance(), problems)
		}
	}
}
