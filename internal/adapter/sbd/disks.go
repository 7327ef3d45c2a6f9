package sbd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"mainstay/internal/adapter/settings"
	"mainstay/internal/text/bounded"
	"mainstay/internal/text/textfile"
	"mainstay/sbd"
)

// Files are where sbd's settings stand; later ones count where earlier ones say nothing.
func Files() []string { return settings.SBD().Places() }

// Load reads the settings: the environment's, then those of the files.
func Load(getenv func(string) string, files []string) (sbd.Settings, error) {
	var all []map[string]string
	for _, f := range files {
		text, err := bounded.ReadFile(f)
		if errors.Is(err, os.ErrNotExist) {
			continue
		}
		if err != nil {
			return sbd.Settings{}, err
		}
		if text, err = textfile.Decode(text); text == nil && err != nil { // comments may be in any encoding
			return sbd.Settings{}, fmt.Errorf("%s: %w", f, err)
		}
		vars, err := sbd.ParseEnvironment(string(text))
		if err != nil {
			return sbd.Settings{}, fmt.Errorf("%s: %w", f, err)
		}
		all = append(all, vars)
	}
	s, err := sbd.ReadSettings(func(name string) string {
		v := getenv(name)
		for _, vars := range all {
			if v == "" {
				v = vars[name]
			}
		}
		return v
	})
	if err != nil {
		return s, fmt.Errorf("invalid SBD settings (in %s or the environment): %w", files[0], err)
	}
	return s, nil
}

// Common returns the timeouts of the disks that can be read; errors are of the others.
func Common(paths []string, patience time.Duration) (sbd.Timeouts, error) {
	var names []string
	var headers []sbd.Header
	var errs []error
	for _, p := range paths {
		d, err := Open(p, patience)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		h, err := d.Header()
		d.Close()
		if err != nil {
			errs = append(errs, err)
			continue
		}
		names, headers = append(names, p), append(headers, h)
	}
	if len(headers) == 0 {
		return sbd.Timeouts{}, errors.Join(errs...)
	}
	return sbd.Agree(names, headers)
}

// Tell writes a message for a node on as many disks as can be reached. If it is one that
// ends the node, Tell returns when it has been obeyed, or the node is reset.
func Tell(ctx context.Context, paths []string, node string, m sbd.Mail, patience time.Duration) error {
	waits, errs := make([]time.Duration, len(paths)), make([]error, len(paths))
	began := time.Now()
	var all sync.WaitGroup
	for i, p := range paths {
		all.Go(func() {
			waits[i], errs[i] = tellOn(p, node, m, patience)
			waits[i] += time.Since(began) // msgwait runs from the write, also while another disk hangs
		})
	}
	all.Wait()
	reached, longest := 0, time.Duration(0)
	for i, err := range errs {
		if err == nil {
			reached++
			longest = max(longest, waits[i])
		}
	}
	if reached < sbd.Needed(len(paths)) {
		return errors.Join(fmt.Errorf("message %q for %s was written to only %d of %d disks; %d required", m.Message, node, reached, len(paths), sbd.Needed(len(paths))), errors.Join(errs...))
	}
	if !m.Message.Fences() {
		return nil
	}
	obeyed := time.NewTimer(longest - time.Since(began))
	defer obeyed.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-obeyed.C:
		return nil
	}
}

func tellOn(path, node string, m sbd.Mail, patience time.Duration) (time.Duration, error) {
	d, err := Open(path, patience)
	if err != nil {
		return 0, err
	}
	defer d.Close()
	h, err := d.Header()
	if err != nil {
		return 0, err
	}
	s, err := d.Slot(node)
	if err != nil {
		return 0, err
	}
	return h.Timeouts.Msgwait, d.Send(s.Number, m)
}
