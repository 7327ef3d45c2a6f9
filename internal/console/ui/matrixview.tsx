// Nodes × resources: each cell says what a resource does on a node, and leads to what can be
// done there. Arrow keys walk it; a cell can be dragged to another node.
import { signal } from "@preact/signals"
import { useEffect, useMemo, useRef, useState } from "preact/hooks"
import { commands } from "./commands"
import { span } from "./format"
import { Glyph } from "./glyph"
import { nodeShape } from "./health"
import { ahead, cell, count, Index, many, rows, type Row, type State } from "./matrix"
import { proposal, propose } from "./plan"
import { pick, picked, report, to } from "./route"
import { locked, narrow, now, survival } from "./state"
import { w } from "./words"
import type { NodeLoss, NodeShown, PlannedAction, ResourceShown } from "./wire"

/** What the user folded or unfolded stays so while the page is open. */
const folded = signal<Record<string, boolean>>({})

/** search is what the list is narrowed to. */
export const search = signal("")

/** isOpen: members are shown, but in a large cluster only of what needs a look. */
export function isOpen(all: number) {
  return (r: ResourceShown) => !(folded.value[r.id] ?? (all >= many && r.level === "ok"))
}

export const fold = (r: ResourceShown, open: boolean) => (folded.value = { ...folded.value, [r.id]: open })

interface Look {
  state: State
  /** still: nothing can be chosen; the wall and the past are so */
  still?: boolean
  /** then is the transition that a past state was before; names lead to its reasons */
  then?: string
  /** changed names cells that are to be framed, as "resource node" */
  changed?: Set<string>
}

const noPlan: PlannedAction[] = []

export function Matrix({ state, still = false, then = "", changed }: Look) {
  const all = count(state.resources)
  const list = rows(state.resources, isOpen(all), search.value)
  const index = useMemo(() => new Index(state), [state])
  const plan = (!still && proposal.value?.plan?.actions) || noPlan
  const body = useRef<HTMLTableSectionElement>(null)
  const [from, until] = useWindow(list.length, body)
  const fits = useFit(body)
  const words = state.nodes.length <= (narrow.value ? 1 : 6)
  return (
    <div class={fits && !still && list.length >= many ? "scroller pinned" : "scroller"} tabIndex={still ? 0 : undefined}>
      <table class={"matrix" + (words ? " words" : "") + (list.length > crowd ? "" : " few")} style={{ "--nodes": state.nodes.length }} aria-rowcount={list.length + 1} onKeyDown={walk}>
        <caption class="unseen">{w.matrix}</caption>
        <thead>
          <tr>
            <th scope="col">{w.resource}</th>
            {state.nodes.map((n) => <NodeHead n={n} still={still} key={n.name} />)}
          </tr>
        </thead>
        <tbody ref={body}>
          {from > 0 && <tr class="space" aria-hidden="true" style={{ height: `${from * rowHeight}px` }} />}
          {list.slice(from, until).map((row, i) => (
            <Line row={row} nodes={state.nodes} index={index} plan={plan} still={still} then={then} changed={changed} at={from + i} key={row.r.id} />
          ))}
          {until < list.length && <tr class="space" aria-hidden="true" style={{ height: `${(list.length - until) * rowHeight}px` }} />}
        </tbody>
      </table>
      {list.length === 0 && search.value && <p class="empty">{w.nothingFound(search.value)}</p>}
    </div>
  )
}

/** crowd is from how many rows on only those in sight are drawn. All have one height then. */
const crowd = 150

/** rowHeight is that of the style sheet, in pixels. */
const rowHeight = 32

