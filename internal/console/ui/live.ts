// Keeping the page true: an event says that something changed, then the whole state is asked
// for. Nothing is patched together from events, so nothing drifts.
import { get, post, Refusal } from "./api"
import { entered, failing, heard, latency, offset, overview, survival, tick, trouble, waitingSince } from "./state"
import type { Overview, Survival } from "./wire"

const kinds = ["cib", "view", "quorum", "transition", "fence", "link", "alarm"]

/** Milliseconds between two questions for the state: after an event at least, and without one at most. */
const least = 250
const most = 2000
/** Of the node's time, one page may take one part in so many. */
const share = 8
/** The pause after a slow reply is at most this long, in milliseconds. */
const longestPause = 4000

let asked = -Infinity // when the state was last asked for
let timer: ReturnType<typeof setTimeout> | undefined
let again = false // something changed while a question was under way
let certify = true // a client certificate may begin a session: not after a logout, and not twice in vain
let events: EventSource | undefined

/** soon has the state asked for, at once if the last time is long enough ago. */
export function soon() {
  again = true
  const interval = Math.max(least, Math.min(latency.value * share, latency.value + longestPause))
  timer ??= setTimeout(refresh, Math.max(0, asked + interval - performance.now()))
}

async function refresh() {
  again = false
  asked = performance.now()
  waitingSince.value ||= Date.now()
  try {
    const o = await get<Overview>("/v1/overview")
    latency.value = performance.now() - asked
    waitingSince.value = 0
    failing.value = false
    take(o)
    trouble.value = ""
  } catch (e) {
    if (e instanceof Refusal && e.status === 401) return enter(e)
    failing.value = true
    trouble.value = e instanceof Refusal ? e.message : ""
  }
  timer = undefined
  if (again) soon()
}

/** enter logs in by the browser's certificate, if it has sent one. */
async function enter(refusal: Refusal): Promise<void> {
  trouble.value = ""
  if (!certify || !(refusal.body as { certificate?: boolean }).certificate) return leave()
  certify = false
  return post("/v1/session", {}).then(refresh, (e) => {
    trouble.value = e.message
    leave()
  })
}

/** take shows a state. */
function take(o: Overview) {
  const before = overview.value
  if (before && before.build !== o.build) return location.reload() // the node was upgraded, and has a page of its own
  o.nodes.sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true })) // node2 before node10
  heard.value = Date.now()
  offset.value = Date.parse(o.at) - heard.value
  tick()
  overview.value = o
  certify = true
  if (!entered.value || events?.readyState === EventSource.CLOSED) listen()
  // What held for other nodes says nothing about these.
  if (before && members(before) !== members(o)) survival.value = null
  if (!before || stakes(before) !== stakes(o) || performance.now() > predictionExpires) weigh()
}

/** members names the nodes as they are. */
const members = (o: Overview) => o.nodes.map((n) => n.name + n.state).join()

/** stakes names what the cost of a node's death depends on, apart from the readiness checks. */
const stakes = (o: Overview) => o.version + members(o)

/** No event announces the result of a readiness check, so predictions are renewed after this many
    milliseconds, or later if they were slow. */
const predictionLifetime = 4000

let weighing = false
let predictionExpires = 0

/** weigh asks what each node's death would cost. Until that is known, nothing is said of it. */
async function weigh(): Promise<void> {
  if (weighing || !overview.value) return
  const before = stakes(overview.value)
  const began = performance.now()
  weighing = true
  survival.value = await get<Survival>("/v1/survival").catch(() => null)
  weighing = false
  predictionExpires = performance.now() + Math.max(predictionLifetime, share * (performance.now() - began))
  if (overview.value && stakes(overview.value) !== before) return weigh()
}

/** listen opens the stream of events. The browser opens it again by itself when it breaks, but
    not after a refusal. */
function listen() {
  entered.value = true
  events = new EventSource("/v1/events")
  for (const kind of kinds) {
    events.addEventListener(kind, soon)
  }
}

/** leave forgets everything: nobody is logged in any more. */
export function leave() {
  events?.close()
  certify = false
  timer = undefined
  waitingSince.value = 0
  overview.value = survival.value = null
  entered.value = false
}

/** start begins to ask and to count the seconds. */
export function start() {
  soon()
  setInterval(() => {
    tick()
    if (entered.value !== false && performance.now() - asked > most) soon()
  }, 1000)
}
