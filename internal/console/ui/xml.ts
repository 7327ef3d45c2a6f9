// XML as the browser reads it: as data, of which nothing can become markup.

/** fetched asks for a document; null if there is none. */
function fetched(method: string, path: string, body?: unknown): Promise<Document | null> {
  return new Promise((done) => {
    const ask = new XMLHttpRequest()
    ask.open(method, path)
    ask.responseType = "document"
    ask.overrideMimeType("application/xml")
    ask.setRequestHeader("Accept", "application/xml")
    ask.setRequestHeader("X-Mainstay-Console", "1")
    ask.onloadend = () => done(ask.status === 200 ? ask.responseXML : null)
    ask.send(body === undefined ? null : JSON.stringify(body))
  })
}

/** read asks for a part of the CIB. */
export const read = (path: string) => fetched("GET", path)

/** parse reads a whole configuration, whatever language it is written in. */
export const parse = (text: string, base: string) => fetched("POST", "/v1/text", { text, base, to: "xml", replace: true })

/** attributes are those of an element, as a record. */
export const attributes = (e: Element): Record<string, string> => Object.fromEntries([...e.attributes].map((a) => [a.name, a.value]))