/** useWindow tells which rows are in sight: of a thousand, only those are drawn. */
function useWindow(length: number, body: { current: HTMLElement | null }): [number, number] {
  const [top, setTop] = useState(0)
  const large = length > crowd
  useEffect(() => {
    if (!large) return
    const look = () => setTop(Math.max(0, Math.floor(-(body.current?.getBoundingClientRect().top ?? 0) / rowHeight / 2) * 2))
    look()
    addEventListener("scroll", look, { passive: true })
    addEventListener("resize", look)
    return () => {
      removeEventListener("scroll", look)
      removeEventListener("resize", look)
    }
  }, [large])
  if (!large) return [0, length]
  const from = Math.min(Math.max(0, top - 10), Math.max(0, length - 20))
  return [from, Math.min(length, from + Math.ceil(innerHeight / rowHeight) + 22)]
}

/** useFit tells whether a table needs no scrolling sideways. Only then can its head stick to the page. */
function useFit(body: { current: HTMLElement | null }): boolean {
  const [fits, set] = useState(false)
  useEffect(() => {
    const table = body.current!.parentElement!
    const frame = table.parentElement!
    const watch = new ResizeObserver(() => set(table.offsetWidth <= frame.clientWidth + 1))
    watch.observe(table)
    watch.observe(frame)
    return () => watch.disconnect()
  }, [])
  return fits
}

/** told is a node's state in words. */
export const told = (n: NodeShown) => w.nodeState(n)

/** lossOf is what a node's death would cost. Until that is known, its place is kept: nothing must
    move away from under a finger when it comes. */
export function lossOf(n: NodeShown): Pick<NodeLoss, "level" | "sentence"> & { unverified?: boolean } | undefined {
  if (!survival.value) return n.online ? { level: "unknown", sentence: "…" } : undefined
  const loss = survival.value.nodes.find((x) => x.node === n.name)
  const unverified = loss?.level === "ok" && loss.confidence === "unknown"
  return loss && { level: loss.level, sentence: w.lossSummary(loss), unverified }
}

/** NodeHead has a node's state, and what its death would cost. */
function NodeHead({ n, still }: { n: NodeShown; still: boolean }) {
  const loss = lossOf(n)
  const chosen = picked.value.node === n.name && !picked.value.resource
  const text = (
    <>
      <span class="name">
        <Glyph of={nodeShape(n)} />{n.name}
        <span class="state" title={told(n)}>{n.state.startsWith("unclean,offline") ? w.unclean : told(n)}</span>
      </span>
      {loss && !still && (
        <span class={"loss " + loss.level} title={`${w.ifItDies} ${loss.sentence}`}>
          <Glyph of={loss.level === "ok" && !loss.unverified ? "safe" : loss.level === "down" ? "warn" : "unknown"}
            size={14} />
          {/* The doubt comes first, because a long sentence is cut off. */}
          <span>{loss.unverified && w.confidence.unknown + ". "}<em>{w.ifItDies}</em> {loss.sentence}</span>
        </span>
      )}
    </>
  )
  return (
    <th scope="col" class={n.level + (chosen ? " chosen" : "")}>
      {still ? <div class="node">{text}</div> : <button type="button" class="node" onClick={() => pick("", n.name)}>{text}</button>}
    </th>
  )
}

interface LineProps {
  row: Row
  nodes: NodeShown[]
  index: Index
  plan: PlannedAction[]
  still: boolean
  then: string
  changed: Set<string> | undefined
  at: number
}

