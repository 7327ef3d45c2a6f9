// The end of a node's daemon log.
import { useState } from "preact/hooks"
import { at } from "../api"
import { useFetched } from "../fetched"
import { clock, known } from "../format"
import { Trouble } from "../planview"
import { now } from "../state"
import { w } from "../words"
import { Part } from "./resource"
import type { LogEntry } from "../wire"

/** pace is the time between two requests, in milliseconds. */
const pace = 5000

export function NodeLog({ node }: { node: string }) {
  const [level, setLevel] = useState("info")
  const [match, setMatch] = useState("")
  const { value, problem } = useFetched<LogEntry[]>(at`/v1/nodes/${node}/log?level=${level}&match=${match}`, "", pace)
  return (
    <Part title={w.daemonLog}>
      <div class="form fields row">
        <label>{w.logFilter}<input type="search" onChange={(e) => setMatch(e.currentTarget.value)} spellcheck={false} autocapitalize="off" /></label>
        <label>
          {w.logLevel}
          <select value={level} onChange={(e) => setLevel(e.currentTarget.value)}>
            {Object.entries(w.logLevels).map(([key, label]) => <option value={key} key={key}>{label}</option>)}
          </select>
        </label>
      </div>
      <div class="entries" tabIndex={0} role="group" aria-label={w.daemonLog}>
        {problem ? <Trouble problem={problem} /> : !value ? w.loading : value.length === 0 ? w.noEntries : value.map((e, i) => (
          <p key={i} class={e.level}>
            <time>{known(e.at) && clock(e.at, now.peek())}</time> <b>{e.level}</b> {e.message} <span class="faint">{e.details}</span>
          </p>
        ))}
      </div>
    </Part>
  )
}
