package linux

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/host"
)

// examineUnit returns the evidence for a failed action. The unit's result is requested now, because
// the recovery resets it.
func (p *procs) examineUnit(c host.Cmd, x host.Exited) *host.Evidence {
	ctx, cancel := context.WithTimeout(context.Background(), p.snapshots.timeout)
	defer cancel()
	query := journalQuery{unit: c.Unit, failed: time.Now()}
	if c.UnitAction == "start" {
		query.since = query.failed.Add(-x.Took)
	}
	readResult := sync.OnceValues(func() ([]string, error) { return readUnitResult(c.Unit) })
	var result, journal []string
	var readers sync.WaitGroup // Complete reports their errors
	readers.Go(func() {
		if make(slots, 1).run(ctx, func() { _, _ = readResult() }) {
			result, _ = readResult()
		}
	})
	if c.UnitAction == "stop" { // the node is about to be fenced
		readers.Go(func() { journal, _ = p.unitLog.read(ctx, query) })
	}
	e := &host.Evidence{}
	if x.TimedOut {
		e = p.snapshots.take(ctx, 0, func() []int { return listUnitProcesses(c.Unit) })
	}
	readers.Wait()
	e.Unit, e.UnitResult, e.Journal = c.Unit, result, journal
	e.Complete = func() host.Evidence {
		full := p.unitLog.addTo(*e, query)
		lines, err := readResult()
		if full.UnitResult, full.Complete = lines, nil; err != nil {
			full.Missing = append(full.Missing, "the unit's result: "+err.Error())
		}
		return full
	}
	return e
}

// listUnitProcesses does not ask systemd for the control group, because systemd may be what hangs.
func listUnitProcesses(unit string) []int {
	const maxSlices = 4
	for depth := range maxSlices + 1 {
		pattern := strings.Repeat("/*.slice", depth) + "/" + strings.ReplaceAll(unit, `\`, `\\`)
		if found, _ := filepath.Glob(groupDirectory(pattern)); len(found) > 0 { // an invalid name has no unit
			return groupProcesses(found[0])
		}
	}
	return nil
}

func readUnitResult(unit string) ([]string, error) {
	kind := strings.TrimPrefix(filepath.Ext(unit), ".")
	if kind == "" || kind == "target" {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), journalTimeout)
	defer cancel()
	m := &manager{life: ctx}
	defer m.close()
	var properties map[string]any
	err := m.dial()
	if err == nil {
		properties, err = m.conn.GetUnitTypePropertiesContext(ctx, unit, strings.ToUpper(kind[:1])+kind[1:])
	}
	if err != nil && ctx.Err() != nil {
		err = fmt.Errorf("systemd did not respond within %v", journalTimeout)
	}
	return describeUnitResult(properties), err
}

// describeUnitResult returns systemd's result, and how the unit's commands failed.
func describeUnitResult(properties map[string]any) (lines []string) {
	if result, _ := properties["Result"].(string); result != "" && result != "success" {
		lines = append(lines, "result: "+result)
	}
	for _, setting := range strings.Fields("ExecCondition ExecStartPre ExecStart ExecStartPost ExecReload ExecStop " +
		"ExecStopPost ExecMount ExecUnmount") {
		commands, _ := properties[setting].([][]any)
		for _, c := range commands { // path, arguments, whether errors are ignored, four times, PID, code, status
			if len(c) == 10 && c[2] == false && c[9] != int32(0) && c[7] != properties["ExecMainPID"] {
				lines = append(lines, fmt.Sprintf("%s=%v %s", setting, c[0], describeExit(c[8], c[9])))
			}
		}
	}
	if code, _ := properties["ExecMainCode"].(int32); code != 0 {
		lines = append(lines, "the main process "+describeExit(code, properties["ExecMainStatus"]))
	}
	if text, _ := properties["StatusText"].(string); text != "" {
		lines = append(lines, "status: "+text)
	}
	return lines
}

// describeExit interprets si_code and si_status of waitid(2).
func describeExit(code, status any) string {
	const exited = int32(1) // CLD_EXITED
	number, _ := status.(int32)
	if code == exited {
		return fmt.Sprintf("exited with status %d", number)
	}
	return fmt.Sprintf("was killed by signal %d (%s)", number, unix.SignalName(unix.Signal(number)))
}
