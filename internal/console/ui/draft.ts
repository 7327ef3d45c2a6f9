// Keeps unapplied edits across a reload and a switch to another node. The other node is another
// origin, so the draft travels in the address. It is encrypted with a key that all nodes give to
// this user only: passwords stay out of the browser's history, and a link cannot plant a draft.
import { effect, signal } from "@preact/signals"
import { base, changed, language, origin, restore, text, type Draft } from "./stage"

const storageName = "draft"
const ivLength = 12
/** Browsers limit the length of an address; this many characters fit into all of them. */
const longest = 900_000

const key = signal<CryptoKey | null>(null)
let loaded = false

const encode = (bytes: Uint8Array) => btoa(Array.from(bytes, (b) => String.fromCharCode(b)).join(""))
const decode = (base64: string) => Uint8Array.from(atob(base64), (c) => c.charCodeAt(0))
const through = (data: BlobPart, filter: GenericTransformStream) => new Response(new Blob([data]).stream().pipeThrough(filter))

async function seal(draft: Draft, key: CryptoKey): Promise<string> {
  const iv = crypto.getRandomValues(new Uint8Array(ivLength))
  const packed = await through(JSON.stringify(draft), new CompressionStream("gzip")).arrayBuffer()
  return encode(iv) + encode(new Uint8Array(await crypto.subtle.encrypt({ name: "AES-GCM", iv }, key, packed)))
}

async function unseal(sealed: string, key: CryptoKey): Promise<Draft> {
  const bytes = decode(sealed)
  const packed = await crypto.subtle.decrypt({ name: "AES-GCM", iv: bytes.slice(0, ivLength) }, key, bytes.slice(ivLength))
  return through(packed, new DecompressionStream("gzip")).json()
}

const current = (): Draft | null => (changed.value ? { text: text.value, base: base.value, origin: origin.value, language: language.value } : null)

/** lost is true if a draft could not be restored, for example after the cluster key changed. */
export const lost = signal(false)

/** takeKey takes the session's key. The first time, it restores the stored draft. */
export async function takeKey(base64: string | undefined) {
  if (!base64) return
  const next = await crypto.subtle.importKey("raw", decode(base64), "AES-GCM", false, ["encrypt", "decrypt"])
  const stored = !loaded && sessionStorage.getItem(storageName)
  loaded = true
  if (stored) await unseal(stored, next).then(restore, () => (lost.value = true))
  key.value = next
}

/** receive stores a draft that came from another node. */
export const receive = (sealed: string) => sessionStorage.setItem(storageName, sealed)

/** pack returns the draft for an address: "" if there is none, and null if it cannot be taken along. */
export async function pack(): Promise<string | null> {
  const draft = current()
  if (!draft) return ""
  const sealed = key.value && (await seal(draft, key.value))
  return sealed && sealed.length <= longest ? sealed : null
}

/** keepDraft stores the draft in this tab whenever it changes. */
export function keepDraft() {
  let latest = 0
  effect(() => {
    const [draft, mine] = [current(), ++latest]
    if (!key.value) return
    if (!draft) return sessionStorage.removeItem(storageName)
    // If the storage is full, the draft lasts as long as the page.
    seal(draft, key.value).then((sealed) => mine === latest && receive(sealed)).catch(() => sessionStorage.removeItem(storageName))
  })
}
