package neutron

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"mainstay/blueprint"
)

// Config is what this package needs from an agent's configuration files.
type Config struct {
	Host    string  // the agent's name in Neutron; "" if it uses the machine's host name
	Account Account // Neutron's own service account
}

// ReadConfig reads oslo.config files. Later files override earlier ones, and missing files are skipped.
func ReadConfig(files ...string) (Config, error) {
	var texts []string
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return Config{}, fmt.Errorf("read Neutron's configuration: %w", err)
		}
		texts = append(texts, string(text))
	}
	get := func(section, key string) string {
		for _, text := range slices.Backward(texts) {
			if value, ok := blueprint.ReadOption(text, section, key); ok {
				return value
			}
		}
		return ""
	}
	auth := func(key string) string { return get("keystone_authtoken", key) }
	return Config{Host: get("DEFAULT", "host"), Account: Account{
		URL: auth("auth_url"), User: auth("username"), Password: auth("password"), Project: auth("project_name"),
		UserDomain: cmp.Or(auth("user_domain_name"), defaultDomain), ProjectDomain: cmp.Or(auth("project_domain_name"), defaultDomain),
		Region: auth("region_name"), CAFile: auth("cafile"),
	}}, nil
}
