// A running drill or rolling maintenance, announced on every page.
import { useFetched } from "./fetched"
import { Glyph } from "./glyph"
import { route, to } from "./route"
import { w } from "./words"
import type { Procedure, ProcedureStep, Replies } from "./wire"

export const finishedSteps = (p: Procedure) => (p.steps ?? []).filter((s) => s.state !== "planned" && s.state !== "running").length

export function RunningProcedure() {
  const { value } = useFetched<Replies["GET /v1/procedures"]>(route.value.page === "procedures" ? "" : "/v1/procedures", "", 4000)
  const p = value?.find((x) => x.state === "running")
  if (!p) return null
  return (
    <p class="banner headline" role="status">
      <Glyph of="busy" />
      <a href={to("procedures")}>{w.procedures.kinds[p.kind]}, {w.procedures.progress(finishedSteps(p), p.steps?.length ?? 0)}: {p.summary}</a>
    </p>
  )
}

/** The resources that a finished step has moved or stopped without a client's test. */
export function untestedResources(s: ProcedureStep): string[] {
  if (s.state !== "passed") return []
  return s.verified?.length ? s.untested ?? [] : [...s.services ?? [], ...s.stops ?? []]
}

/** Whether a procedure had no failure, but has not shown that clients were served. */
export function isUntested(p: Procedure): boolean {
  const steps = [...p.steps ?? [], ...p.final_move ? [p.final_move] : []]
  const isTested = steps.some((s) => s.verified?.length) && steps.every((s) => untestedResources(s).length === 0)
  return p.state === "passed" && !isTested
}
