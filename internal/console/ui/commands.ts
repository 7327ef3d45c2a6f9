// What the buttons do: each is a command line, and nothing else. A line stands in all dialects
// that mean the same; where a shell has no such command, ours is shown.
import { dialect } from "./state"

type Said = { mainstay: string[]; crm?: string[]; pcs?: string[] }

function command(said: Said): string[] {
  const name = said[dialect.value] ? dialect.value : "mainstay"
  return [name, ...said[name]!]
}

export const commands = {
  /** Of the whole cluster. */
  maintain: (on: boolean) =>
    dialect.value === "pcs" ? ["pcs", "property", "set", `maintenance-mode=${on}`] : ["crm", "configure", "property", `maintenance-mode=${on}`],
  cleanupAll: () => command({ mainstay: ["resource", "cleanup"], crm: ["resource", "cleanup"], pcs: ["resource", "cleanup"] }),
  refreshAll: () => command({ mainstay: ["resource", "refresh"], crm: ["resource", "refresh"], pcs: ["resource", "refresh"] }),
  refresh: (r: string) => command({ mainstay: ["resource", "refresh", r], crm: ["resource", "refresh", r], pcs: ["resource", "refresh", r] }),
  clear: (r: string) => command({ mainstay: ["resource", "clear", r], crm: ["resource", "clear", r], pcs: ["resource", "clear", r] }),
  cleanup: (r: string) => command({ mainstay: ["resource", "cleanup", r], crm: ["resource", "cleanup", r], pcs: ["resource", "cleanup", r] }),
  start: (r: string) => command({ mainstay: ["resource", "start", r], crm: ["resource", "start", r], pcs: ["resource", "enable", r] }),
  stop: (r: string) => command({ mainstay: ["resource", "stop", r], crm: ["resource", "stop", r], pcs: ["resource", "disable", r] }),
  restart: (r: string) => command({ mainstay: ["resource", "restart", r], crm: ["resource", "restart", r], pcs: ["resource", "restart", r] }),
  manage: (r: string) => command({ mainstay: ["resource", "manage", r], crm: ["resource", "manage", r], pcs: ["resource", "manage", r] }),
  endMaintenance: (r: string) => ["crm", "resource", "maintenance", r, "off"],
  unmanage: (r: string) => command({ mainstay: ["resource", "unmanage", r], crm: ["resource", "unmanage", r], pcs: ["resource", "unmanage", r] }),
  // crm's move leaves a constraint behind; ours ends by itself.
  move: (r: string, node: string) => command({ mainstay: ["resource", "move", r, node] }),
  switchOver: (clone: string, node: string) => ["mainstay", "resource", "move", clone, node, "--promoted"],
  setAttribute: (node: string, name: string, value: string, transient: boolean) => ["mainstay", "node", "attribute", node, `${name}=${value}`, ...(transient ? ["--transient"] : [])],
  deleteAttribute: (node: string, name: string, transient: boolean) => ["mainstay", "node", "attribute", node, name, "--delete", ...(transient ? ["--transient"] : [])],
  /** An empty value deletes the attribute. */
  setUtilization: (node: string, name: string, value: string) => ["pcs", "node", "utilization", node, `${name}=${value}`],
  standby: (n: string) => command({ mainstay: ["node", "standby", n], crm: ["node", "standby", n], pcs: ["node", "standby", n] }),
  online: (n: string) => command({ mainstay: ["node", "online", n], crm: ["node", "online", n], pcs: ["node", "unstandby", n] }),
  maintenance: (n: string) => command({ mainstay: ["node", "maintenance", n], crm: ["node", "maintenance", n], pcs: ["node", "maintenance", n] }),
  ready: (n: string) => command({ mainstay: ["node", "ready", n], crm: ["node", "ready", n], pcs: ["node", "unmaintenance", n] }),
  fence: (n: string) => command({ mainstay: ["fence", n], crm: ["node", "fence", n], pcs: ["stonith", "fence", n] }),
  // Both ask for the same word; the page has the name typed instead.
  confirm: (n: string) => command({ mainstay: ["fence", "confirm", n], pcs: ["stonith", "confirm", n, "--force"] }),
  /** Through the sites, which see to it that one has it at a time. */
  ticket: (action: "grant" | "revoke" | "move", ...names: string[]) => ["mainstay", "ticket", action, ...names],
  /** In this cluster alone. */
  ticketHere: (action: "grant" | "revoke" | "standby" | "activate", t: string) => ["crm", "site", "ticket", action, t],
  discard: (mirror: string, node: string) => ["mainstay", "drbd", "mend", mirror, "--discard", node],
  expect: (votes: number) => ["pcs", "quorum", "expected-votes", String(votes)],
}
