// What happened: a timeline with a lane for each node, the incidents, and then everything else.
// Selecting a transition shows the cluster before it, and what is different at another time.
import { useEffect, useMemo, useRef, useState } from "preact/hooks"
import { at, get } from "../api"
import { Evidence } from "../evidence"
import { useFetched } from "../fetched"
import { ago, away, clock, known } from "../format"
import { Glyph, ofLevel } from "../glyph"
import { Matrix } from "../matrixview"
import { problemOf, propose } from "../plan"
import { Diff, Outages, PlanView, Trouble } from "../planview"
import { go, report, route, to } from "../route"
import { locked, now, overview } from "../state"
import { w } from "../words"
import { Measured } from "./availability"
import { bySeverity, episodes, happenings, type Episode } from "./episodes"
import { Lanes } from "./lanes"
import { InReport, ReportButtons } from "./report"
import type { Difference, Moment, OpenedReport, Problem, Replies, Transition } from "../wire"

/** visited is when this browser last looked at the history, before it was opened now. */
function useVisit(): number {
  const [before] = useState(() => Number(localStorage.getItem("visited") ?? 0))
  useEffect(() => localStorage.setItem("visited", String(Date.now())), [])
  return before
}

/** zoom is the period of the timeline: "" for all, a number of hours, or "selected" for the episode of the selected transition. */
const zoom = () => route.value.query.get("zoom") ?? ""

/** moment is the address of a transition, and of the one to compare it with. */
const moment = (key = "", until = "", period = zoom()) => to("history", key ? [key] : [], { to: until, zoom: key || period !== "selected" ? period : "", report: report.value })

export default function HistoryPage() {
  const own = useFetched<Replies["GET /v1/history"]>(report.value ? "" : "/v1/history?limit=300", overview.value!.version)
  const opened = useFetched<OpenedReport>(report.value && at`/v1/reports/${report.value}`)
  const list = own.value === null ? [] : own.value ?? opened.value?.transitions
  const problem = own.problem ?? opened.problem
  return (
    <div class="stack">
      {opened.value ? <InReport name={opened.value.name} /> : <ReportButtons />}
      {problem && <Trouble problem={problem} />}
      {list && (list.length ? <History list={list} /> : <p class="empty">{w.nothingYet}</p>)}
    </div>
  )
}

function History({ list }: { list: Transition[] }) {
  const visited = useVisit()
  const key = route.value.args[0] ?? ""
  const all = useMemo(() => episodes(list), [list])
  const incidents = all.filter((e) => e.level !== "ok"), routine = all.filter((e) => e.level === "ok")
  const rows = (some: Episode[]) => (
    <ol class="episodes">{some.map((e) => <Row e={e} chosen={key} fresh={visited > 0 && e.until > visited} key={e.transitions[0]!.key} />)}</ol>
  )
  return (
    <div class="history stack">
      <Timeline all={all} chosen={key} />
      <Slider list={list} at={key} />
      {key && <Selected key={key} of={key} list={list} />}
      <h2>{w.timeline.incidents(incidents.length)}</h2>
      {incidents.length ? rows(incidents) : <p class="faint">{w.timeline.noIncidents}</p>}
      {routine.length > 0 && <><h2>{w.timeline.routine(routine.length)}</h2>{rows(routine)}</>}
    </div>
  )
}

const hours = [1, 24, 7 * 24]

