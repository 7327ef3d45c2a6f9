// Made of package ops by "make console"; change it there.

export interface Device {
  votes: number
  /** some member reaches it */
  alive: boolean
  /** it votes for this partition */
  cast: boolean
  host: string
  /** of this node's connection */
  state: string
  /** why there is none; empty if there is */
  failure: string
}

export interface QuorumShown {
  quorate: boolean
  votes: number
  expected: number
  needed: number
  /** empty if quorate */
  why_not: string
  /** configured nodes that are no members */
  missing: string[]
  /** the witness; null: none is configured */
  device: Device | null
}

export interface NodeShown {
  name: string
  id: string
  kind: "member" | "remote" | "guest"
  level: "ok" | "busy" | "warn" | "down" | "unknown"
  /** in words: online, standby, OFFLINE, UNCLEAN … */
  state: string
  online: boolean
  /** it is joining */
  pending: boolean
  standby: boolean
  maintenance: boolean
  /** it must be fenced before its services start elsewhere */
  unclean: boolean
  coordinator: boolean
  /** green, yellow or red */
  health: string
  /** active services */
  running: number
}

export interface PlaceShown {
  node: string
  role: "Started" | "Promoted" | "Unpromoted" | "Stopped"
}

export interface ResourceShown {
  /** as shown; an instance of a clone is web:1 */
  id: string
  /** id in the CIB, which commands take */
  configured: string
  kind: "primitive" | "group" | "clone" | "bundle" | "replica"
  /** ocf:heartbeat:IPaddr2 */
  agent?: string
  level: "ok" | "busy" | "warn" | "down" | "unknown"
  /** Started, Promoted, Unpromoted, Stopped */
  role: string
  target_role?: string
  /** where it is active; of a clone, all its instances */
  places: PlaceShown[]
  managed: boolean
  /** somebody wants it stopped */
  disabled: boolean
  /** it failed and nobody may touch it */
  blocked: boolean
  failed: boolean
  /** no longer configured */
  orphan: boolean
  /** it is stopped because another site holds its ticket */
  elsewhere?: boolean
  promotable: boolean
  /** what is under way: Starting, Stopping … */
  pending?: string
  /** why it does not run */
  why?: string
  /** null if it runs, or if that is not known */
  down_since: string | null
  /** members of a group, instances of a clone */
  members: ResourceShown[]
}

export interface FailureShown {
  resource: string
  node: string
  /** start, stop, monitor … */
  task: string
  at: string
  rc: number
  /** what the exit code or the time-out means */
  text: string
  /** the agent's own words; may be empty */
  reason: string
  /** of failures there; 1000000 stands for INFINITY */
  count: number
  /** migration-threshold; 0: none */
  threshold: number
  /** it is kept off this node for that */
  banned: boolean
  /** when the failure expires and it may be tried there again; null: only a cleanup helps */
  forget_at: string | null
  /** what to do */
  remedy: string
  /** that has it tried again */
  command: string
  duration_ms: number
}

export interface RunningAction {
  /** start, stop, promote … */
  verb: string
  resource: string
  node: string
  since: string
  /** 0 if not known */
  timeout_ms: number
}

export interface ErrandShown {
  resource: string
  /** move of vip to node2 */
  text: string
  /** when it is over at the latest, whatever was reached */
  until: string
}

export interface FencingShown {
  /** that is cut off */
  node: string
  action: "off" | "reboot" | "on"
  state: "pending" | "done" | "failed"
  device: string
  /** node that runs the device */
  by: string
  /** node that asked */
  origin: string
  /** program that asked there */
  client: string
  started: string
  /** null while it lasts */
  ended: string | null
  output: string
}

export interface LinkShown {
  node: string
  link: number
  addr: string
  up: boolean
  rtt_ms: number
  /** share of heartbeats lost lately, 0 to 1 */
  loss: number
}

export interface AlarmShown {
  /** a section of the runbook is called so */
  kind: string
  /** node, address or file */
  source: string
  /** with the remedy */
  text: string
  since: string
  count: number
}

export interface TicketShown {
  id: string
  granted: boolean
  standby: boolean
}

export interface MirrorSide {
  node: string
  /** Primary, Secondary */
  role: string
  /** UpToDate, Inconsistent, Outdated … */
  disk: string
  /** Connected, Connecting, StandAlone … */
  connection: string
  /** writes wait */
  suspended: boolean
  /** percent, in steps of ten, while this disk is brought up to date; else null */
  in_sync: number | null
  /** in a split brain: what the node would lose */
  loss?: string
  /** in a split brain: why its changes cannot be discarded, with the remedy */
  refused?: string
  /** it has been told to give its changes up, and DRBD has not begun yet */
  discarding: boolean
}

