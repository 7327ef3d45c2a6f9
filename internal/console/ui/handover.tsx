// When the node that serves the page falls silent, the page goes on at another one.
import { effect, signal } from "@preact/signals"
import { get, post } from "./api"
import { lost, pack, receive, takeKey } from "./draft"
import { clock } from "./format"
import { Glyph } from "./glyph"
import { soon } from "./live"
import { problemOf } from "./plan"
import { go, route, to } from "./route"
import { entered, heard, now, offset, overview, silence, stale, trouble } from "./state"
import { w } from "./words"
import type { Session } from "./wire"

/** Each code lets this browser in at one other node, once, for two minutes. */
let codes: Record<string, string> = {}
let codesUntil = 0
const renewal = 30_000
const codeTime = 115_000

/** patience is how long a node may be silent, in milliseconds, before the page leaves it. */
const patience = 15_000

const stays = signal(false)

interface Console {
  name: string
  url: string
}

/** others are the nodes that were well when we last heard. */
function others(): Console[] {
  const o = overview.value
  return o?.nodes.filter((n) => n.name !== o.self && n.online && o.addresses[n.name]).map((n) => ({ name: n.name, url: o.addresses[n.name]! })) ?? []
}

/** alive is a node that answers this browser and would let it in. The page leaves by itself only
    for such a node: when the browser's own network is down, it would end on an error page for good. */
const alive = signal<Console | undefined>(undefined)

const loopback = (url: string) => /^https:\/\/(127\.|localhost\b|\[::1])/.test(url)

async function probe() {
  // Behind a tunnel the nodes' addresses mean other machines, or none.
  const list = Date.now() < codesUntil ? others().filter((n) => loopback(n.url) || !loopback(location.href)) : []
  const ask = (n: Console) => fetch(n.url + "/alive", { mode: "no-cors", signal: AbortSignal.timeout(2000) }).then(() => n)
  alive.value = await Promise.any(list.map(ask)).catch(() => undefined)
  if (alive.value && stale.value && !stays.value && silence.value > patience) leaveFor(alive.value)
}

/** keepCodes has fresh codes at hand as long as somebody is logged in. */
export function keepCodes() {
  const renew = () => get<Session>("/v1/session").then((s) => { codes = s.codes ?? {}; codesUntil = Date.now() + codeTime; return takeKey(s.draft_key) }, () => undefined)
  let timer = 0
  effect(() => {
    clearInterval(timer)
    if (!entered.value) return
    renew()
    timer = setInterval(renew, renewal) as unknown as number
  })
  setInterval(() => {
    if (stale.value) return probe()
    stays.value = heldBack.value = false
    alive.value = undefined
  }, 1000)
}

/** heldBack is true after the page did not switch because the user's edits would have been lost. */
const heldBack = signal(false)

async function leaveFor(n: Console) {
  const draft = await pack()
  if (draft === null && !heldBack.value) return void (heldBack.value = stays.value = true)
  location.replace(`${n.url}/${to("enter", [], { code: codes[n.name] ?? "", from: overview.value?.self ?? "", then: location.hash, draft: draft ?? "" })}`)
}

export const cameFrom = signal("")

/** arrive logs in with the code that an address brings, from a shell's link or from another node. */
export async function arrive(): Promise<string> {
  const { page, query } = route.value
  if (page !== "enter") return ""
  // The code goes out of the address first, so that nobody copies it or comes back to it.
  go(query.get("then") || to(""), true)
  if (query.has("draft")) receive(query.get("draft")!)
  cameFrom.value = query.get("from") ?? ""
  try {
    await post<Session>("/v1/session", { code: query.get("code") })
    return ""
  } catch (e) {
    return problemOf(e).message
  }
}

/** Silence says that the node does not answer, and what happens next. */
export function Silence() {
  const o = overview.value
  if (!o) return null
  if (!stale.value) {
    return cameFrom.value || lost.value ? (
      <p class="banner" role="status">
        {cameFrom.value && w.cameFrom(cameFrom.value, o.self)} {lost.value && w.draftLost}
        <button type="button" onClick={() => { cameFrom.value = ""; lost.value = false }}>{w.close}</button>
      </p>
    ) : null
  }
  const n = alive.value ?? others()[0]
  const left = Math.ceil((patience - silence.value) / 1000)
  return (
    <p class="banner down" role="alert">
      <Glyph of="warn" />
      <span>
        {w.silent(o.self, clock(heard.value + offset.value, now.value))} {w.fromServer(trouble.value)} {heldBack.value && w.draftStays}
        {n && alive.value && !stays.value && <span aria-hidden="true"> {w.goesOn(n.name, Math.max(0, left))}</span>}
      </span>
      {n && <button type="button" class="main" onClick={() => leaveFor(n)}>{w.goNow(n.name)}</button>}
      {alive.value && !stays.value && <button type="button" onClick={() => { stays.value = true; soon() }}>{w.stayHere}</button>}
    </p>
  )
}
