// What the nodes recorded when operations failed.
import { at } from "./api"
import { useFetched } from "./fetched"
import { ago } from "./format"
import { now, overview } from "./state"
import { w } from "./words"
import type { FailureRecord } from "./wire"

/** Evidence shows nothing to users who may not read logs. */
export function Evidence({ resource = "", transition = "" }: { resource?: string; transition?: string }) {
  const o = overview.value!
  const path = o.me.mode === "all" ? at`/v1/failures?resource=${resource}&transition=${transition}` : ""
  const { value } = useFetched<FailureRecord[]>(path, o.version)
  if (!value?.length) return null
  return (
    <section class="part evidence">
      <header><h2>{w.evidence}</h2></header>
      {value.map((f, i) => (
        <details key={f.node + f.resource + f.at} open={i === 0}>
          <summary>{f.resource}: {w.failedOn(f.operation, f.node, 1)}, {ago(f.at, now.value)}: <q>{f.result}</q></summary>
          <Lines title={f.unit ?? ""} lines={f.unit_result} />
          <Lines title={w.unitJournal} lines={f.journal} />
          <Lines title={w.lastOutput} lines={f.output} />
          <Lines title={w.processTree} lines={f.processes} />
          <Lines title={w.hostPressure} lines={f.pressure} />
          <Lines title={w.notRecorded} lines={f.missing} />
          {f.unit && <p class="faint">{w.wholeJournal(f.node)} <code>{`journalctl -u '${f.unit}'`}</code></p>}
        </details>
      ))}
    </section>
  )
}

function Lines({ title, lines }: { title: string; lines: string[] | null | undefined }) {
  return lines?.length ? <><h3>{title}</h3><pre class="diff" tabIndex={0}>{lines.join("\n")}</pre></> : null
}
