// The configuration that somebody works on. It is one text: the editor, the forms and the recipes
// all change that, and nothing of it is in force before its plan was seen. It outlives the page:
// whoever looks something up finds it as it was.
import { batch, computed, signal } from "@preact/signals"
import { post } from "./api"
import { drop, inForce, problemOf, proposal } from "./plan"
import { parse } from "./xml"
import type { Problem, TextProblem, Translated } from "./wire"

export type Language = "crm" | "xml"

export const text = signal("")
/** base is the text as it was when editing began, and origin the same as XML. Only the differences
    to it are applied, so it must not change while there are any. */
export const base = signal("")
export const origin = signal("")
/** conflict shows where others changed the same things, as a diff. */
export const conflict = signal("")
export const language = signal<Language>("crm")
export const problems = signal<TextProblem[]>([])
export const refused = signal<Problem | null>(null)
/** overtaken: somebody changed the configuration since the text was made from it. */
export const overtaken = signal(false)
export const changed = computed(() => text.value !== base.value)

/** shown is the document of the text, for the forms. It is replaced as a whole or changed in place,
    and each time put into a new object, so that the page notices. */
export const shown = signal<{ doc: Document } | null>(null)
/** readable tells whether the text can be read, so that forms may change it. */
export const readable = signal(true)

/** made has the objects that were made here: their names can still be chosen. */
export const made = new Set<string>()

/** still is how long, in milliseconds, nobody must type before the text is looked at. */
const still = 400

let edition = 0
let timer: ReturnType<typeof setTimeout> | undefined
let waiting: (() => void) | undefined // begins what is to be done later
let work = Promise.resolve()

/** later does something unless the text is changed again before. */
function later(act: (valid: () => boolean) => Promise<void>, wait = still) {
  const mine = ++edition
  clearTimeout(timer)
  waiting = () => {
    clearTimeout(timer)
    waiting = undefined
    work = act(() => mine === edition)
  }
  timer = setTimeout(waiting, wait)
}

/** settled waits until the text has what the forms say: nobody's last letter is left out of a plan. */
export function settled(): Promise<void> {
  waiting?.()
  return work
}

/** ask translates a text, or without one the configuration that it is based on; by default that is the origin. */
const ask = (to: Language, from: string, more: { base?: string; merge?: string } = {}) =>
  post<Translated>("/v1/text", { to, text: from, replace: from !== "", base: origin.value, ...more }).then((t) => ((refused.value = null), t), (e) => ((refused.value = problemOf(e)), null))

/** judge looks for mistakes, by line. */
async function judge(valid: () => boolean) {
  const t = changed.value ? await ask(language.value, text.value) : null
  if (!valid()) return
  problems.value = t?.problems ?? []
  conflict.value = t?.conflict ?? ""
}

/** look judges the text, and has the forms follow it. */
const look = (wait = still) =>
  later(async (valid) => {
    const [doc] = await Promise.all([parse(text.value, origin.value), judge(valid)])
    if (!valid()) return
    readable.value = !!doc
    if (doc) shown.value = { doc }
  }, wait)

/** edit takes over what somebody typed. */
export function edit(next: string) {
  if (proposal.value) drop() // it was made for another text
  text.value = next
  look()
}

/** change has a form change the document; the text follows. What is half filled in stands in the
    form alone, so the form does not follow the text in turn. */
export function change(act: (doc: Document) => void) {
  const now = shown.value
  if (!now) return
  act(now.doc)
  if (proposal.value) drop()
  shown.value = { doc: now.doc }
  later(async (valid) => {
    const t = await ask(language.value, new XMLSerializer().serializeToString(now.doc))
    if (!t || !valid()) return
    if (t.text) text.value = t.text
    if (t.text) await judge(valid)
    else problems.value = t.problems.map((p) => ({ ...p, line: 0 })) // the lines are those of another text
  })
}

/** live is an element that is changed in place: who draws it is drawn again. */
export const live = <T>(e: T): T => (shown.value, e)

/** staged is the change to preview or rehearse. */
export const staged = () => ({ text: text.value, base: origin.value })

/** follow takes over what is in force. A text that somebody works on stays as it is. */
export async function follow(): Promise<void> {
  await settled()
  const asked = language.value
  const t = await ask(asked, "", { base: "" })
  if (!t) return
  if (asked !== language.value) return follow()
  const applied = text.value === inForce.value // then it is in force now, in the node's spelling
  const keep = origin.value !== "" && (!!waiting || (changed.value && !applied))
  overtaken.value = keep && t.base !== origin.value
  if (keep) return waiting ? undefined : shown.value ? later(judge, 0) : look(0)
  made.clear()
  inForce.value = ""
  start(t.text, t.text, t.base ?? "")
}

function start(next: string, from: string, fromXML: string) {
  batch(() => {
    text.value = next
    base.value = from
    origin.value = fromXML
  })
  look(0)
}

/** merge brings the changes of others into the text. The named side wins where both changed the same thing. */
export async function merge(winner: "text" | "cluster"): Promise<void> {
  await settled()
  const mine = text.value
  const merged = await ask(language.value, mine, { merge: winner })
  const from = merged?.base && (await ask(language.value, "", { base: merged.base }))
  if (!from || text.value !== mine) return
  drop()
  overtaken.value = false
  start(merged.text, from.text, merged.base!)
}

export interface Draft {
  text: string
  base: string
  origin: string
  language: Language
}

/** restore continues with the edits from before a reload or from another node. */
export function restore(d: Draft) {
  language.value = d.language
  start(d.text, d.base, d.origin)
  return follow()
}

/** undo goes back to what is in force. */
export function undo() {
  drop()
  text.value = base.value
  look(0) // and not what a form was about to write
  return follow()
}

/** speak writes the text in the other language. */
export async function speak(to: Language): Promise<void> {
  await settled()
  const before = edition
  const [now, mine] = await Promise.all([ask(to, ""), changed.value ? ask(to, text.value) : null])
  if (before !== edition) return speak(to) // somebody went on meanwhile
  if (!now || (mine && !mine.text)) return void (problems.value = mine?.problems ?? [])
  base.value = now.text
  text.value = mine?.text ?? now.text
  language.value = to
  look(0)
}
