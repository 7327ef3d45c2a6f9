// Changes that were applied from this page, and how each of them ended.
import { signal } from "@preact/signals"
import { base } from "./matrix"
import { now, overview } from "./state"
import { w } from "./words"
import type { Applied, FailureShown, Overview, Plan, PlannedAction, ResourceShown } from "./wire"

export interface Deed {
  id: number
  /** the command line */
  said: string
  command: string[]
  began: number
  ended?: number
  result: string
  /** why it failed; empty if it did not */
  failure: string
  /** the last planned action of each resource instance */
  goals: PlannedAction[]
  /** failures that were recorded before the change */
  known: Set<string>
  /** when the cluster was last seen working */
  busyAt: number
}

export const deeds = signal<Deed[]>([])

/** The scheduler needs a moment to react, so no change ends before this time, in milliseconds. */
const reaction = 1000
/** A change has failed if the cluster is idle for this long without reaching the planned state. */
const idleLimit = 10_000

const keyOf = (f: FailureShown) => [f.resource, f.node, f.task, f.at].join()
const flatten = (list: ResourceShown[]): ResourceShown[] => list.flatMap((r) => [r, ...flatten(r.members)])

/** track follows an applied plan until it ends. */
export function track(said: string, command: string[], plan: Plan, applied: Applied, before: Overview) {
  const goals = new Map(plan.actions.filter((a) => a.resource && !a.blocked).map((a) => [a.resource, a]))
  const began = now.value
  deeds.value = [...deeds.value, { id: performance.now(), said, command, began, busyAt: began, result: applied.said, failure: "", goals: [...goals.values()], known: new Set(before.failures.map(keyOf)) }]
}

/** reached compares a planned action with the state. Clone instances are interchangeable. */
function reached(a: PlannedAction, o: Overview, all: ResourceShown[]): boolean {
  if (!o.nodes.some((n) => n.name === (a.to || a.from))) return true // it is at another site
  const instances = all.filter((r) => r.configured === base(a.resource))
  if (!a.to) return !instances.find((r) => r.id === a.resource)?.places.some((p) => p.node === a.from)
  const role = ["Promoted", "Unpromoted"].includes(a.to_role) ? a.to_role : ""
  return instances.some((r) => r.places.some((p) => p.node === a.to && (!role || p.role === role)))
}

/** Commands that are meant to leave the named resource running, even if the plan could not promise it. */
const starting = ["start", "enable", "restart"]

function advance(d: Deed, o: Overview, all: ResourceShown[]): Deed {
  const at = Date.parse(o.at)
  const wanted = d.command[1] === "resource" && starting.includes(d.command[2]!) ? all.filter((r) => r.configured === d.command[3]) : []
  const affected = new Set([...d.goals.map((a) => base(a.resource)), ...flatten(wanted).map((r) => r.configured)])
  const failed = o.failures.find((f) => affected.has(base(f.resource)) && !d.known.has(keyOf(f)))
  if (failed) return { ...d, ended: at, failure: `${failed.resource}: ${w.failedOn(failed.task, failed.node, 1)}: ${failed.reason || failed.text}` }

  // As on the command line, a split brain is resolved only when the resynchronization is complete.
  const resyncing = o.mirrors.some((m) => m.level !== "ok" && d.said.includes(` drbd mend ${m.name} `))
  const working = resyncing || o.errands.length > 0 || o.running.length > 0 || o.fencings.some((f) => f.state === "pending")
  if (working) return at > d.busyAt ? { ...d, busyAt: at } : d
  if (at - d.began <= reaction) return d
  const missed = d.goals.find((a) => !reached(a, o, all))?.resource ?? wanted.find((r) => r.level === "down")?.id
  if (!missed) return { ...d, ended: at }
  return at - d.busyAt > idleLimit ? { ...d, ended: at, failure: w.notAsPlanned(missed) } : d
}

/** settle updates the open changes from the current state. */
export function settle() {
  const o = overview.value
  const before = deeds.value
  if (!o || before.every((d) => d.ended)) return
  const all = flatten(o.resources)
  const after = before.map((d) => (d.ended ? d : advance(d, o, all)))
  if (after.some((d, i) => d !== before[i])) deeds.value = after
}
