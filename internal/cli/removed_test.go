package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"mainstay/internal/face"
	"mainstay/internal/node"
)

func TestStatusOnRemovedNode(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) os.FileInfo {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		return info
	}
	_, env, _ := serve(t)
	env.Socket = filepath.Join(dir, "none.sock")
	env.Getenv = func(name string) string { return map[string]string{"MAINSTAY_ETC": dir, "MAINSTAY_STATE": dir}[name] }
	config := write(filepath.Base(node.DefaultConfig), "old")
	write("retired", fmt.Sprintln(config.ModTime().UnixNano(), config.Size()))
	expectLine(t, env, "status", face.Disconnected, "was removed from its cluster", "join --force")
	write(config.Name(), "joined again")
	expectLine(t, env, "status", face.Disconnected, "cluster start")
}
