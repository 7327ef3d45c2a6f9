package order

import "mainstay/sched/model"

// implyBoth works out what one ordering (the one at i before then) means for its
// two actions, and tells which of them changed.
func (p *Solver) implyBoth(first, then *model.Action, ff, tf actFlags, i int) (fc, tc bool) {
	n := then.Node
	kind := then.Before[i].Kind
	if kind&model.OrdSameNodeImplies != 0 {
		kind = kind&^model.OrdSameNodeImplies | model.OrdImpliesThen
		then.Before[i].Kind = kind
		n = first.Node
	}
	apply := func(k model.OrderKind) {
		c1, c2 := p.ordered(then.Rsc, first, then, n, ff, k)
		fc, tc = fc || c1, tc || c2
	}
	if then.Rsc == nil {
		tc = implyPlain(then, ff, kind)
	}
	for _, k := range implications {
		switch {
		case kind&k == 0:
		case k == model.OrdImpliesFirst:
			switch {
			case first.Rsc != nil:
				c1, c2 := p.ordered(first.Rsc, first, then, n, ff, k)
				fc, tc = fc || c1, tc || c2
			case !ff.optional && first.Runnable:
				first.Runnable, fc = false, true
			}
		case then.Rsc == nil:
		case k == model.OrdOptional: // says nothing of the actions but, of interleaved clones, which instances pair
			if then.Rsc.Kind > model.Group && interleavedActs(first, then) {
				apply(k)
			}
		case k == model.OrdNestedProbe:
			if !ff.runnable && first.Rsc != nil && len(first.Rsc.RunningOn) > 0 {
				then.Before[i].Kind = 0 // it is stopping, not about to start
			} else {
				apply(model.OrdUnrunnable)
			}
		default:
			apply(k)
		}
	}
	return fc, implyShown(first, then, ff, tf, kind) || tc
}

// implications are the kinds of ordering that change actions, in the order in
// which they count.
var implications = [...]model.OrderKind{model.OrdImpliesThen, model.OrdRestart, model.OrdImpliesFirst, model.OrdPromotedImpliesFirst, model.OrdNestedProbe,
	model.OrdUnrunnable, model.OrdUnmigratableBlocks, model.OrdFirstElse, model.OrdOptional, model.OrdAsymmetric}

// implyPlain is what an ordering means for an action of no resource.
func implyPlain(then *model.Action, ff actFlags, kind model.OrderKind) (tc bool) {
	if kind&model.OrdImpliesThen != 0 && !ff.optional && then.Optional {
		then.Optional, tc = false, true
	}
	if kind&model.OrdMinRunnable != 0 && ff.runnable {
		then.RunnableBefore++
		if then.RunnableBefore >= then.MinBefore && !then.Runnable {
			then.Runnable, tc = true, true
		}
	}
	if kind&model.OrdUnrunnable != 0 && !ff.runnable && then.Runnable {
		then.Runnable, tc = false, true
	}
	return tc
}

// implyShown notes what an ordering makes visible in the graph, and keeps what
// follows a blocked stop from happening; it tells whether then changed.
func implyShown(first, then *model.Action, ff, tf actFlags, kind model.OrderKind) (tc bool) {
	if first.Runnable && kind&model.OrdShowThen != 0 && !ff.optional {
		then.PrintAlways = true
	}
	if kind&model.OrdShowFirst != 0 && !tf.optional {
		first.PrintAlways = true
	}
	if kind&(model.OrdImpliesThen|model.OrdImpliesFirst|model.OrdRestart) != 0 && first.Rsc != nil && !first.Rsc.Managed && first.Rsc.Block && !first.Runnable && first.Task == "stop" && then.Runnable {
		then.Runnable, tc = false, true
	}
	return tc
}

