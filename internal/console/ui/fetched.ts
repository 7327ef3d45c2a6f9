// Answers that a component needs only while it is shown.
import { useEffect, useState } from "preact/hooks"
import { get } from "./api"
import { problemOf } from "./plan"
import type { Problem } from "./wire"

interface Fetched<T> {
  value?: T
  problem?: Problem
  /** old: the value answers an earlier question; the present one is under way */
  old: boolean
}

/** useFetched asks a path, and again when the path or the version of the state changes; with
    a pace, also so many milliseconds after each answer. */
export function useFetched<T>(path: string, version = "", pace = 0): Fetched<T> {
  const [answer, set] = useState<{ path: string; value?: T; problem?: Problem }>({ path: "" })
  useEffect(() => {
    if (!path) return
    const stop = new AbortController()
    const ask = (): unknown => stop.signal.aborted || get<T>(path, stop.signal).then(
      (value) => set({ path, value }),
      (e) => stop.signal.aborted || set({ path, problem: problemOf(e) }),
    ).then(() => pace && setTimeout(ask, pace))
    ask()
    return () => stop.abort()
  }, [path, version])
  // What was asked about another thing is not shown for this one.
  if (answer.path !== path) return { old: true }
  return { ...(answer.value === undefined ? {} : { value: answer.value }), ...(answer.problem ? { problem: answer.problem } : {}), old: false }
}

/** useTask runs what a button asks for, and keeps its refusal. The version changes after each run. */
export function useTask() {
  const [state, set] = useState<{ busy: boolean; version: string; problem?: Problem }>({ busy: false, version: "" })
  const run = async (work: () => Promise<unknown>) => {
    set({ busy: true, version: state.version })
    const result = await work().then(() => ({}), (e) => ({ problem: problemOf(e) }))
    set({ busy: false, version: String(performance.now()), ...result })
  }
  return { ...state, run }
}
