package replay

import (
	"context"
	"time"
)

// version tells the contents of a file apart: Pacemaker reuses the names of its inputs.
type version struct{ modified, size int64 }

func (f File) version() version { return version{f.Modified.UnixNano(), f.size} }

// Follow replays the inputs that appear in the source's directories, at each tick and until ctx
// ends. A file is read once it has not changed between two ticks, so that it is complete.
func (r Runner) Follow(ctx context.Context, s *Source, ticks <-chan time.Time, report func(Outcome)) error {
	done, seen := map[string]version{}, map[string]version{}
	for _, f := range s.Inputs {
		done[f.Name] = f.version()
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticks:
		}
		now := &Source{}
		for _, dir := range s.Dirs {
			if err := now.addDir(dir); err != nil {
				return err
			}
		}
		now.finish()
		var complete []File
		for _, f := range now.Inputs {
			if v := f.version(); done[f.Name] != v && seen[f.Name] == v {
				done[f.Name], complete = v, append(complete, f)
			}
			seen[f.Name] = f.version()
		}
		r.Run(ctx, complete, report)
	}
}