// ordered applies one kind of ordering for the resource r, to the action itself
// and to the like actions of what is inside of it.
func (p *Solver) ordered(r *model.Resource, first, then *model.Action, n *model.Node, ff actFlags, kind model.OrderKind) (fc, tc bool) {
	if r.Kind == model.Primitive {
		return p.orderedOne(first, then, ff, kind)
	}
	if then.Rsc == nil {
		return false, false
	}
	if r.Kind > model.Group && interleavedActs(first, then) {
		return p.orderedPairs(first, then, n, kind)
	}
	fc, tc = p.orderedOne(first, then, ff, kind)
	if r.Kind == model.Group {
		for _, m := range then.Rsc.Kids {
			if ma := m.Newest(then.Task, n); ma != nil {
				c1, c2 := p.ordered(m, first, ma, n, ff, kind)
				fc, tc = fc || c1, tc || c2
			}
		}
		return fc, tc
	}
	for _, k := range instancesOf(then.Rsc) {
		ka := k.Newest(then.Task, n)
		if ka == nil || !p.flagsOn(ka, n).runnable {
			continue
		}
		c1, c2 := p.ordered(k, first, ka, n, ff, kind)
		fc, tc = fc || c1, tc || c2
		if c2 {
			p.changed(ka)
		}
	}
	return fc, tc
}

// orderedOne applies one kind of ordering to two actions themselves.
func (p *Solver) orderedOne(first, then *model.Action, ff actFlags, kind model.OrderKind) (fc, tc bool) {
	f0, t0 := flagsOf(first), flagsOf(then)
	switch kind {
	case model.OrdAsymmetric:
		blockAfter(first, then)
	case model.OrdImpliesFirst:
		impliesFirst(first, then, ff)
	case model.OrdPromotedImpliesFirst:
		if then.Rsc != nil && then.Rsc.Role == model.RolePromoted && !then.Optional {
			require(first, then)
			if first.MigrateRunnable && !then.MigrateRunnable {
				noMigration(first, then)
			}
		}
	case model.OrdUnmigratableBlocks:
		if !then.MigrateRunnable || !then.Runnable {
			prevent(first, then)
		}
		if !then.Optional {
			require(first, then)
		}
	case model.OrdFirstElse:
		if !first.Runnable {
			noMigration(then, first)
			then.Pseudo = false
		}
	case model.OrdUnrunnable:
		if then.Runnable && !ff.runnable {
			prevent(then, first)
			noMigration(then, first)
		}
	case model.OrdImpliesThen:
		if then.Optional && !ff.optional && !first.MigrateRunnable {
			require(then, first)
		}
	case model.OrdRestart:
		bindRestart(first, then)
	}
	fc, tc = f0 != flagsOf(first), t0 != flagsOf(then)
	if tc && then.Rsc != nil && then.Rsc.Parent != nil {
		p.update(then)
	}
	return fc, tc
}

// impliesFirst: what then needs must be done if then must be done.
func impliesFirst(first, then *model.Action, ff actFlags) {
	if then.Optional {
		return
	}
	if !ff.optional {
		require(first, then)
	}
	if ff.migratable && !then.MigrateRunnable {
		noMigration(first, then)
	}
}

// bindRestart binds two actions of a restart to each other, a stop and what it is
// stopped for: if that must be done, or cannot be done with the same resource being
// managed, the stop must be done too; if the stop cannot be done, neither can that.
func bindRestart(first, then *model.Action) {
	impossible := !then.Runnable && then.Rsc != nil && then.Rsc.Managed && then.Rsc == first.Rsc
	if then.Optional && !impossible {
		return
	}
	if first.Runnable || !then.Optional {
		require(first, then)
	}
	if !then.MigrateRunnable {
		noMigration(first, then)
	}
	if !first.Optional && !first.Runnable {
		prevent(then, first)
	}
}

// blockAfter: what comes after something impossible is impossible too, unless it is done already.
func blockAfter(first, then *model.Action) {
	if then.Rsc == nil || first.Runnable || waitsForNothing(first, then) {
		return
	}
	if then.Optional {
		rl := then.Rsc.HighestRole(true)
		if then.Task == "stop" && rl == model.RoleStopped {
			return
		}
		if n, active := then.Rsc.ActiveOn(); then.Task == "start" && rl >= model.RoleStarted && active == 1 && n == then.Node {
			return
		}
	}
	require(then, first)
	prevent(then, first)
}
