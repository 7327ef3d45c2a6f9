// Orders, colocations and locations in one picture, with the present states. Two resources are
// tied by choosing one after the other, or by dragging; each choice shows its plan first.
import { useEffect, useMemo, useState } from "preact/hooks"
import { Glyph, ofLevel } from "../glyph"
import * as later from "../later"
import { above } from "../matrix"
import { drop, proposal, propose } from "../plan"
import { PlanView } from "../planview"
import { Lock } from "../panel"
import { pick } from "../route"
import { configured, locked, narrow, overview } from "../state"
import { w } from "../words"
import { read } from "../xml"
import { ties, wishes, type Tie, type Wish } from "./ties"
import type Dagre from "@dagrejs/dagre"
import type { Overview, ResourceShown } from "../wire"

interface Box {
  r: ResourceShown
  x: number
  y: number
  width: number
  height: number
  wishes: Wish[]
}

interface Picture {
  boxes: Box[]
  lines: { tie: Tie; points: { x: number; y: number }[] }[]
  width: number
  height: number
}

const rowHeight = 20

/** layout places the tied resources, from left to right, or down a phone; members of a group stand
    in its box. */
function layout(dagre: typeof Dagre, down: boolean, o: Overview, list: Tie[], places: Wish[]): Picture {
  const g = new dagre.graphlib.Graph({ multigraph: false })
  g.setGraph({ rankdir: down ? "TB" : "LR", nodesep: 18, ranksep: down ? 40 : 70, marginx: 8, marginy: 8 })
  g.setDefaultEdgeLabel(() => ({}))
  const outer = (id: string) => above(o.resources, id)[0]?.id ?? ""
  const known = list.map((t) => ({ ...t, from: outer(t.from), to: outer(t.to) })).filter((t) => t.from && t.to && t.from !== t.to)
  const boxes: Box[] = []
  for (const r of o.resources) {
    const mine = places.filter((p) => outer(p.resource) === r.id)
    const members = r.kind === "group" ? r.members.length : 0
    const longest = Math.max(r.id.length + 4, r.places.map((p) => p.node).join(", ").length + 6, ...r.members.map((m) => (r.kind === "group" ? m.id.length + 5 : 0)), ...mine.map((p) => p.node.length + p.score.length + 3))
    const box = { r, x: 0, y: 0, width: Math.min(300, 30 + longest * 7.4), height: 34 + rowHeight * (1 + members + mine.length), wishes: mine }
    boxes.push(box)
    g.setNode(r.id, { width: box.width, height: box.height })
  }
  known.forEach((t) => g.setEdge(t.from, t.to))
  dagre.layout(g)
  for (const b of boxes) {
    const at = g.node(b.r.id)
    Object.assign(b, { x: at.x - b.width / 2, y: at.y - b.height / 2 })
  }
  const size = g.graph()
  return { boxes, lines: known.map((tie) => ({ tie, points: g.edge(tie.from, tie.to).points })), width: size.width ?? 0, height: size.height ?? 0 }
}

export default function RelationsPage() {
  const o = overview.value!
  const [doc, setDoc] = useState<Document | null>(null)
  const [dagre, setDagre] = useState<{ use: typeof Dagre } | null>(null)
  const [first, setFirst] = useState("")
  const [second, setSecond] = useState("")
  useEffect(() => void read("/v1/cib?scope=constraints").then(setDoc), [configured.value])
  useEffect(() => {
    // If it is not there any more, the node was upgraded and has a newer page.
    later.dagre().then((use) => setDagre({ use }), () => location.reload())
  }, [])
  const shape = o.resources.map((r) => r.id + r.members.length).join()
  const picture = useMemo(() => dagre && doc && layout(dagre.use, narrow.value, o, ties(doc), wishes(doc)), [dagre, doc, shape, narrow.value])
  const choose = (id: string) => {
    if (!first || first === id) setFirst(first === id ? "" : id)
    else setSecond(id)
  }
  const pair = (a: string, b: string) => {
    setFirst(a)
    setSecond(b)
  }
  const done = () => {
    drop()
    setFirst("")
    setSecond("")
  }
  if (!picture) return null
  return (
    <div class="relations">
      <p class="faint">{first && !second ? w.chooseSecond(first) : w.relationsHint}</p>
      {picture.lines.length === 0 && <p>{w.noRelations}</p>}
      <Lock o={o} />
      {first && second && <Choice a={first} b={second} onClose={done} />}
      <div class="scroller" tabIndex={0}>
        <svg width={picture.width} height={picture.height} role="group" aria-label={w.pages["relations"]}>
          <defs>
            <marker id="arrow" viewBox="0 0 10 10" refX="9" refY="5" markerWidth="8" markerHeight="8" orient="auto-start-reverse"><path d="M0 0 10 5 0 10z" /></marker>
          </defs>
          {picture.lines.map((l) => <Line {...l} key={l.tie.ids.join()} />)}
          {picture.boxes.map((b) => (
            <Node b={b} now={o.resources.find((r) => r.id === b.r.id) ?? b.r} chosen={b.r.id === first || b.r.id === second} onChoose={choose} onPair={pair} key={b.r.id} />
          ))}
        </svg>
      </div>
      {/* The same for those who cannot see the picture. */}
      <ul class="unseen">{picture.lines.map(({ tie: t }) => <li key={t.ids.join()}>{told(t)}</li>)}</ul>
    </div>
  )
}

