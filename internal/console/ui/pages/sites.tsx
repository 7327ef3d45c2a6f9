// Tickets between sites: who has which, for how long; grant, revoke and move, each with its plan.
import { commands } from "../commands"
import { useFetched } from "../fetched"
import { known, span } from "../format"
import { Glyph } from "../glyph"
import { Act, Lock } from "../panel"
import { proposal } from "../plan"
import { PlanView, Trouble } from "../planview"
import { now, overview } from "../state"
import { w } from "../words"
import type { Lease, TicketMember, Tickets, TicketShown } from "../wire"

export default function SitesPage() {
  const o = overview.value!
  const { value, problem } = useFetched<Tickets>("/v1/tickets", "", 2000)
  if (problem) return <Trouble problem={problem} />
  if (!value) return <p class="empty">{w.askingSites}</p>
  const leases = value.tickets ?? []
  const members = value.members ?? []
  const own = o.tickets.filter((t) => !leases.some((l) => l.ticket === t.id))
  if (leases.length + own.length === 0) return <p class="empty">{w.noTickets}</p>
  return (
    <div class="stack slim">
      <Lock o={o} />
      <ul class="cards single">
        {leases.map((l) => <Leased l={l} members={members} here={o.tickets.find((t) => t.id === l.ticket)} key={l.ticket} />)}
        {own.map((t) => <ByHand t={t} key={t.id} />)}
      </ul>
      {members.length > 0 && <h2>{w.siteMembers}</h2>}
      <ul class="members">
        {members.map((m) => (
          <li class={m.failure ? "down" : "ok"} key={m.host}>
            <Glyph of={m.failure ? "failed" : "started"} size={12} /> <b>{m.host}</b> {m.here ? w.thisSite : m.site ? w.site : w.arbitrator}, {m.failure ? w.witnessSilent : w.answers}
            <small>{m.failure}</small>
          </li>
        ))}
      </ul>
    </div>
  )
}

/** Leased is a ticket about which the sites agree. */
function Leased({ l, members, here }: { l: Lease; members: TicketMember[]; here: TicketShown | undefined }) {
  const others = members.filter((m) => m.site && !m.failure && m.host !== l.site)
  const holder = members.find((m) => m.host === l.site)
  const well = holder && !holder.failure
  const nobody = members.every((m) => m.failure) ? w.notKnown : w.heldByNobody
  return (
    <li class={well ? "ok" : "warn"}>
      <Glyph of={well ? "started" : "warn"} size={20} />
      <h2>{l.ticket}</h2>
      <p>
        {l.site ? w.heldBy(holder?.here ? `${l.site} (${w.thisSite})` : l.site) : nobody}
        {known(l.expires) && `; ${w.leaseLeft(span(Date.parse(l.expires) - now.value))}`}
        <small>{here?.standby ? w.ticketStandby : l.why}</small>
      </p>
      <div class="actions" role="group" aria-label={l.ticket}>
        {others.map((m) => <Act label={l.site ? w.moveToNode(m.host) : w.grantTo(m.host)} command={commands.ticket(l.site ? "move" : "grant", l.ticket, m.host)} key={m.host} />)}
        {l.site && <Act label={w.revoke} command={commands.ticket("revoke", l.ticket)} />}
        {here && <Standby t={here} />}
      </div>
      <PlanOf ticket={l.ticket} />
    </li>
  )
}

/** ByHand is a ticket that booth.conf does not have: nobody checks whether another site has it, too. */
function ByHand({ t }: { t: TicketShown }) {
  return (
    <li class={t.granted ? "ok" : "unknown"}>
      <Glyph of={t.granted ? "started" : "stopped"} size={20} />
      <h2>{t.id}</h2>
      <p>{t.standby ? w.ticketStandby : t.granted ? w.granted : w.revoked}<small>{w.byHand}</small></p>
      <div class="actions" role="group" aria-label={t.id}>
        {t.granted ? <Act label={w.revoke} command={commands.ticketHere("revoke", t.id)} /> : <Act label={w.grantHere} command={commands.ticketHere("grant", t.id)} typed={t.id} />}
        <Standby t={t} />
      </div>
      <PlanOf ticket={t.id} />
    </li>
  )
}

function Standby({ t }: { t: TicketShown }) {
  if (t.standby) return <Act main label={w.activate} command={commands.ticketHere("activate", t.id)} />
  return t.granted ? <Act label={w.standby} command={commands.ticketHere("standby", t.id)} /> : null
}

/** PlanOf shows the plan below the ticket that it is about. */
function PlanOf({ ticket }: { ticket: string }) {
  const words = proposal.value?.change.command ?? []
  return words[words.indexOf("ticket") + 2] === ticket ? <PlanView /> : null
}
