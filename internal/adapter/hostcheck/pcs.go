package hostcheck

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"mainstay/ops"
)

const (
	pcsProgram = toolDir + "pcs"
	// resultSchema is what pcs validates the status against.
	resultSchema = "/usr/share/pacemaker/api/api-result.rng"
)

// sampleCIB has a DC, an online node and each common kind of resource, because each adds to the status.
const sampleCIB = `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.0"
 crm_feature_set="3.0.14" have-quorum="1" dc-uuid="1"><configuration><crm_config/>
<nodes><node id="1" uname="trial"/></nodes><resources><clone id="c"><group id="g">
<primitive id="p" class="ocf" provider="heartbeat" type="Dummy"/></group></clone></resources><constraints/>
</configuration><status>
<node_state id="1" uname="trial" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>
`

// tryPCS has the installed pcs read Mainstay's status of a sample file. The cluster is not involved.
func (c Checker) tryPCS(ctx context.Context, switched bool) []ops.HostProblem {
	if c.findForeignTarget(pcsProgram) == "" {
		return nil
	}
	if err := c.runPCS(ctx, switched); err != nil {
		return newProblem(ops.HostPCS, "a trial of the installed pcs with Mainstay's crm_mon failed: "+err.Error(),
			`update pcs and Pacemaker's schemas, or use "mainstay pcs"`)
	}
	return nil
}

func (c Checker) runPCS(ctx context.Context, switched bool) error {
	dir, err := os.MkdirTemp("", "mainstay-pcs-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "cib.xml")
	if err := os.WriteFile(file, []byte(sampleCIB), 0o600); err != nil {
		return err
	}
	argv := []string{pcsProgram, "-f", file, "node", "unstandby", "trial"}
	if !switched { // pcs calls crm_mon by its path, so Mainstay takes that place in a private mount namespace
		const script = `mount --bind "$0" ` + toolDir + `crm_mon && exec "$@"`
		argv = append([]string{"unshare", "--mount", "--propagation=private", "sh", "-c", script, c.Host.Program},
			argv...)
	}
	if _, err = c.run(ctx, argv...); err != nil { // the command line would bury pcs's message
		return errors.New(strings.TrimPrefix(err.Error(), strings.Join(argv, " ")+": "))
	}
	return nil
}
