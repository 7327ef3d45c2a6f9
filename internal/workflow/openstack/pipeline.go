package openstack

import (
	"sync"
	"sync/atomic"

	"mainstay/blueprint"
)

// runPipelined performs steps in order. From the first early step on, runEarly works through those
// steps in the background, so that databases are migrated while other services start. announce
// reports an early step when its result is needed.
//
// After a failure, a migration in progress completes: half a schema change cannot be resumed.
func runPipelined(steps []blueprint.Step, perform, runEarly func(blueprint.Step) error, announce func(title string)) error {
	var worker sync.WaitGroup
	var failed atomic.Bool
	defer worker.Wait()
	defer failed.Store(true)
	results := make(chan error, len(steps))
	start := sync.OnceFunc(func() {
		worker.Go(func() {
			for _, step := range steps {
				if step.Early && !failed.Load() {
					err := runEarly(step)
					failed.CompareAndSwap(false, err != nil)
					results <- err
				}
			}
		})
	})
	for _, step := range steps {
		var err error
		if step.Early {
			start()
			announce(step.Title)
			err = <-results
		} else {
			err = perform(step)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
