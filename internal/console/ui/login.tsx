// The way in: a user of the machine, a cluster account, or a link from a shell.
import { useState } from "preact/hooks"
import { post } from "./api"
import { soon } from "./live"
import { problemOf } from "./plan"
import { Line, Trouble } from "./planview"
import { entered } from "./state"
import { w } from "./words"
import type { Problem, Session } from "./wire"

export function Login({ said }: { said: string }) {
  const [problem, setProblem] = useState<Problem | null>(said ? ({ message: said } as Problem) : null)
  const [busy, setBusy] = useState(false)
  const [changing, setChanging] = useState(false)
  const submit = async (e: SubmitEvent) => {
    e.preventDefault()
    const form = new FormData(e.currentTarget as HTMLFormElement)
    if (form.get("new") !== form.get("again")) return setProblem({ message: w.passwordsDiffer } as Problem)
    setBusy(true)
    try {
      await post<Session>("/v1/session", { user: form.get("user"), password: form.get("password"), new_password: form.get("new") ?? undefined })
      entered.value = undefined
      soon()
    } catch (e) {
      setProblem(problemOf(e))
    }
    setBusy(false)
  }
  return (
    <main class="login">
      <h1>{w.product}</h1>
      <form onSubmit={submit}>
        <label>{w.user}<input name="user" autocomplete="username" autocapitalize="off" spellcheck={false} required /></label>
        <label>{w.password}<input name="password" type="password" autocomplete="current-password" required /></label>
        {changing && <label>{w.newPassword}<input name="new" type="password" autocomplete="new-password" required /></label>}
        {changing && <label>{w.repeatPassword}<input name="again" type="password" autocomplete="new-password" required /></label>}
        {problem && <Trouble problem={problem} />}
        <button class="main" disabled={busy}>{changing ? w.changeAndLogIn : w.logIn}</button>
        <button type="button" class="quiet" onClick={() => setChanging(!changing)}>{changing ? w.keepPassword : w.changePassword}</button>
      </form>
      <p>{w.linkWay}</p>
      <Line text="mainstay console open" />
      <p class="faint">{w.linkHint}</p>
    </main>
  )
}
