package inprocess

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// release identifies the installed version of an agent.
type release int

const (
	unverified release = iota // modified, unreadable, or never compared with the built-in
	absent
	debian12 // resource-agents 4.12.0, Pacemaker 2.1.5
	debian13 // resource-agents 4.16.0, Pacemaker 3.0.0
)

// releaseOf identifies a file by its SHA-256. Add one only after reading its changes and
// passing the tests of this package and of internal/ra/address where it is installed.
func releaseOf(sum string) release {
	switch sum {
	case "62ecd9de0965fda16265e53165c1ffbff948130000ad975c0910f05061d32dc4", // IPaddr2
		"5d5a3f4bc9781758d241d5e6135d9a004929535b6e223afd751408c0ad5a041e", // findif.sh
		"3ca64dd7ae637dec5fca7682f9a8832488b1cdb6c2d175ba729d8348e982b52c", // Filesystem
		"76840095a3aa1688d1873753d9ea135fd46688bc499df0f74916d56756f171ab", // Route, unchanged in Debian 13
		"fe3cafaa7377f782d78fcfd1594257439d93857006d7a4d7ad205c10a2e2018f": // ping
		return debian12
	case "f32f7b93e0a6aee95279f866ffe94847263108f3125bb00bb4b94c8aaa9850bd", // IPaddr2
		"3b54b3b5596795726b10d585f9beb549c2ae7d871a7f2a728dcc27e43c722565", // findif.sh
		"8e04be1664147900ac225bd52ae5c310b878281994f2f6d83c65b6c85b619a4a", // Filesystem
		"350ddc250646bf5cc0c6ec43133987ff79feeeaa4d89b3a55c45d7e9e3a3af68": // ping
		return debian13
	}
	return unverified
}

// Installed identifies the installed agents that have a built-in counterpart. It notices when
// a file changes, and is safe for concurrent use. The zero value is ready to use.
type Installed struct {
	root  string   // "": /usr/lib/ocf
	files sync.Map // path to identified

	scanning sync.Mutex
	lastScan atomic.Value // []string
}

type identified struct {
	inode   uint64
	size    int64
	changed unix.Timespec
	release release
}

// Unverified lists the agent types that no built-in may replace on this machine. It is part
// of every status request, so it returns the previous list while the agents' directory hangs.
func (in *Installed) Unverified() []string {
	if in.scanning.TryLock() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		await(ctx, func() bool {
			defer in.scanning.Unlock()
			in.lastScan.Store(in.scan())
			return true
		})
	}
	list, _ := in.lastScan.Load().([]string)
	return list
}

func (in *Installed) scan() []string {
	var out []string
	for _, name := range []string{ipAgent, filesystemAgent, routeAgent, pingAgent} {
		if in.identify(name) == unverified {
			out = append(out, filepath.Base(name))
		}
	}
	return out
}

func (in *Installed) identify(name string) release {
	r := in.identifyFile("resource.d/" + name)
	if name == ipAgent && r != absent && in.identifyFile("lib/heartbeat/findif.sh") != r {
		return unverified
	}
	return r
}

func (in *Installed) identifyFile(name string) release {
	path := filepath.Join(cmp.Or(in.root, "/usr/lib/ocf"), name)
	var st unix.Stat_t
	if err := unix.Stat(path, &st); errors.Is(err, fs.ErrNotExist) {
		return absent
	} else if err != nil {
		return unverified
	}
	cached, _ := in.files.Load(path)
	if f, ok := cached.(identified); ok && f.inode == st.Ino && f.size == st.Size && f.changed == st.Ctim {
		return f.release
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return unverified
	}
	sum := sha256.Sum256(text)
	r := releaseOf(hex.EncodeToString(sum[:]))
	in.files.Store(path, identified{st.Ino, st.Size, st.Ctim, r})
	return r
}
