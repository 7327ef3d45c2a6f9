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

/** quiet is how long a state may be shown before it is old. */
const quiet = 5000

export const stale = computed(() => now.value - offset.value - heard.value > quiet)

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

/** tongue is the language of the page's own texts. What the cluster says is English. */
export const tongue = kept<"en" | "de">("tongue", "en")

/** hand is whether this page may change something. A phone in a pocket begins by looking. */
export const hand = kept<"look" | "act">("hand", small.matches ? "look" : "act")

/** locked says why nothing can be changed, or "" if it can. */
export const locked = computed<"" | "user" | "look" | "stale" | "quorum">(() => {
  const o = overview.value
  if (!o || stale.value) return "stale"
  if (o.me.mode === "look" || o.me.may.length === 0) return "user"
  if (hand.value === "look") return "look"
  return o.quorum.quorate ? "" : "quorum"
})
