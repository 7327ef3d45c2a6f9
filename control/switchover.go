package control

import "mainstay/sched"

// replanSwitchover repeats a job whose plan would leave two primaries, and reports whether it did.
func (c *Control) replanSwitchover(j job, res *sched.Result, restarts int) bool {
	if j.constrained {
		return false
	}
	if j.root, j.constrained = c.switchover.Constrain(j.root, res.Graph); !j.constrained {
		return false
	}
	c.restarts = restarts // planning is not over yet
	j.foreseen = false
	c.submit(&j)
	return true
}
