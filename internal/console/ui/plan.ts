// From a click to a change: the plan is shown first, and only what was shown is done.
import { signal } from "@preact/signals"
import { at, post, Refusal } from "./api"
import { line } from "./format"
import { soon } from "./live"
import { track } from "./outcome"
import { overview } from "./state"
import { w } from "./words"
import type { Applied, Plan, Problem } from "./wire"

/** Change is what POST /v1/plans takes. */
export interface Change {
  command?: string[]
  text?: string
  replace?: boolean
  /** base: the configuration that the text was made from; later changes by others are kept */
  base?: string
}

export interface Proposal {
  change: Change
  /** said: the command line, known before the plan is */
  said: string
  /** glance: it was asked for by pointing at something, so nothing may take the focus */
  glance: boolean
  /** word that must be typed first, for what cannot be taken back */
  typed: string
  state: "asking" | "shown" | "applying" | "overtaken" | "refused"
  plan?: Plan
  problem?: Problem
}

/** proposal is the one change that is being considered. */
export const proposal = signal<Proposal | null>(null)

/** inForce is the text that was last put into force from this page. */
export const inForce = signal("")

let asking: AbortController | undefined

/** propose asks what a change would do. A newer question takes the place of an older one. */
export async function propose(change: Change, typed = "", glance = false) {
  asking?.abort()
  const mine = (asking = new AbortController())
  const first: Proposal = { change, said: change.command ? line(change.command) : "", typed, glance, state: "asking" }
  proposal.value = first
  try {
    const plan = await post<Plan>("/v1/plans", change, mine.signal)
    if (asking === mine) proposal.value = { ...first, state: "shown", plan, said: plan.command || first.said }
  } catch (e) {
    if (asking === mine) proposal.value = { ...first, state: "refused", problem: problemOf(e) }
  }
}

export function drop() {
  asking?.abort()
  asking = undefined
  proposal.value = null
}

/** problemOf says why something has no answer. */
export function problemOf(e: unknown): Problem {
  if (e instanceof Refusal) return e.problem
  return { kind: "unavailable", message: w.noAnswer(overview.value?.self ?? w.theNode), remedy: w.tryLater } as Problem
}

/** carryOut applies the plan that is shown. If it was overtaken, the new one is shown instead. */
export async function carryOut() {
  const p = proposal.value
  if (!p?.plan || p.state === "applying") return
  const applying: Proposal = (proposal.value = { ...p, state: "applying" })
  const before = overview.value!
  try {
    const done = await post<Applied>(at`/v1/plans/${p.plan.id}/apply`, {})
    track(p.said, p.change.command ?? [], p.plan, done, before)
    if (p.change.text) inForce.value = p.change.text
    if (proposal.value === applying) proposal.value = null // else the user is previewing the next change
    soon()
  } catch (e) {
    const newer = e instanceof Refusal && e.status === 409 && (e.body as Plan).actions ? (e.body as Plan) : undefined
    proposal.value = newer ? { ...p, plan: newer, state: "overtaken" } : { ...p, state: "refused", problem: problemOf(e) }
  }
}
