// The address is the state: what is open stands after the "#", so that a copied link shows the
// same, and the browser's own keys go back.
import { computed, signal } from "@preact/signals"

interface Route {
  page: string
  args: string[]
  query: URLSearchParams
}

function parse(hash: string): Route {
  const [path = "", query = ""] = hash.replace(/^#\/?/, "").split("?", 2)
  const [page = "", ...args] = path.split("/").map(decode)
  return { page, args, query: new URLSearchParams(query) }
}

/** decode reads a part of an address; one that somebody cut in the middle of a letter stays as it is. */
function decode(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    return part
  }
}

export const route = signal(parse(location.hash))
addEventListener("hashchange", () => (route.value = parse(location.hash)))

/** to writes the address of a page. */
export function to(page: string, args: string[] = [], query: Record<string, string> = {}): string {
  const path = [page, ...args].map(encodeURIComponent).join("/")
  const rest = new URLSearchParams(Object.entries(query).filter(([, v]) => v !== "")).toString()
  return "#/" + path + (rest && "?" + rest)
}

/** go opens an address; replacing the present one leaves no step to go back to. */
export function go(address: string, replace = false) {
  if (replace) {
    history.replaceState(null, "", address)
    route.value = parse(location.hash)
  } else {
    location.hash = address
  }
}

/** report is the opened report that the page shows in place of this cluster, or "". */
export const report = computed(() => route.value.query.get("report") ?? "")

/** picked is what the side panel shows: a resource or a node, and where it was clicked. */
export const picked = computed(() => {
  const q = route.value.query
  return { resource: q.get("of") ?? "", node: q.get("on") ?? "" }
})

/** pick opens the panel beside the present page; with nothing, it closes it. */
export function pick(resource: string, node: string) {
  const { page, args, query } = route.value
  const rest = Object.fromEntries([...query].filter(([k]) => k !== "of" && k !== "on"))
  go(to(page, args, { ...rest, of: resource, on: node }))
}
