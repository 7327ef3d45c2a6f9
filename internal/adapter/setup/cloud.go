package setup

import (
	"io/fs"
	"strings"
	"time"
)

// DMIDir is where Linux shows what the firmware says about the machine.
const DMIDir = "/sys/class/dmi/id"

// Cloud is a platform whose maintenance pauses virtual machines for longer than the default
// stall tolerance.
type Cloud struct {
	Name      string
	Tolerance time.Duration
}

// azureAssetTag tells Azure from other Hyper-V hosts.
const azureAssetTag = "7783-7084-3265-9085-8269-3286-77"

// DetectCloud recognises the platform by the files of DMIDir. It contacts no metadata service.
func DetectCloud(dmi fs.FS) (Cloud, bool) {
	has := func(file, text string) bool {
		value, err := fs.ReadFile(dmi, file)
		return err == nil && strings.Contains(strings.ToLower(string(value)), text)
	}
	switch {
	case has("chassis_asset_tag", azureAssetTag):
		return Cloud{"Azure", 30 * time.Second}, true
	case has("sys_vendor", "amazon ec2"), has("bios_vendor", "amazon ec2"), has("bios_version", "amazon"): // the last on Xen instances
		return Cloud{"AWS", 30 * time.Second}, true
	case has("product_name", "google compute engine"):
		return Cloud{"Google Cloud", 20 * time.Second}, true
	}
	return Cloud{}, false
}
