package ops

// DeployTask is what "mainstay openstack" does on one controller.
type DeployTask string

// The tasks.
const (
	DeployPlan  DeployTask = "plan"  // show the changes to the node's files
	DeployCheck DeployTask = "check" // fail if the changes cannot be made
	DeployApply DeployTask = "apply" // make them
	DeploySync  DeployTask = "sync"  // install the cluster's keys and certificates
)

// DeployCloud has a member perform its part of a "mainstay openstack" command.
type DeployCloud struct {
	Node   string            `json:"-" path:"name" doc:"node"`
	Task   DeployTask        `json:"task" doc:"plan, check, apply, sync, check-passwords or collect"`
	File   string            `json:"file,omitempty" doc:"name of the cloud description among the inputs"`
	Inputs map[string]string `json:"inputs,omitempty" doc:"the description and the files that it refers to, by name"`
	Force  bool              `json:"force,omitempty"`
	Prune  bool              `json:"prune,omitempty" doc:"omit the services that the description no longer lists"`
}

// Deployed is the result of DeployCloud.
type Deployed struct {
	Output   string   `json:"output,omitempty"`
	Warnings string   `json:"warnings,omitempty"`
	Error    string   `json:"error,omitempty"`
	Code     int      `json:"code,omitempty" doc:"exit code that goes with the error"`
	Changes  int      `json:"changes,omitempty" doc:"number of files and units that would change"`
	Stale    []string `json:"stale,omitempty" doc:"resources that need a restart on the node"`
	Releases []int    `json:"releases,omitempty" doc:"installed OpenStack releases, numbered like Nova"`
}