function Line({ row, nodes, index, plan, still, then, changed, at }: LineProps) {
  const { r } = row
  const chosen = picked.value.resource === r.configured
  // Scrolling draws the rows that come into sight, and leaves the cells of the others alone.
  const marks = useMemo(
    () => nodes.map((n, i) => <Mark row={row} n={n} index={index} plan={plan} still={still} framed={changed?.has(`${r.id} ${n.name}`) ?? false} place={`${at} ${i + 1}`} key={n.name} />),
    [r, row.open, index, plan, still, changed, at],
  )
  return (
    <tr class={r.level + (chosen ? " chosen" : "")} aria-rowindex={at + 2}>
      <th scope="row" class={"depth" + row.depth}>
        {row.folds && !still && (
          <button type="button" class="fold" aria-expanded={row.open} aria-label={`${r.id}: ${row.open ? w.fold : w.unfold}`} onClick={() => fold(r, row.open)}>
            <Glyph of={row.open ? "unfold" : "fold"} size={10} />
          </button>
        )}
        {then ? <a class="name" href={to("resource", [r.configured], { at: then, report: report.value })}>{r.id}</a> : still ? <span class="name">{r.id}</span> : (
          <button type="button" class="name" data-cell={`${at} 0`} onClick={() => pick(r.configured, "")}>{r.id}</button>
        )}
        <Kind r={r} />
        {r.level === "down" && r.places.length === 0 && <b class="nowhere badge down">{w.downWord}</b>}
      </th>
      {marks}
    </tr>
  )
}

/** Kind says in a word or two what a resource is, and if it is not to run. */
export function Kind({ r }: { r: ResourceShown }) {
  const kind = r.kind === "primitive" ? (r.agent ?? "").split(":").pop() : w.resourceKinds[r.kind] + (r.kind === "group" ? "" : ` ×${r.members.length}`)
  const extra = r.disabled ? w.disabled : r.orphan ? w.orphan : !r.managed ? w.unmanaged : r.elsewhere ? w.elsewhere : ""
  return <span class="kind">{kind}{extra && <b>{extra}</b>}</span>
}

interface MarkProps {
  row: Row
  n: NodeShown
  index: Index
  plan: PlannedAction[]
  still: boolean
  framed: boolean
  place: string
}

/** dragged is the resource that is under way with the mouse. */
let dragged = ""

function Mark({ row, n, index, plan, still, framed, place }: MarkProps) {
  const { r } = row
  const c = cell(row, n, index)
  const next = plan.length ? ahead(plan, row, n.name) : ""
  const word = c.since ? `${c.word} ${span(now.value - Date.parse(c.since))}` : c.word
  const name = w.cellHint(r.id, n.name, [word, next && w.ahead[next]].filter(Boolean).join(" "))
  const inside = (
    <>
      {c.shape && <Glyph of={c.shape} />}
      <span class="word">{word}</span>{" "}
      {next && <span class="next">{w.ahead[next]}</span>}
    </>
  )
  const kind = `${c.level} ${next}${framed ? " framed" : ""}${n.online ? "" : " dark"}`
  if (still) return <td class={kind}><div class="mark" title={name}>{inside}</div></td>
  const over = (e: DragEvent) => {
    if (dragged !== r.configured || !n.online) return
    e.preventDefault()
    if (proposal.value?.said !== moveLine(r, n)) propose({ command: commands.move(r.configured, n.name) }, "", true)
  }
  return (
    <td class={kind}>
      <button type="button" class="mark" data-cell={place} tabIndex={-1} aria-label={name} title={name}
        draggable={r.places.some((p) => p.node === n.name) && locked.value === ""}
        onDragStart={(e) => { dragged = r.configured; e.dataTransfer?.setData("text/plain", r.configured) }}
        onDragOver={over} onDrop={(e) => { e.preventDefault(); pick(r.configured, n.name) }}
        onClick={() => pick(r.configured, n.name)}>
        {inside}
      </button>
    </td>
  )
}

const moveLine = (r: ResourceShown, n: NodeShown) => commands.move(r.configured, n.name).join(" ")

const steps: Record<string, [number, number]> = { ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] }

/** walk moves the focus from cell to cell. */
function walk(e: KeyboardEvent) {
  const step = steps[e.key]
  const here = (e.target as HTMLElement).dataset?.["cell"]
  if (!step || !here) return
  const [row = 0, column = 0] = here.split(" ").map(Number)
  const next = (e.currentTarget as HTMLElement).querySelector<HTMLElement>(`[data-cell="${row + step[0]} ${column + step[1]}"]`)
  if (!next) return
  e.preventDefault()
  next.focus()
}
