// Who did what, from where, with which result: shells included. Above it, the lasting ways in.
import { at, remove } from "../api"
import { useFetched, useTask } from "../fetched"
import { ago } from "../format"
import { Glyph } from "../glyph"
import { Trouble, Twice } from "../planview"
import { locked, now, overview } from "../state"
import { w } from "../words"
import type { Credential, Replies } from "../wire"

/** pace is the time between two questions, in milliseconds: logins do not change the cluster's version. */
const pace = 5000

export default function LogPage() {
  return <div class="stack"><Credentials /><Deeds /></div>
}

function describe(c: Credential) {
  const kind = w.credentialKinds[c.kind], mode = w.modes[c.mode]
  if (c.kind === "account") return `${kind}, ${mode}`
  return w.credential(kind, c.user, mode, c.expires.slice(0, 10)) + (c.from ? ", " + w.onlyFrom(c.from.join(", ")) : "")
}

function Credentials() {
  const task = useTask()
  const { value } = useFetched<Replies["GET /v1/credentials"]>("/v1/credentials", task.version, pace)
  if (!value?.length) return null
  return (
    <details class="credentials">
      <summary>{w.credentials} ({value.length})</summary>
      {task.problem && <Trouble problem={task.problem} />}
      <ul class="slim">
        {value.map((c) => (
          <li key={c.id}>
            <p><b>{c.name}</b><small>{describe(c)}</small></p>
            {/* Without quorum, too: a stolen credential does not wait. */}
            {["", "quorum"].includes(locked.value) && <Twice label={w.revoke} then={w.revokeNamed(c.name)} onClick={() => task.run(() => remove(at`/v1/credentials/${c.id}`))} />}
          </li>
        ))}
      </ul>
    </details>
  )
}

function Deeds() {
  const task = useTask()
  const { value, problem } = useFetched<Replies["GET /v1/log"]>("/v1/log?limit=300", overview.value!.version + task.version, pace)
  if (problem) return <Trouble problem={problem} />
  if (value === undefined) return null
  if (!value?.length) return <p class="empty">{w.noDeeds}</p>
  // A session goes on until somebody ends it, or nobody has used it for half a day.
  const ended = new Set(value.filter((d) => d.session && d.changed !== "log in").map((d) => d.session))
  return (
    <div class="scroller" tabIndex={0}>
      {task.problem && <Trouble problem={task.problem} />}
      <table class="plain log">
        <thead><tr><th>{w.when}</th><th>{w.user}</th><th>{w.fromWhere}</th><th>{w.did}</th><th>{w.result}</th></tr></thead>
        <tbody>
          {value.map((d) => (
            <tr key={d.at + d.did + d.changed}>
              <td>{ago(d.at, now.value)}</td>
              <td>{d.user}</td>
              <td>{[d.from, d.node].filter(Boolean).join(", ")}<small>{d.client}</small></td>
              <td>{d.did ? <code>{d.did}</code> : d.changed}{d.did && d.changed && <small>{d.changed}</small>}
                {d.changed === "log in" && d.session && !ended.has(d.session) && !locked.value && (
                  <button type="button" class="quiet" onClick={() => task.run(() => remove(at`/v1/sessions/${d.session!}`))}>{w.endSession}</button>
                )}</td>
              <td class={d.result === "ok" ? "" : "down"}><Glyph of={d.result === "ok" ? "started" : "failed"} size={12} /> {d.result}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  )
}
