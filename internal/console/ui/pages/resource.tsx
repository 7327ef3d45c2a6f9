// All about one resource: why it is where it is, its operations, parameters and text.
import type { ComponentChildren } from "preact"
import { useEffect, useState } from "preact/hooks"
import { at, post } from "../api"
import { Boundary } from "../boundary"
import { Evidence } from "../evidence"
import { useFetched } from "../fetched"
import { ago, known, span } from "../format"
import { Glyph } from "../glyph"
import { cellOf, find } from "../matrix"
import { propose } from "../plan"
import { Trouble } from "../planview"
import { InTheWay, ResourceBody } from "../panel"
import { report, route, to } from "../route"
import { conceal, hasSecrets, inputType, isSecret, Reveal } from "../secrets"
import { locked, now, overview } from "../state"
import { w } from "../words"
import { read } from "../xml"
import { InReport } from "./report"
import { objects } from "./text"
import type { Agent, Explanation, NodeScore, Replies, Timing, Translated } from "../wire"

export default function ResourcePage() {
  const o = overview.value!
  const id = route.value.args[0] ?? ""
  const then = route.value.query.get("at") ?? ""
  const r = find(o.resources, id)
  // The past has resources that are gone, and a report those of another cluster.
  if (then && (report.value || !r)) {
    return <article class="stack">{report.value && <InReport />}<h1 class="sentence">{id}</h1><Places id={id} version="" then={then} /></article>
  }
  if (!r) return <p class="empty">{w.nothingFound(id)}</p>
  return (
    <article class="resource">
      <h1 class="sentence"><span>{r.id}</span></h1>
      <div class="columns">
        <div class="first"><Boundary><ResourceBody r={r} o={o} /></Boundary></div>
        <div>
          <Boundary><Places id={r.configured} version={o.version} then={then} /></Boundary>
          <Boundary><Evidence resource={r.configured} /></Boundary>
          <Boundary><Operations id={r.configured} version={o.version} /></Boundary>
          {r.agent && <Boundary><Parameters id={r.configured} agent={r.agent} version={o.version} /></Boundary>}
          <Boundary><Text id={r.configured} version={o.version} /></Boundary>
          <Boundary><Touched id={r.configured} version={o.version} /></Boundary>
        </div>
      </div>
    </article>
  )
}

export function Part({ title, tools, children }: { title: string; tools?: ComponentChildren; children: ComponentChildren }) {
  return <section class="part"><header><h2>{title}</h2>{tools}</header>{children}</section>
}

/** Places tells why it is where it is, or where it was before a past transition. */
function Places({ id, version, then }: { id: string; version: string; then: string }) {
  const { value, problem } = useFetched<Explanation>(at`/v1/explain/${id}` + (then && at`?at=${then}&report=${report.value}`), then ? "" : version)
  if (problem) return <Trouble problem={problem} />
  if (!value) return null
  return (
    <Part title={then ? w.whyWhereThen(then) : w.whyWhere}>
      {then && <p>{value.headline} {!report.value && <a href={to("resource", [id])}>{w.whyNow}</a>}</p>}
      {value.answer && !value.why?.list.length && <p>{value.answer}</p>}
      <Explained x={value} past={then !== ""} />
    </Part>
  )
}

/** Explained shows the scores of a resource, and then those of its parts. */
function Explained({ x, past }: { x: Explanation; past: boolean }) {
  return (
    <>
      {x.why && <InTheWay why={x.why} />}
      {x.waits.length > 0 && <p>{w.waits}: {x.waits.join("; ")}</p>}
      {x.nodes.length > 0 && (
        <table class="scores">
          <thead><tr><th>{w.node}</th><th class="number">{w.score}</th><th>{w.reasons}</th></tr></thead>
          <tbody>{x.nodes.map((n) => <Score n={n} resource={past ? "" : x.resource} key={n.node} />)}</tbody>
        </table>
      )}
      {x.general.length > 0 && <p class="faint">{w.everywhere}: {x.general.map((g) => `${g.amount} ${g.text}`.trim()).join("; ")}</p>}
      {x.changes.length > 0 && (
        <>
          <h3>{w.wouldMove}</h3>
          <ul class="changes">{x.changes.map((c) => <li key={c.source + c.text}>{w.wouldGo(c.node, c.text)}</li>)}</ul>
        </>
      )}
      {x.closed && <p>{w.noneWouldMove(x.closed)}</p>}
      {x.notes.map((n) => <p key={n.text}>{n.text}<small>{n.remedy}</small></p>)}
      {x.parts.map((p) => (
        <details key={p.resource}>
          <summary>{p.headline || p.resource}</summary>
          <Explained x={p} past={past} />
        </details>
      ))}
    </>
  )
}

/** Score marks the resource's node like its cell on the overview. Without a resource, the mark claims no state. */
function Score({ n, resource }: { n: NodeScore; resource: string }) {
  const c = n.here && resource ? cellOf(overview.value!, resource, n.node) : undefined
  return (
    <tr class={n.here ? "here" : ""}>
      <th scope="row">{n.here && <Glyph of={c?.shape || "fold"} />}{n.node}{n.here && <small>{c?.word || w.here}</small>}</th>
      <td class="number">{n.score || "–"}{n.promotion && <small>{w.promotionScore(n.promotion)}</small>}</td>
      <td>{n.reasons.map((x) => <span class="reason" key={x.source + x.text}><b>{x.amount}</b> {x.text}</span>)}</td>
    </tr>
  )
}

