// Reports for support: one of this cluster is downloaded, one of any cluster is opened as a history.
import { useRef } from "preact/hooks"
import { get, post, Refusal } from "../api"
import { useTask } from "../fetched"
import { Trouble } from "../planview"
import { go, to } from "../route"
import { w } from "../words"
import type { OpenedReport, Problem, ReportFile } from "../wire"

/** largest is the size of a file that the console takes, in MiB. */
const largest = 32

async function download() {
  const file = await get<ReportFile>("/v1/report")
  const link = document.createElement("a")
  link.href = URL.createObjectURL(new Blob([Uint8Array.from(atob(file.archive), (c) => c.charCodeAt(0))], { type: "application/gzip" }))
  link.download = file.name
  link.click()
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000)
}

async function open(file: File) {
  if (file.size > largest << 20) throw new Refusal(413, { message: w.tooLarge(file.name, largest) } as Problem, null)
  const reader = new FileReader()
  reader.readAsDataURL(file)
  await new Promise((done) => (reader.onloadend = done))
  const report = await post<OpenedReport>("/v1/reports", { archive: String(reader.result).split(",")[1] ?? "" })
  go(to("history", [report.transitions[0]!.key], { report: report.id }))
}

export function ReportButtons() {
  const task = useTask()
  const chooser = useRef<HTMLInputElement>(null)
  const chosen = () => {
    const file = chooser.current!.files?.[0]
    if (file) task.run(() => open(file))
    chooser.current!.value = "" // so that the same file can be chosen again
  }
  return (
    <>
      <div class="buttons reports">
        <span class="faint" role="status">{task.busy && w.underWay + " …"}</span>
        <button type="button" disabled={task.busy} title={w.downloadHint} onClick={() => task.run(download)}>{w.download}</button>
        <button type="button" disabled={task.busy} onClick={() => chooser.current!.click()}>{w.openReport}</button>
        <input type="file" hidden ref={chooser} onChange={chosen} />
      </div>
      {task.problem && <Trouble problem={task.problem} />}
    </>
  )
}

/** InReport keeps a report from being taken for the running cluster. */
export function InReport({ name = "" }: { name?: string | undefined }) {
  return <p class="banner"><span>{w.inReport} <b>{name}</b></span><a href={to("history")}>{w.leaveReport}</a></p>
}