export interface MirrorShown {
  /** DRBD's name for it */
  name: string
  /** down: split brain; busy: it resynchronizes; warn: not mirrored; unknown: the peer is no member */
  level: "ok" | "busy" | "warn" | "down" | "unknown"
  /** whether the data are mirrored, and what helps if not */
  verdict: string
  /** each node has changes that the other lacks; the plan of "mainstay drbd mend NAME --discard NODE" gives up those of one */
  split: boolean
  /** by node */
  sides: MirrorSide[]
}

export interface NoteShown {
  /** resource or node; empty: the cluster */
  about: string
  text: string
}

export interface Me {
  user: string
  /** look: nothing can be changed in this session */
  mode: "look" | "all" | "summary"
  /** of configure, operate; a part of the configuration may still be closed */
  may: string[]
  /** why something is missing in may; else empty */
  why: string
}

export interface Overview {
  at: string
  /** of the CIB that it was made of */
  version: string
  cluster: string
  /** node that answers */
  self: string
  /** version of the program */
  build: string
  /** down: a service that should run does not; busy: the cluster is at work; warn: something needs a look */
  level: "ok" | "busy" | "warn" | "down" | "unknown"
  /** what is down and why, or that all runs; times are in since and next */
  sentence: string
  /** since when that is so; null if not known */
  since: string | null
  /** when the cluster tries again by itself; null if it does not, or at once */
  next: string | null
  /** empty if there is none */
  coordinator: string
  /** the cluster leaves all services alone */
  maintenance: boolean
  fencing_enabled: boolean
  quorum: QuorumShown
  /** by name */
  nodes: NodeShown[]
  /** as configured */
  resources: ResourceShown[]
  /** newest first */
  failures: FailureShown[]
  /** actions under way */
  running: RunningAction[]
  /** what the cluster will end by itself: moves, restarts */
  errands: ErrandShown[]
  /** newest first */
  fencings: FencingShown[]
  /** of the node that answers */
  links: LinkShown[]
  /** newest first */
  alarms: AlarmShown[]
  tickets: TicketShown[]
  /** resources of DRBD, by name */
  mirrors: MirrorShown[]
  /** why something does not run, and what was ignored */
  notes: NoteShown[]
  me: Me
  /** of the other nodes' consoles, by node: "https://10.0.0.2:7630" */
  addresses: Record<string, string>
}

export interface Phase {
  /** stop: also the wait for what has to start before */
  name: "detection" | "fencing" | "stop" | "start"
  seconds: number
}

export interface Outage {
  service: string
  seconds: number
  /** from recorded times alone */
  measured: boolean
  /** what never was measured here: its start, fencing; the usual time is taken */
  assumed: string[]
  /** it does not come back by itself */
  for_good: boolean
  /** why it does not come back */
  why: string
  /** what the time consists of, in order */
  phases: Phase[]
}

export interface NodeLoss {
  node: string
  /** ok: all comes back by itself; down: a service stays away */
  level: "ok" | "down" | "unknown"
  /** longest first */
  outages: Outage[]
  /** device that would cut it off; empty: none */
  fence: string
  /** db away 1.4 s, all comes back */
  sentence: string
}

export interface Survival {
  /** of the CIB that it was worked out from */
  version: string
  at: string
  /** members, by name */
  nodes: NodeLoss[]
}

export interface PlannedAction {
  verb: "start" | "stop" | "restart" | "move" | "migrate" | "promote" | "demote" | "re-promote" | "recover" | "reload" | "fence" | "shutdown"
  /** empty for what is done to a node */
  resource: string
  /** node; empty if it runs nowhere */
  from: string
  /** node; empty if it will run nowhere */
  to: string
  from_role: string
  to_role: string
  /** places and roles in one text: node1 -> node2 */
  detail: string
  reason: string
  /** it cannot be done at present */
  blocked: boolean
}

export interface TextProblem {
  /** from 1; 0: about the whole */
  line: number
  severity: "error" | "warning"
  /** of the object that it is about */
  id: string
  text: string
  remedy: string
}

export interface Plan {
  id: string
  /** version of the CIB that it was made from */
  base: string
  /** line that does the same on a shell */
  command: string
  /** what the command printed */
  said: string
  /** of the configuration as crm text, with + and -; empty if it stays */
  diff: string
  /** what it asks of the cluster besides: forget failures, fence */
  requests: string[]
  /** what the cluster would do, in words per service */
  actions: PlannedAction[]
  /** longest first */
  outages: Outage[]
  /** nodes that would be cut off */
  fenced: string[]
  problems: TextProblem[]
  /** vip moves to node2, away 0.3 s; nothing else is touched */
  sentence: string
  /** it would change nothing */
  empty: boolean
  /** why it cannot be applied: no quorum, a right that is missing; else empty */
  refused: string
}

export interface Applied {
  /** of the CIB after the change */
  version: string
  /** what remains to be told */
  said: string
}