function told(t: Tie): string {
  const [a, b] = [t.to, t.from]
  if (t.together < 0) return w.neverWith(a, b)
  if (t.order && t.together) return w.bothOf(a, b)
  return t.order ? w.startsAfter(a, b) : w.runsWith(a, b)
}

/** Line draws an order as an arrow, a colocation as a double line, a ban as a crossed one. */
function Line({ tie, points }: Picture["lines"][number]) {
  const d = points.map((p, i) => `${i ? "L" : "M"}${p.x.toFixed(1)} ${p.y.toFixed(1)}`).join("")
  const middle = points[Math.floor(points.length / 2)]!
  return (
    <g class={"tie" + (tie.soft ? " soft" : "")}>
      <title>{`${told(tie)} (${tie.ids.join(", ")})`}</title>
      {tie.together !== 0 && <path d={d} class="outer" />}
      {tie.together !== 0 && <path d={d} class="inner" />}
      {(tie.order || tie.together === 0) && <path d={d} class="order" marker-end="url(#arrow)" />}
      {tie.together < 0 && <path d={`M${middle.x - 7} ${middle.y - 7}l14 14m0-14l-14 14`} class="cross" />}
    </g>
  )
}

/** dragged is the resource under the pointer when it was pressed. */
let dragged = ""

interface NodeProps {
  b: Box
  now: ResourceShown
  chosen: boolean
  onChoose: (id: string) => void
  onPair: (a: string, b: string) => void
}

function Node({ b, now, chosen, onChoose, onPair }: NodeProps) {
  const places = now.places.map((p) => p.node).join(", ")
  const lines = [places ? w.on(places) : w.notRunning, ...(b.r.kind === "group" ? b.r.members.map((m) => m.id) : []), ...b.wishes.map((x) => `${x.node}: ${x.score}`)]
  const act = () => (locked.value ? pick(b.r.configured, "") : onChoose(b.r.id))
  return (
    <g class={"box " + now.level + (chosen ? " chosen" : "")} transform={`translate(${b.x} ${b.y})`} role="button" tabindex={0} aria-pressed={chosen} onClick={act}
      onKeyDown={(e) => { if (e.key === "Enter" || e.key === " " || e.key === "c") { e.preventDefault(); act() } }}
      onPointerDown={() => (dragged = b.r.id)}
      onPointerUp={() => { if (dragged && dragged !== b.r.id && !locked.value) onPair(dragged, b.r.id); dragged = "" }}>
      <rect width={b.width} height={b.height} rx={6} />
      <svg x={9} y={9} width={16} height={16}><Glyph of={now.level === "ok" ? "started" : (ofLevel[now.level] ?? "unknown")} /></svg>
      <text x={30} y={21} class="name">{b.r.id}</text>
      {lines.map((l, i) => <text x={30} y={21 + rowHeight * (i + 1)} key={l}>{" " + l}</text>)}
    </g>
  )
}

/** Choice has what two resources can be to each other. To look at one shows its plan. */
function Choice({ a, b, onClose }: { a: string; b: string; onClose: () => void }) {
  const order = `order ${a}-after-${b} Mandatory: ${b} ${a}`
  const colocation = (score: string) => `colocation ${a}-${score === "inf" ? "with" : "without"}-${b} ${score}: ${a} ${b}`
  const choices: [string, string][] = [
    [w.startsAfter(a, b), order],
    [w.runsWith(a, b), colocation("inf")],
    [w.bothOf(a, b), `${order}\n${colocation("inf")}`],
    [w.neverWith(a, b), colocation("-inf")],
  ]
  // Pointing at a choice shows its plan already; on a phone, and by keys, pressing it does.
  const look = (text: string, glance = false) => proposal.value?.change.text !== text && propose({ text }, "", glance)
  return (
    <section class="choice" aria-label={w.addRelation}>
      <div class="buttons">
        {choices.map(([label, text]) => <button type="button" key={label} onPointerEnter={(e) => e.pointerType === "mouse" && look(text, true)} onClick={() => look(text)}>{label}</button>)}
        <button type="button" class="quiet" onClick={onClose}>{w.close}</button>
      </div>
      <PlanView />
    </section>
  )
}
