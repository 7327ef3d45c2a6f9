// The console's page: mounts the frame and the page that the address names.
import { render, type ComponentType } from "preact"
import { useEffect, useLayoutEffect } from "preact/hooks"
import { follow, Strip } from "./deeds"
import { Dialogs, Header, keys, sheets } from "./frame"
import { arrive, keepCodes, Silence } from "./handover"
import { german } from "./later"
import { Lists } from "./list"
import { start } from "./live"
import { Login } from "./login"
import { Matrix } from "./matrixview"
import { Mirrors } from "./mirrors"
import ClustersPage from "./pages/clusters"
import ConfigurationPage from "./pages/configuration"
import HistoryPage from "./pages/history"
import LogPage from "./pages/log"
import RehearsalPage from "./pages/rehearsal"
import RelationsPage from "./pages/relations"
import ResourcePage from "./pages/resource"
import SitesPage from "./pages/sites"
import Wall from "./pages/wall"
import { Panel } from "./panel"
import { drop } from "./plan"
import { Problems } from "./problems"
import { route } from "./route"
import { entered, narrow, overview, stale, tongue, trouble } from "./state"
import { Empty, Facts, Sentence } from "./top"
import { translate, w } from "./words"
import base from "./style/base.css"
import now from "./style/now.css"
import others from "./style/pages.css"
import panel from "./style/panel.css"

// Styles travel with the script: one request less until the first state stands.
const sheet = new CSSStyleSheet()
sheet.replaceSync(base + now + panel + others)
document.adoptedStyleSheets = [sheet]

const pages: Record<string, ComponentType> = {
  resource: ResourcePage, history: HistoryPage, configuration: ConfigurationPage, relations: RelationsPage, rehearsal: RehearsalPage, log: LogPage,
  sites: SitesPage, clusters: ClustersPage,
}

function Now() {
  const o = overview.value!
  // Mirrors that need no look do not push the services out of sight.
  const calm = o.mirrors.filter((m) => m.level === "ok" || m.level === "unknown")
  return (
    <>
      <Sentence o={o} />
      <Facts o={o} />
      <Problems o={o} />
      <Mirrors list={o.mirrors.filter((m) => !calm.includes(m))} />
      {o.resources.length === 0 && <Empty />}
      {narrow.value ? <Lists o={o} /> : <Matrix state={o} />}
      <Mirrors list={calm} />
    </>
  )
}

function App({ said }: { said: string }) {
  const o = overview.value
  const { page, args } = route.value
  useEffect(() => {
    document.title = o ? `${o.cluster}: ${o.sentence}` : w.product
  }, [o])
  // Another page begins at its top, not under the header.
  useLayoutEffect(() => scrollTo(0, 0), [page])
  // A plan belongs to where it was asked for: elsewhere its marks would look like the cluster's doing.
  useLayoutEffect(drop, [page, page === "configuration" ? "" : args.join("/")])
  if (entered.value === false) return <Login said={said || trouble.value} />
  if (!o) return <main class="waiting"><p>{trouble.value || w.waiting}</p></main>
  if (page === "wall") return <main class={stale.value ? "old" : ""}><Silence /><Wall /></main>
  const Page = pages[page] ?? Now
  return (
    <div class={stale.value ? "app old" : "app"}>
      <Header />
      <Silence />
      <div class="body">
        <main id="content" tabIndex={-1}>
          {Page !== Now && Page !== ResourcePage && <h1 class="unseen">{w.pages[page]}</h1>}
          <Page key={page} />
        </main>
        <Panel />
      </div>
      <Strip />
      <Dialogs />
    </div>
  )
}

if (tongue.value === "de") await german().then((m) => translate("de", m.default), () => undefined) // else it stays English
const said = await arrive()
render(<App said={said} />, document.getElementById("page")!)
keys()
sheets()
follow()
keepCodes()
start()