export interface Obstacle {
  /** how the resource depends on it, link by link; empty: it is about the resource itself */
  about: string[]
  text: string
  /** command or deed that removes it */
  cure: string
  /** the command of the cure alone; empty if it is a deed */
  command: string
  /** what the cluster does after the cure, as was seen on a copy */
  then: string
}

export interface Obstacles {
  /** why it does not run; … on node2; why no instance is promoted */
  question: string
  /** all of them have to go; otherwise any one would do */
  all: boolean
  /** what the cluster does once all of them are gone; empty if any one would do */
  then: string
  list: Obstacle[]
}

export interface ScoreReason {
  /** location, colocation, stickiness, failure … */
  kind: string
  /** id of the constraint or resource */
  source: string
  /** +100, -INFINITY; empty if it has none */
  amount: string
  text: string
}

export interface NodeScore {
  node: string
  /** INFINITY and -INFINITY among them; empty if it was not judged */
  score: string
  /** for the promoted role; empty if it has none */
  promotion: string
  /** it is active there */
  here: boolean
  reasons: ScoreReason[]
}

export interface WouldMove {
  node: string
  /** id of what would have to be different */
  source: string
  /** follows "if" */
  text: string
}

export interface Remark {
  text: string
  remedy: string
}

export interface Explanation {
  resource: string
  /** what it is doing */
  headline: string
  /** why it is as it is, in a sentence with the root cause */
  answer: string
  /** where it is active */
  places: PlaceShown[]
  /** what keeps it from running, or from the node asked about; null: nothing */
  why: Obstacles | null
  /** best first */
  nodes: NodeScore[]
  /** what holds on all nodes */
  general: ScoreReason[]
  /** what the cluster will do with it */
  next: PlannedAction[]
  /** what that waits for */
  waits: string[]
  /** each of these would bring it to the node */
  changes: WouldMove[]
  /** the node asked about, if no single change opens it; else empty */
  closed: string
  /** what was ignored */
  notes: Remark[]
  /** members and instances */
  parts: Explanation[]
}

export interface Timing {
  resource: string
  task: string
  interval_ms: number
  node: string
  at: string
  ms: number
  /** 0 if it has none */
  timeout_ms: number
  rc: number
  ok: boolean
}

export interface AgentParameter {
  name: string
  /** string, integer, boolean, time, select … */
  type: string
  default: string
  required: boolean
  /** no two resources may have the same */
  unique: boolean
  /** of type select */
  options: string[]
  short: string
  long: string
}

export interface AgentAction {
  name: string
  /** that it recommends at least */
  timeout: string
  interval: string
}

export interface Agent {
  /** ocf:heartbeat:IPaddr2 */
  name: string
  /** a line about it */
  short: string
  long: string
  parameters: AgentParameter[]
  actions: AgentAction[]
}

export interface Translated {
  /** empty if what was sent cannot be read */
  text: string
  /** by line */
  problems: TextProblem[]
}

export interface Transition {
  /** names it in the whole cluster: "node3-8" */
  key: string
  number: number
  coordinator: string
  started: string
  /** zero while it runs */
  ended: string
  /** why it was computed */
  trigger: string
  /** "complete", "aborted: …" */
  outcome: string
  /** operations that failed, with their nodes */
  failed?: string[]
  /** a line for each thing it does, with its reason */
  summary: string[]
  actions: number
  /** the CIB that it was computed from, XML */
  input?: string
  /** what was computed */
  graph?: unknown
}

export interface Moment {
  /** that was planned from it */
  transition: Transition
  version: string
  nodes: NodeShown[]
  resources: ResourceShown[]
  failures: FailureShown[]
  /** for how long services were away then, by the times that are recorded since */
  outages: Outage[]
}

export interface Difference {
  /** version of the CIB */
  from: string
  /** version of the CIB */
  to: string
  /** of the configuration as crm text, with + and - */
  diff: string
  /** services that are elsewhere, or in another role */
  moved: PlannedAction[]
  /** what changed about nodes, a line each */
  nodes: string[]
}

export interface Session extends Me {
  /** unless it is used before */
  expires: string
  /** that answers */
  node: string
  /** absent in a browser: it is in a cookie there */
  token?: string
  /** for POST /v1/session at the other nodes, by node; each is good once, for two minutes */
  codes: Record<string, string>
}

export interface Deed {
  at: string
  user: string
  /** address of the browser; empty: a program on the node */
  from: string
  /** that was asked */
  node: string
  /** program: mainstay, crm, console */
  client: string
  /** command line; empty if none is known */
  did: string
  /** what that changed: create primitive db */
  changed: string
  /** ok, or why not */
  result: string
  /** of the CIB afterwards */
  version: string
  /** of a login or logout: the session that began or ended */
  session?: string
}

