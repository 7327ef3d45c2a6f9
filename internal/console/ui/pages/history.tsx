// What happened: transitions of all coordinators, put together as incidents; the matrix of any
// moment; the difference of two.
import { useEffect, useMemo, useState } from "preact/hooks"
import { at, get } from "../api"
import { useFetched } from "../fetched"
import { ago, away, clock, known } from "../format"
import { Glyph } from "../glyph"
import { Matrix } from "../matrixview"
import { problemOf, propose } from "../plan"
import { Diff, Outages, PlanView, Trouble } from "../planview"
import { go, report, route, to } from "../route"
import { locked, now, overview } from "../state"
import { w } from "../words"
import { Measured } from "./availability"
import { InReport, ReportButtons } from "./report"
import type { Difference, Moment, OpenedReport, Problem, Replies, Transition } from "../wire"

/** pause is how long, in milliseconds, the cluster rests between two incidents. */
const pause = 60_000

/** incidents puts transitions together that follow each other closely, newest first. */
function incidents(list: Transition[]): Transition[][] {
  const out: Transition[][] = []
  for (const t of list) {
    const later = out.at(-1)?.at(-1)
    const end = known(t.ended) ? t.ended : t.started
    if (later && Date.parse(later.started) - Date.parse(end) < pause) out.at(-1)!.push(t)
    else out.push([t])
  }
  return out
}

/** visited is when this browser last looked at the history, before it was opened now. */
function useVisit(): number {
  const [before] = useState(() => Number(localStorage.getItem("visited") ?? 0))
  useEffect(() => localStorage.setItem("visited", String(Date.now())), [])
  return before
}

/** moment is the address of a transition, and of the one to compare it with. */
const moment = (key = "", until = "") => to("history", key ? [key] : [], { to: until, report: report.value })

export default function HistoryPage() {
  const own = useFetched<Replies["GET /v1/history"]>(report.value ? "" : "/v1/history?limit=300", overview.value!.version)
  const opened = useFetched<OpenedReport>(report.value && at`/v1/reports/${report.value}`)
  const list = own.value === null ? [] : own.value ?? opened.value?.transitions
  const problem = own.problem ?? opened.problem
  return (
    <div class="stack">
      {opened.value ? <InReport name={opened.value.name} /> : <ReportButtons />}
      {problem && <Trouble problem={problem} />}
      {list && <Timeline list={list} />}
    </div>
  )
}

function Timeline({ list }: { list: Transition[] }) {
  const visited = useVisit()
  const key = route.value.args[0] ?? ""
  const groups = useMemo(() => incidents(list), [list])
  if (list.length === 0) return <p class="empty">{w.nothingYet}</p>
  return (
    <div class="history">
      <Slider list={list} at={key} />
      <div class="columns">
        <ol class="incidents">
          {groups.map((g) => <Incident list={g} chosen={key} fresh={Date.parse(g[0]!.started) > visited} key={g.at(-1)!.key} />)}
        </ol>
        <div>{key ? <Then key={key} of={key} list={list} /> : <p class="empty">{w.momentHint}</p>}</div>
      </div>
    </div>
  )
}

/** Slider goes through the moments, oldest left. */
function Slider({ list, at: key }: { list: Transition[]; at: string }) {
  const index = list.findIndex((t) => t.key === key)
  const here = index < 0 ? undefined : list[index]
  return (
    <label class="slider">
      {w.moment} <b>{here ? clock(here.started, now.value) : w.nowWord}</b>
      <input type="range" min={0} max={list.length - (report.value ? 1 : 0)} value={index < 0 ? list.length : list.length - 1 - index} aria-valuetext={here ? clock(here.started, now.value) : w.nowWord}
        onInput={(e) => {
          const t = list[list.length - 1 - Number(e.currentTarget.value)]
          go(moment(t?.key), true)
        }} />
    </label>
  )
}

/** Incident tells a chain: what began it, what was decided, how it ended. */
function Incident({ list, chosen, fresh }: { list: Transition[]; chosen: string; fresh: boolean }) {
  const first = list.at(-1)!
  const last = list[0]!
  const failed = list.flatMap((t) => t.failed ?? [])
  const took = known(last.ended) ? away((Date.parse(last.ended) - Date.parse(first.started)) / 1000) : w.running
  return (
    <li class={fresh ? "fresh" : ""}>
      <h2>
        <Glyph of={!known(last.ended) ? "busy" : failed.length ? "warn" : "started"} />
        {ago(first.started, now.value)}{last.ended !== first.started && `, ${took}`}{fresh && <span class="unseen">, {w.sinceVisit}</span>}
      </h2>
      <ol>
        {[...list].reverse().map((t) => (
          <li key={t.key}>
            <a href={moment(t.key)} aria-current={t.key === chosen ? "true" : undefined}>{t.key}</a> {t.trigger}
            {(t.summary ?? []).slice(0, 6).map((s) => <span key={s}>{s}</span>)}
            {(t.summary ?? []).length > 6 && <span>… {w.steps(t.actions)}</span>}
            {(t.failed ?? []).map((f) => <b class="down" key={f}><Glyph of="failed" size={12} /> {f}</b>)}
          </li>
        ))}
      </ol>
    </li>
  )
}

/** Then shows the matrix of a moment, and what is different at another one. */
function Then({ of, list }: { of: string; list: Transition[] }) {
  const { value, problem } = useFetched<Moment>(at`/v1/moments/${of}?report=${report.value}`)
  const until = route.value.query.get("to") ?? ""
  const { value: diff } = useFetched<Difference>(at`/v1/difference?from=${of}&to=${until}&report=${report.value}`, overview.value!.version)
  const [refused, refuse] = useState<Problem | null>(null)
  const putBack = () =>
    get<Transition>(at`/v1/history/${of}`).then((t) => propose({ text: t.input ?? "", replace: true }), (e) => refuse(problemOf(e)))
  if (problem) return <Trouble problem={problem} />
  if (!value) return null
  const estimate = <Outages list={value.outages} title={w.wereAway} why />
  return (
    <>
      <h2>{of === "cib.xml" ? w.atReport : w.before(of)} <small>{ago(value.transition.started, now.value)}</small></h2>
      {report.value ? estimate : <Measured during={value.transition}>{estimate}</Measured>}
      <Matrix state={value} still then={of} />
      <label class="until">
        {w.compareWith}
        <select value={until} onChange={(e) => go(moment(of, e.currentTarget.value), true)}>
          <option value="">{report.value ? w.reportEnd : w.nowWord}</option>
          {list.filter((t) => t.key !== of).map((t) => <option value={t.key} key={t.key}>{clock(t.started, now.value)} {t.key}</option>)}
        </select>
      </label>
      {diff && <Between d={diff} />}
      {diff?.diff && !report.value && <div class="buttons"><button type="button" disabled={locked.value !== ""} onClick={putBack}>{w.putBack}</button></div>}
      {refused && <Trouble problem={refused} />}
      <PlanView />
    </>
  )
}

function Between({ d }: { d: Difference }) {
  if (!d.diff && d.moved.length + d.nodes.length === 0) return <p class="faint">{w.noDifference}</p>
  return (
    <div class="effects">
      {d.nodes.length > 0 && <ul>{d.nodes.map((n) => <li key={n}>{n}</li>)}</ul>}
      {d.moved.length > 0 && (
        <ul class="steps">{d.moved.map((m) => <li key={m.resource}><b>{m.resource}</b> {w.verbs[m.verb] ?? m.verb} {m.detail}</li>)}</ul>
      )}
      {d.diff && <Diff text={d.diff} />}
    </div>
  )
}
