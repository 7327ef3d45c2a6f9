package linux

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"mainstay/internal/text/redact"
)

// The limits of a process tree.
const (
	maxProcesses   = 24
	maxCommandLine = 400 // bytes
	maxFrames      = 6   // of a kernel stack
)

// processInfo is one process of a snapshot.
type processInfo struct {
	pid, parent, group, depth int
	name, state               string

	function, file, stack, command string // see addDetails
}

// readStatus uses "status" because "stat" waits for a process that is stuck in exec(2).
func (s *snapshotter) readStatus(pid int) (processInfo, bool) {
	text := s.read(fmt.Sprint(pid, "/status"))
	_, state, _ := strings.Cut(strings.TrimSuffix(findField(text, "State"), ")"), "(")
	return processInfo{pid: pid, parent: findNumber(text, "PPid"), group: findNumber(text, "NSpgid"),
		name: findField(text, "Name"), state: state}, text != ""
}

// selectTree returns the members of a process group and their descendants, each after its parent.
// Leader 0 selects all processes.
func selectTree(all []processInfo, leader int) (tree []processInfo) {
	children, selected, seen := map[int][]processInfo{}, map[int]bool{}, map[int]bool{}
	for _, p := range all {
		children[p.parent] = append(children[p.parent], p)
		selected[p.pid] = leader == 0 || p.pid == leader || p.group == leader
	}
	var add func(p processInfo, depth int)
	add = func(p processInfo, depth int) {
		if seen[p.pid] {
			return
		}
		seen[p.pid], p.depth = true, depth
		tree = append(tree, p)
		for _, child := range children[p.pid] {
			add(child, depth+1)
		}
	}
	for _, p := range all {
		if selected[p.pid] && !selected[p.parent] {
			add(p, 0)
		}
	}
	return tree
}

// addDetails reads the files that need the process's locks. A process that hangs in a page fault
// blocks the reader of its command line, so that comes last.
func (s *snapshotter) addDetails(ctx context.Context, p processInfo) processInfo {
	progress := make(chan processInfo, 3)
	next, dir := p, fmt.Sprint(p.pid, "/")
	s.readers.run(ctx, func() {
		next.function = strings.TrimPrefix(s.read(dir+"wchan"), "0")
		progress <- next
		if next.file = s.findAwaitedFile(dir); next.state == "disk sleep" {
			next.stack = formatStack(s.read(dir + "stack"))
		}
		progress <- next
		next.command = formatCommandLine(s.read(dir + "cmdline"))
		progress <- next
	})
	for len(progress) > 0 {
		p = <-progress
	}
	return p
}

// findAwaitedFile returns the file on which a process is blocked in a system call, or "".
func (s *snapshotter) findAwaitedFile(dir string) string {
	onDescriptor := []int{unix.SYS_READ, unix.SYS_WRITE, unix.SYS_READV, unix.SYS_WRITEV, unix.SYS_PREAD64,
		unix.SYS_PWRITE64, unix.SYS_FSYNC, unix.SYS_FDATASYNC, unix.SYS_SYNCFS, unix.SYS_FLOCK, unix.SYS_FCNTL,
		unix.SYS_IOCTL, unix.SYS_GETDENTS64, unix.SYS_CONNECT, unix.SYS_RECVFROM, unix.SYS_RECVMSG, unix.SYS_SENDTO}
	var call, fd int
	if _, err := fmt.Sscan(s.read(dir+"syscall"), &call, &fd); err != nil || !slices.Contains(onDescriptor, call) {
		return ""
	}
	file, _ := os.Readlink(fmt.Sprintf("%s/%sfd/%d", s.proc, dir, fd)) // it may have been closed
	return file
}

// formatStack returns the innermost functions of lines such as "[<0>] io_schedule+0x42/0x70".
func formatStack(text string) string {
	var frames []string
	for word := range strings.FieldsSeq(text) {
		if name, _, ok := strings.Cut(word, "+0x"); ok && len(frames) < maxFrames {
			frames = append(frames, name)
		}
	}
	return strings.Join(frames, " < ")
}

// formatCommandLine leaves out whole arguments, because a part of a password would not be redacted.
// For the same reason, it quotes values with spaces.
func formatCommandLine(text string) string {
	line := ""
	for arg := range strings.SplitSeq(strings.TrimRight(text, "\x00"), "\x00") {
		if len(line)+len(arg) > maxCommandLine {
			return line + "..."
		}
		if space := strings.IndexAny(arg, " \t\n"); space >= 0 && line != "" {
			value := strings.IndexByte(arg[:space], '=') + 1
			if value > 0 && !new(redact.Redactor).IsSecret(arg[:value-1]) {
				value = 0 // the whole argument may be a password
			}
			arg = arg[:value] + "'" + arg[value:] + "'"
		}
		line += arg + " "
	}
	return strings.TrimSpace(line)
}

func (p processInfo) format() []string {
	indent, wait := strings.Repeat("  ", p.depth), p.state
	if p.function != "" {
		wait += " in " + p.function
	}
	if p.file != "" && len(p.file) <= maxCommandLine {
		wait += " on " + p.file
	}
	lines := []string{fmt.Sprintf("%s%d [%s] %s", indent, p.pid, wait, cmp.Or(p.command, p.name))}
	if p.stack != "" {
		lines = append(lines, indent+"  kernel stack: "+p.stack)
	}
	return lines
}