function Operations({ id, version }: { id: string; version: string }) {
  const { value } = useFetched<Timing[]>(at`/v1/timings/${id}`, version)
  if (!value) return null
  return (
    <Part title={w.operations}>
      {value.length === 0 ? <p class="faint">{w.noRuns}</p> : (
        <table class="plain timings" tabIndex={0}>
          <thead><tr><th>{w.operation}</th><th>{w.node}</th><th>{w.resultSince}</th><th class="number">{w.took}</th><th>{w.ofTimeout}</th><th>{w.result}</th></tr></thead>
          <tbody>{value.map((t) => <Run t={t} key={t.resource + t.node + t.task + t.interval_ms + t.at} />)}</tbody>
        </table>
      )}
    </Part>
  )
}

function Run({ t }: { t: Timing }) {
  const share = t.timeout_ms ? Math.min(1, t.ms / t.timeout_ms) : 0
  // A recurring operation reports only changes, and an unclean node reports nothing.
  const outdated = t.ok && t.interval_ms > 0 && overview.value!.nodes.some((n) => n.name === t.node && n.unclean)
  return (
    <tr>
      <th scope="row">{t.interval_ms ? w.every(t.task, span(t.interval_ms)) : t.task}</th>
      <td>{t.node}</td>
      <td>{known(t.at) ? ago(t.at, now.value) : "–"}</td>
      <td class="number">{w.milliseconds(t.ms)}</td>
      <td class={"bar" + (share > 0.7 ? " down" : "")}>{t.timeout_ms ? <><i style={{ width: `${Math.max(1, share * 100)}px` }} /> {w.percent(share)}</> : w.noTimeout}</td>
      <td class={t.ok ? "" : "down"}><Glyph of={outdated ? "unknown" : t.ok ? "started" : "failed"} size={12} /> {outdated ? w.notKnown : t.ok ? w.ok : w.code(t.rc)}</td>
    </tr>
  )
}

function Parameters({ id, agent, version }: { id: string; agent: string; version: string }) {
  const { value: about } = useFetched<Agent>(at`/v1/agents/${agent}`)
  const [set, setSet] = useState<Record<string, string> | null>(null)
  const [edited, edit] = useState<Record<string, string>>({})
  useEffect(() => {
    read(at`/v1/cib?xpath=${`//primitive[@id='${id}']`}`).then((doc) => {
      const pairs = doc?.querySelectorAll("primitive > instance_attributes > nvpair") ?? []
      setSet(Object.fromEntries([...pairs].map((p) => [p.getAttribute("name") ?? "", p.getAttribute("value") ?? ""])))
    })
  }, [id, version])
  if (!set) return null
  const known = about?.parameters ?? []
  const shown = [...known.filter((p) => p.name in set || p.required), ...Object.keys(set).filter((n) => !known.some((p) => p.name === n)).map((name) => ({ name }))]
  const rest = known.filter((p) => !shown.includes(p))
  const valueOf = (name: string) => edited[name] ?? set[name] ?? ""
  const field = (p: { name: string; short?: string; long?: string; default?: string; required?: boolean }) => (
    <label key={p.name} title={p.long}>
      <code>{p.name}</code>
      <input {...inputType(p.name, valueOf(p.name))} value={valueOf(p.name)} placeholder={p.default && w.defaults(p.default)} readOnly={locked.value === "user" || locked.value === "look"} spellcheck={false}
        onInput={(e) => edit({ ...edited, [p.name]: e.currentTarget.value })} />
      <small>{p.short}{p.required && `, ${w.required}`}</small>
    </label>
  )
  const changed = Object.entries(edited).filter(([name, value]) => value !== (set[name] ?? ""))
  const submit = (e: SubmitEvent) => {
    e.preventDefault()
    propose({ command: ["pcs", "resource", "update", id, ...changed.map(([name, value]) => `${name}=${value}`)] })
  }
  return (
    <Part title={w.parameters} tools={[...shown, ...rest].some((p) => valueOf(p.name) && isSecret(p.name, valueOf(p.name))) && <Reveal />}>
      <form class="parameters" onSubmit={submit}>
        {shown.length === 0 && <p class="faint">{w.noParameters}</p>}
        {shown.map(field)}
        {rest.length > 0 && <details><summary>{w.otherParameters(rest.length)}</summary>{rest.map(field)}</details>}
        {changed.length > 0 && <button class="main" disabled={locked.value !== ""}>{w.showPlan}</button>}
      </form>
    </Part>
  )
}

/** Text shows the lines of the configuration that name the resource: itself and its constraints. */
function Text({ id, version }: { id: string; version: string }) {
  const [text, set] = useState("")
  useEffect(() => {
    post<Translated>("/v1/text", {}).then((t) => set(objects(t.text).filter((x) => x.words.includes(id)).map((x) => x.text).join("\n")), () => set(""))
  }, [id, version])
  return text ? <Part title={w.configured} tools={hasSecrets(text) && <Reveal />}><pre class="diff" tabIndex={0}>{conceal(text)}</pre></Part> : null
}

function Touched({ id, version }: { id: string; version: string }) {
  const { value } = useFetched<Replies["GET /v1/history"]>(at`/v1/history?limit=10&resource=${id}`, version)
  if (!value?.length) return null
  return (
    <Part title={w.transitions}>
      <ul class="touched">
        {value.map((t) => (
          <li key={t.key}><a href={to("history", [t.key])}>{ago(t.started, now.value)}</a> {t.trigger}</li>
        ))}
      </ul>
    </Part>
  )
}