function Timeline({ all, chosen }: { all: Episode[]; chosen: string }) {
  const o = overview.value!
  const selected = all.find((e) => e.transitions.some((t) => t.key === chosen))
  // The clock is read once for each list, so that no mark moves away from under the pointer.
  const end = useMemo(() => Math.max(all[0]!.until, report.value ? 0 : now.peek()), [all])
  const recent = hours.find((h) => String(h) === zoom())
  const [from, until] = selected && zoom() === "selected" ? [selected.from, selected.until] : [recent ? end - recent * 3_600_000 : all.at(-1)!.from, end]
  const margin = Math.max(1000, (until - from) / 50)
  const nodes = report.value ? [] : o.nodes.filter((n) => n.kind === "member").map((n) => n.name)
  const periods = [...hours.map((h) => [String(h), h > 24 ? w.days(h / 24) : w.hours(h)]), ["", w.timeline.all], ...(selected ? [["selected", w.timeline.selected]] : [])]
  return (
    <>
      <p class="buttons periods">
        {periods.map(([value, label]) => <a href={moment(chosen, "", value)} aria-current={value === zoom() ? "true" : undefined} key={value}>{label}</a>)}
        <span class="faint">{clock(from, end)} – {clock(until, end)}</span>
      </p>
      <Lanes happenings={all.flatMap((e) => e.happenings)} nodes={nodes} from={from - margin} until={until + margin} chosen={chosen} link={moment} />
    </>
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

/** named is how many effects and causes the line of an episode names. */
const named = 4

const firstFew = (texts: string[]) => {
  const distinct = [...new Set(texts)]
  return distinct.slice(0, named).join("; ") + (distinct.length > named ? "; …" : "")
}

/** Row is an episode in one line, which opens into its transitions. */
function Row({ e, chosen, fresh }: { e: Episode; chosen: string; fresh: boolean }) {
  const first = e.transitions[0]!, running = !known(e.transitions.at(-1)!.ended)
  const causes = firstFew(e.transitions.map((t) => t.trigger))
  const effects = (faults: boolean) => firstFew(e.happenings.filter((h) => h.node && (h.level !== "ok") === faults).sort(bySeverity).map((h) => `${h.node}: ${h.text}`))
  return (
    <li class={e.level}>
      <details>
        <summary>
          <Glyph of={running ? "busy" : ofLevel[e.level]} />
          <time>{ago(first.started, now.value)}</time>
          <span class="what"><b>{effects(true) || causes}</b><small>{e.level === "ok" ? effects(false) : causes}</small></span>
          <span class="faint">{fresh && <b class="fresh" title={w.sinceVisit}>{w.timeline.fresh} </b>}{running ? w.running : away((e.until - e.from) / 1000)}</span>
        </summary>
        <ol>
          {e.transitions.map((t) => (
            <li key={t.key}>
              <time>{clock(t.started, e.from)}</time>
              <p><a href={moment(t.key)} aria-current={t.key === chosen ? "true" : undefined}>{t.key}</a> {t.trigger}</p>
              <Actions t={t} most={6} />
            </li>
          ))}
        </ol>
      </details>
    </li>
  )
}

function Actions({ t, most }: { t: Transition; most: number }) {
  const summary = t.summary ?? []
  return (
    <ul class="decided">
      {summary.slice(0, most).map((s) => <li key={s}>{s}</li>)}
      {summary.length > most && <li>… {w.steps(t.actions)}</li>}
      {(t.failed ?? []).map((f) => <li class="down" key={f}><Glyph of="failed" size={12} /> {f}</li>)}
    </ul>
  )
}

/** Selected has the cause and the actions of one transition, and the cluster before it. */
function Selected({ of, list }: { of: string; list: Transition[] }) {
  const t = list.find((x) => x.key === of)
  const head = useRef<HTMLElement>(null)
  useEffect(() => head.current!.scrollIntoView({ block: "nearest" }), [])
  return (
    <section class="selected stack" aria-label={of}>
      <header ref={head}>
        <h2>{t && <Glyph of={ofLevel[happenings(t)[0]!.level]} />} {t?.trigger ?? of} {t && <small>{ago(t.started, now.value)}</small>}</h2>
        <a href={moment()}>{w.close}</a>
      </header>
      {t && <Actions t={t} most={30} />}
      {t && !report.value && <Evidence transition={of} />}
      <Then of={of} list={list} />
    </section>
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
      {report.value ? estimate : <Measured during={value.transition}>{estimate}</Measured>}
      <h3>{of === "cib.xml" ? w.atReport : w.before(of)}</h3>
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
