package cli

import (
	"cmp"
	"errors"
	"path/filepath"

	"mainstay/internal/api/client"
	"mainstay/internal/api/failure"
	"mainstay/internal/face"
	"mainstay/internal/node"
	"mainstay/internal/node/daemon"
)

// explainRemoval replaces the advice to start a daemon that has retired, and would refuse to start.
func explainRemoval(env *face.Env, err error) error {
	if !errors.Is(err, client.ErrNoDaemon) || face.Describe(err) == "" {
		return err
	}
	cfg := daemon.Config{StateDir: cmp.Or(env.Getenv("MAINSTAY_STATE"), node.DefaultStateDir)}
	for _, path := range []string{node.DefaultConfig, node.CorosyncConfig} {
		cfg.ConfigFile = filepath.Join(cmp.Or(env.Getenv("MAINSTAY_ETC"), filepath.Dir(path)), filepath.Base(path))
		if retired := daemon.CheckNotRetired(cfg); retired != nil {
			cause := failure.From(retired)
			return failure.From(err).WithPrefix(cause.Err.Error()).WithRemedy("%s", cause.Remedy)
		}
	}
	return err
}
