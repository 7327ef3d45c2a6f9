// Completion in the configuration's text, by the same code that completes "crm configure" in a shell.
import { signal } from "@preact/signals"
import { at, get } from "../api"
import { edit } from "../stage"

/** offer has the words that fit where the cursor stood in that text. */
const offer = signal<{ area: HTMLTextAreaElement; text: string; from: number; to: number; words: string[] } | null>(null)

/** complete writes the only word that fits at the cursor, or offers all that do. */
export async function complete(area: HTMLTextAreaElement) {
  const { value: text, selectionStart: to } = area
  const line = text.slice(0, to).replaceAll("\\\n", " ").split("\n").at(-1)!.replaceAll("\t", " ")
  const words = await get<string[]>(at`/v1/completions?line=${"crm configure " + line}`).catch(() => [])
  if (area.value !== text) return
  offer.value = { area, text, from: to - line.split(" ").at(-1)!.length, to, words }
  if (words.length === 1) write(words[0]!)
}

function write(word: string) {
  const { area, from, to } = offer.value!
  offer.value = null
  area.setRangeText(word, from, to, "end")
  area.focus()
  edit(area.value)
}

export function Completions({ text }: { text: string }) {
  if (offer.value?.text !== text) return null
  return <p class="found words offer">{offer.value.words.map((x) => <button type="button" class="quiet" key={x} onClick={() => write(x)}>{x}</button>)}</p>
}