export interface JoinToken {
  token: string
  /** to run on that machine */
  command: string
  expires: string
}

export interface Problem {
  kind: string
  /** names the thing and the place */
  message: string
  /** what to do about it */
  remedy?: string
  /** of the submitted text, from 1 */
  line?: number
  details?: string[]
  /** version that a stale request met */
  now?: unknown
}

export interface FormField {
  name: string
  /** most people give it; the others are for special cases */
  usual: boolean
  /** what its value is the name of */
  names: "" | "resource" | "node" | "device" | "role"
  /** usual values */
  values: string[]
}

export interface FormElement {
  /** each has an id of its own */
  id: boolean
  /** attributes, the usual ones first */
  fields: FormField[]
  /** names of elements */
  children: string[]
}

export interface RecipeField {
  name: string
  label: string
  example: string
  /** that it has at first */
  value: string
  optional: boolean
}

export interface Recipe {
  name: string
  about: string
  /** that it needs */
  agents: string[]
  fields: RecipeField[]
  /** crm text; {NAME} stands for a field, and a word with an empty field is left out */
  text: string
}

export interface Forms {
  /** by their names in XML */
  elements: Record<string, FormElement>
  /** cluster: cluster options, meta: meta attributes of resources, device: what every fence device takes */
  options: Record<string, AgentParameter[]>
  /** whole services of a few fields */
  recipes: Recipe[]
}

export interface Rehearsal {
  id: string
  /** faults that were played */
  done: number
  all: number
  /** faults that are being played */
  playing: string[]
  ended: boolean
  /** why nothing came out; else empty */
  problem: string
  /** of one fault: what happened, second by second */
  story: string
  /** what came out, as mainstay rehearse --json writes it; null before the end */
  report: unknown
}

export interface RehearsedDown {
  service: string
  why: string
}

export interface RehearsedFinding {
  kind: string
  services?: string[]
  nodes?: string[]
  seconds?: number
  lasts?: boolean
  why: string
  do: string
}

export interface RehearsedPlace {
  service: string
  node: string
}

export interface RehearsedMove {
  service: string
  from: string
  to: string
}

export interface RehearsedOutage {
  service: string
  seconds: number
  lasts: boolean
}

export interface RehearsedFenced {
  node: string
  times: number
  ok: boolean
}

export interface RehearsedRow {
  id: string
  fault: string
  phase: string
  level: string
  stopped?: RehearsedPlace[]
  moved?: RehearsedMove[]
  outages?: RehearsedOutage[]
  fenced?: RehearsedFenced[]
  down?: RehearsedDown[]
  not_again?: RehearsedDown[]
  findings?: RehearsedFinding[]
  settled: boolean
  lasted: number
}

export interface RehearsedReport {
  nodes: string[]
  services: number
  seed: number
  assumed?: string[]
  skipped?: string[]
  pairs?: number
  at_rest?: RehearsedDown[]
  findings?: RehearsedFinding[]
  rows: (RehearsedRow | null)[]
}

export interface Credential {
  id: string
  name: string
  kind: "certificate" | "token" | "share" | "account"
  user: string
  mode: "look" | "all" | "summary"
  /** of an account: in the year 9999 */
  expires: string
  /** networks from which it is valid; none: all */
  from?: string[]
}

export interface OtherCluster {
  id?: string
  name: string
  /** of its nodes' consoles */
  addresses: string[]
  /** SHA-256 of the public key of its certificate authority */
  fingerprint: string
  /** gives access to the summary and nothing else */
  token: string
  expires: string
}

export interface NodeSummary {
  name: string
  level: "ok" | "busy" | "warn" | "down" | "unknown"
  state: string
  /** what its death would cost now; empty if it is not online, and in a large cluster */
  loss: string
}

export interface Summary {
  cluster: string
  /** of the console that answered; empty for this cluster */
  address: string
  level: "ok" | "busy" | "warn" | "down" | "unknown"
  sentence: string
  /** null if not known */
  since: string | null
  nodes: NodeSummary[]
}

export interface Lease {
  ticket: string
  /** empty if no member that answers knows of one */
  site: string
  /** unless the site renews it; null for a manual ticket, or if this cluster has no record of the lease */
  expires: string | null
  why: string
}

export interface TicketMember {
  host: string
  /** false: an arbitrator */
  site: boolean
  /** it is this cluster */
  here: boolean
  /** why it does not answer; empty if it does */
  failure: string
}

export interface Tickets {
  tickets: Lease[]
  members: TicketMember[]
}

export interface ReportFile {
  name: string
  /** tar.gz in base64 */
  archive: string
}

export interface OpenedReport {
  id: string
  /** its top directory */
  name: string
  /** newest first; the first is the state at the time of the report, if it has that */
  transitions: Transition[]
}
