// What the page knows, as signals: a component that reads one is drawn again when it changes.
import { computed, signal } from "@preact/signals"
import type { Overview, Survival } from "./wire"

export const overview = signal<Overview | null>(null)
/** configured is the version of the configuration alone: most changes are of the status. */
export const configured = computed(() => overview.value?.version.split(".", 2).join(".") ?? "")
export const survival = signal<Survival | null>(null)

/** entered tells whether somebody is logged in; it is undefined until the node has said so. */
export const entered = signal<boolean | undefined>(undefined)

/** offset is how much the node's clock is ahead of this machine's, in milliseconds. */
export const offset = signal(0)

/** now is the node's time; it moves once a second. */
export const now = signal(Date.now())

/** heard is when the node last told its state, by this machine's clock. */
export const heard = signal(Date.now())

/** waitingSince is when the oldest unanswered status request was sent, by this machine's clock; 0 if there is none. */
export const waitingSince = signal(0)

/** latency is how long the last successful status request took, in milliseconds. */
export const latency = signal(0)

/** failing is true while status requests end in an error, as opposed to being slow. */
export const failing = signal(false)

/** silence is how long the page has been waiting for the node, in milliseconds. Pauses between requests do not count. */
export const silence = computed(() => (waitingSince.value ? now.value - offset.value - waitingSince.value : 0))

/** A reply is overdue after the first of these times, or later if the node was slow before; at the second, the node counts as unreachable. */
const overdue = 5000
const unreachable = 15_000

export const stale = computed(() => silence.value > (failing.value ? overdue / 2 : Math.min(unreachable, Math.max(overdue, 3 * latency.value))))

/** trouble is why the last question had no answer. */
export const trouble = signal("")

/** tick moves the clock. */
export function tick() {
  now.value = Date.now() + offset.value
}

/** narrow tells a phone from a desk. */
const small = matchMedia("(max-width: 720px)")
export const narrow = signal(small.matches)
small.addEventListener("change", () => (narrow.value = small.matches))

/** kept is a signal that survives a reload, in this browser only. */
function kept<T extends string>(name: string, first: T) {
  const s = signal((localStorage.getItem(name) as T | null) ?? first)
  s.subscribe((v) => localStorage.setItem(name, v))
  return s
}

/** dialect is the tool in whose words commands are shown. */
export const dialect = kept<"mainstay" | "crm" | "pcs">("dialect", "mainstay")

/** tongue is the language of the page. */
export const tongue = kept<"en" | "de">("tongue", "en")

/** hand is whether this page may change something. A phone in a pocket begins by looking. */
export const hand = kept<"look" | "act">("hand", small.matches ? "look" : "act")

/** locked says why nothing can be changed, or "" if it can. */
export const locked = computed<"" | "user" | "look" | "stale" | "quorum">(() => {
  const o = overview.value
  // A slow node locks nothing: it checks each plan against its current state anyway.
  if (!o || (stale.value && failing.value) || silence.value > unreachable) return "stale"
  if (o.me.mode === "look" || !o.me.may?.length) return "user"
  if (hand.value === "look") return "look"
  return o.quorum.quorate ? "" : "quorum"
})
