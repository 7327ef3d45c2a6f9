// An error in one panel must not blank the rest of the console.
import type { ComponentChildren } from "preact"
import { useErrorBoundary } from "preact/hooks"
import { Glyph } from "./glyph"
import { w } from "./words"

/** Boundary replaces its children with a notice if they throw. The error still reaches the browser's console. */
export function Boundary({ children }: { children: ComponentChildren }) {
  const [error, retry] = useErrorBoundary((e) => reportError(e))
  if (!error) return <>{children}</>
  return (
    <div class="trouble crashed" role="alert">
      <Glyph of="warn" />
      <p>{w.crashed}<small>{String(error)}</small></p>
      <button type="button" onClick={retry}>{w.retry}</button>
    </div>
  )
}
