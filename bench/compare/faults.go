package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"time"
)

// fault is something that happens to a node.
type fault func(c *cluster, node string) error

func cutPower(c *cluster, node string) error { return c.room.PowerOff(node) }

// hang leaves the power on. The links go down too, because this machine's kernel would
// keep answering ARP requests for a frozen node.
func hang(c *cluster, node string) error {
	return errors.Join(c.room.Cut(node, 0), c.room.Cut(node, 1), c.room.Freeze(node))
}

// repeat collects the times of a measurement. A random delay before each repetition
// spreads them over the phases of heartbeats and monitors.
func (c *cluster) repeat(ctx context.Context, measure func(last bool) (time.Duration, error)) ([][]float64, error) {
	var seconds []float64
	for i := 1; i <= c.reps; i++ {
		if err := sleep(ctx, time.Second+rand.N(time.Second)); err != nil {
			return nil, err
		}
		took, err := measure(i == c.reps)
		if err != nil {
			return nil, err
		}
		c.say("%d of %d: %.2f s", i, c.reps, took.Seconds())
		seconds = append(seconds, took.Seconds())
	}
	return [][]float64{seconds}, nil
}

// timeFailovers measures from a fault of the address's node to the first ARP reply of another.
func timeFailovers(inject fault) func(context.Context, *cluster) ([][]float64, error) {
	return func(ctx context.Context, c *cluster) ([][]float64, error) {
		return c.repeat(ctx, func(last bool) (time.Duration, error) {
			node, err := c.holder(ctx)
			if err != nil {
				return 0, err
			}
			began := time.Now()
			if err := inject(c, node); err != nil {
				return 0, err
			}
			reply, err := c.awaitReply(ctx, began, node)
			if err == nil && !last {
				err = c.restore(ctx, node)
			}
			return reply.At.Sub(began), err
		})
	}
}

// restore reboots a failed node once it has been fenced, which may be after the address moved.
func (c *cluster) restore(ctx context.Context, node string) error {
	if c.stack.hasCIB {
		if err := c.awaitStatus(ctx, c.otherThan(node), "the fencing of "+node, func(s status) bool { return s.isDown(node) }); err != nil {
			return err
		}
	}
	if err := errors.Join(c.room.PowerOff(node), c.room.Heal(node), c.room.PowerOn(node), sleep(ctx, 2*time.Second)); err != nil {
		return err
	}
	return c.settle(ctx)
}

// countHarmfulPauses pauses the address's node, and then the network, for four lengths of time each.
func countHarmfulPauses(ctx context.Context, c *cluster) ([][]float64, error) {
	harmful := 0.0
	for _, target := range []string{"node", "network"} {
		for _, length := range []time.Duration{500 * time.Millisecond, time.Second, 2 * time.Second, 5 * time.Second} {
			harm, err := c.pause(ctx, target, length)
			if err != nil {
				return nil, err
			}
			if harm != "" {
				harmful++
			} else {
				harm = "harmless"
			}
			c.say("%s paused for %v: %s", target, length, harm)
		}
	}
	return [][]float64{{harmful}}, nil
}

// countHarmfulPausesDegraded shuts one node down first, so that any further loss costs quorum.
func countHarmfulPausesDegraded(ctx context.Context, c *cluster) ([][]float64, error) {
	node, err := c.holder(ctx)
	if err != nil {
		return nil, err
	}
	spare := c.otherThan(node)
	if err := errors.Join(c.room.StopDaemon(spare), c.room.PowerOff(spare)); err != nil {
		return nil, err
	}
	// Corosync outlives pacemakerd, so it needs the time to notice that the node is gone.
	if err := sleep(ctx, 10*time.Second); err != nil {
		return nil, err
	}
	return countHarmfulPauses(ctx, c)
}

// pause describes the harm that one pause has done 4 s after its end; "" if none.
func (c *cluster) pause(ctx context.Context, target string, length time.Duration) (harm string, err error) {
	if err := c.settle(ctx); err != nil {
		return "", err
	}
	node, err := c.holder(ctx)
	if err != nil {
		return "", err
	}
	// A stop removes the Dummy's file, and a new start creates it empty.
	marker, err := c.room.Path(node, dummyFile(1))
	if err == nil {
		_, err = os.Stat(marker)
	}
	if err == nil {
		err = os.WriteFile(marker, []byte("not stopped"), 0o644)
	}
	if err != nil {
		return "", fmt.Errorf("mark the running resource: %w", err)
	}
	fencings := c.room.Cuts()
	if target == "network" {
		err = errors.Join(c.room.SetSwitches(false), sleep(ctx, length), c.room.SetSwitches(true))
	} else {
		err = errors.Join(c.room.Freeze(node), sleep(ctx, length))
		// A node that was fenced meanwhile may be off, and cannot be thawed.
		if thawed := c.room.Thaw(node); c.room.Cuts() == fencings {
			err = errors.Join(err, thawed)
		}
	}
	if err := errors.Join(err, sleep(ctx, 4*time.Second)); err != nil {
		return "", err
	}
	if c.room.Cuts() > fencings {
		return "a node was fenced", nil
	}
	if text, _ := os.ReadFile(marker); len(text) == 0 {
		return "a resource was stopped", nil
	}
	return "", nil
}

// timeRecoveryBehindStarts deletes the address 3 s after its node has begun 20 slow starts.
func timeRecoveryBehindStarts(ctx context.Context, c *cluster) ([][]float64, error) {
	node, err := c.holder(ctx)
	if err != nil {
		return nil, err
	}
	err = c.shell(ctx, node, fmt.Sprintf(`cibadmin --create --scope constraints --xml-text '<rsc_location id="pin" rsc-pattern="^slow" node="%s" score="INFINITY"/>'
cibadmin --modify --allow-create --scope resources --xml-text '%s'`, node, slowResourcesXML(20)))
	if err != nil {
		return nil, err
	}
	err = await(ctx, "the slow starts", queryInterval, func() error {
		for _, pid := range c.room.Processes(node, "sleep") {
			if args, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)); string(args) == "sleep\x0010\x00" {
				return nil
			}
		}
		return errors.New("none has begun")
	})
	if err := errors.Join(err, sleep(ctx, 3*time.Second)); err != nil {
		return nil, err
	}
	if err := c.shell(ctx, node, fmt.Sprintf("ip address delete %s/24 dev %s", virtualIP(), network().Nic)); err != nil {
		return nil, err
	}
	began := time.Now()
	reply, err := c.awaitReply(ctx, began.Add(2*probeInterval), "") // earlier replies were already in transit
	if err != nil {
		return nil, err
	}
	c.say("%.2f s", reply.At.Sub(began).Seconds())
	return [][]float64{{reply.At.Sub(began).Seconds()}}, nil
}
