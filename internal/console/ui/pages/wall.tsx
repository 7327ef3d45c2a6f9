// For the screen on the wall: the sentence and the matrix, readable from five metres, and
// nothing to click. What changed within the last minute is framed.
import { effect, signal } from "@preact/signals"
import { clock } from "../format"
import { Matrix } from "../matrixview"
import { now, overview } from "../state"
import { Sentence } from "../top"
import { w } from "../words"
import { Others } from "./clusters"
import type { Overview, ResourceShown } from "../wire"

const shown = 60_000

/** changes has when each cell last changed, by the node's clock. */
const changes = signal(new Map<string, number>())
let before: Map<string, string> | undefined

function places(list: ResourceShown[], into = new Map<string, string>()) {
  for (const r of list) {
    for (const p of r.places) into.set(`${r.id} ${p.node}`, p.role)
    places(r.members, into)
  }
  return into
}

function compare(o: Overview) {
  const after = places(o.resources)
  const at = Date.parse(o.at)
  const next = new Map([...changes.peek()].filter(([, t]) => at - t < shown))
  for (const cell of new Set([...after.keys(), ...(before ?? after).keys()])) {
    if (before && before.get(cell) !== after.get(cell)) next.set(cell, at)
  }
  before = after
  changes.value = next
}

effect(() => {
  if (overview.value) compare(overview.value)
})

export default function Wall() {
  const o = overview.value!
  return (
    <div class="wall">
      <p class="title">{o.cluster} <time>{clock(now.value, now.value)}</time></p>
      <Sentence o={o} />
      <Others />
      <Matrix state={o} still changed={new Set(changes.value.keys())} />
      <a class="quiet" href="#/">{w.pages[""]}</a>
    </div>
  )
}
