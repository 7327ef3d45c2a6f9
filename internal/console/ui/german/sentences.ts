// German versions of the sentences that the server composes in English, built from the same data.
import server from "./server.json"
import type { NodeLoss, NodeShown, Outage, Overview, Plan, PlannedAction, ResourceShown } from "../wire"

export const comma = (number: string) => number.replace(".", ",")

/** few joins names as a sentence does, and shortens a long list. */
function few(names: string[]): string {
  const shown = names.length > 4 ? [...names.slice(0, 3), `${names.length - 3} weitere`] : names
  return shown.length > 1 ? `${shown.slice(0, -1).join(", ")} und ${shown.at(-1)}` : shown.join("")
}

/** say is a clause about some names, or "" if there are none. */
const say = (names: string[], one: string, many: string) => (names.length ? `${few(names)} ${names.length === 1 ? one : many}` : "")
const clauses = (...list: string[]) => list.filter(Boolean).join("; ")
const leaves = (list: ResourceShown[]): ResourceShown[] => list.flatMap((r) => (r.kind === "group" && r.members.length ? leaves(r.members) : [r]))

/** headline follows the priorities of the server's sentence: the most urgent fact comes first. */
export function headline(o: Overview): string {
  const all = leaves(o.resources)
  const resources = (test: (r: ResourceShown) => unknown) => all.filter(test).map((r) => r.id)
  const nodes = (test: (n: NodeShown) => boolean) => o.nodes.filter(test).map((n) => n.name)
  const mirrors = (...levels: string[]) => o.mirrors.filter((m) => levels.includes(m.level)).map((m) => m.name)
  const q = o.quorum
  const fencing = o.fencings.find((f) => f.state === "pending")?.node
  const stopped = say(resources((r) => r.disabled && !r.places.length), "ist gestoppt (deaktiviert)", "sind gestoppt (deaktiviert)")
  const remote = say(resources((r) => r.elsewhere), "gehört zu einem anderen Standort", "gehören zu einem anderen Standort")
  if (!q.quorate) return clauses(`kein Quorum: ${q.votes} von ${q.expected} Stimmen, ${q.needed} erforderlich`, say(q.missing, "fehlt", "fehlen"))
  if (all.length === 0) return "keine Ressourcen konfiguriert oder für Sie sichtbar"
  const lost = say(nodes((n) => n.unclean), "ist nicht erreichbar", "sind nicht erreichbar")
  if (lost) return clauses(lost, fencing ? `Fencing von ${fencing} läuft, danach übernehmen andere Knoten` : "andere Knoten übernehmen, sobald das Fencing bestätigt ist")
  const down = say(resources((r) => r.level === "down"), "ist ausgefallen", "sind ausgefallen")
  if (down) return down
  if (o.level === "unknown") return "ACLs verbergen einen Teil des Clusterzustands"
  if (mirrors("down").length) return `DRBD-Split-Brain bei ${few(mirrors("down"))}`
  if (o.maintenance) return "der Cluster ist im Wartungsmodus und verwaltet keine Ressourcen"
  if (fencing) return `Fencing von ${fencing} läuft`
  if (o.level === "busy") return "der Cluster führt Aktionen aus" + (o.running.length ? ": " + few(o.running.map((a) => `${a.verb} von ${a.resource} auf ${a.node}`)) : "")
  const note = say(nodes((n) => !n.online && !n.pending), "ist offline", "sind offline")
    || say(resources((r) => r.level === "warn"), "meldet ein Problem", "melden Probleme")
    || clauses(say(nodes((n) => n.standby), "ist im Standby", "sind im Standby"), say(nodes((n) => n.maintenance && !n.standby), "ist in Wartung", "sind in Wartung"))
    || (o.alarms.length ? (o.alarms.length === 1 ? "ein Alarm ist aktiv" : `${o.alarms.length} Alarme sind aktiv`) : "")
    || (mirrors("warn", "busy").length ? `DRBD repliziert ${few(mirrors("warn", "busy"))} nicht vollständig` : "")
  const running = !all.some((r) => r.places.length) ? "" : stopped || remote ? "alle anderen Ressourcen laufen" : "alle Ressourcen laufen"
  return clauses(stopped, remote, running, note)
}

const duration = (seconds: number) => (seconds < 120 ? `${comma(seconds.toFixed(seconds < 10 ? 1 : 0))} s` : `${Math.round(seconds / 60)} min`)

function downtime(list: Outage[]): string {
  const brief = list.filter((o) => !o.for_good).map((o) => `${o.service} (${duration(o.seconds)})`)
  return clauses(say(list.filter((o) => o.for_good).map((o) => o.service), "bleibt ausgefallen", "bleiben ausgefallen"), brief.length ? "geschätzte Ausfallzeit für " + few(brief) : "")
}

const confidence = { proven: " (erprobt)", checked: " (geprüft)", unknown: " (ungewiss)" }

export function lossSummary(l: NodeLoss): string {
  if (l.level === "unknown") return "Auswirkung unbekannt"
  if (l.level !== "ok") return downtime(l.outages) || "keine automatische Übernahme"
  return (downtime(l.outages) || "keine Ausfallzeit") + (l.confidence ? confidence[l.confidence] : "")
}

const participles: Record<PlannedAction["verb"], string> = {
  start: "gestartet", stop: "gestoppt", restart: "neu gestartet", move: "verschoben", migrate: "live migriert", promote: "hochgestuft", demote: "herabgestuft",
  "re-promote": "erneut hochgestuft", recover: "wiederhergestellt", reload: "neu geladen", fence: "per Fencing abgeschaltet", shutdown: "heruntergefahren",
}

export const verbs = Object.fromEntries(Object.entries(participles).map(([verb, word]) => [verb, "wird " + word]))

function describe(a: PlannedAction): string {
  const place = !a.resource ? "" : a.from && a.to && a.from !== a.to ? ` von ${a.from} nach ${a.to}` : ` auf ${a.to || a.from}`
  return `${a.resource || a.from} wird${place} ${participles[a.verb]}${a.blocked ? " (derzeit blockiert)" : ""}`
}

export function planSummary(p: Plan): string {
  if (p.actions.length === 0) return "keine Ressource ist betroffen"
  return p.actions.length > 3 ? clauses(`${p.actions.length} Aktionen`, downtime(p.outages)) : clauses(...p.actions.map(describe))
}

const states: Record<string, string> = {
  unclean: "Zustand unklar", pending: "tritt bei", standby: "Standby", "standby-on-fail": "Standby nach Fehler", maintenance: "Wartung", leaving: "fährt herunter", coordinator: "DC",
}

export const nodeState = (n: Pick<NodeShown, "state">) => n.state.split(/, ?/).map((s) => states[s] ?? s).join(", ")

const verb = /%[sdvq]/
const patterns = Object.entries(server as Record<string, string>).map(([english, german]) => ({
  test: new RegExp(`^${english.split(verb).map((part) => part.replace(/[^\w\s]/g, "\\$&")).join("(.*)")}$`, "s"),
  parts: german.split(verb),
}))

/** fromServer translates a message of server.json, whose format verbs keep their order. Others stay as they are. */
export function fromServer(text: string): string {
  for (const { test, parts } of patterns) {
    const values = test.exec(text)
    if (values) return parts.reduce((out, part, i) => out + values[i] + part)
  }
  return text
}
