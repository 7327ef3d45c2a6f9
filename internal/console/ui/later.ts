// Scripts that are loaded on demand, so that the first screen stays small. The paths are those on
// the server, where all scripts are in one directory.
import type * as Layout from "./layout"
import type * as Pages from "./pages/pages"
import type * as German from "./german/german"

const load = <T>(file: string): Promise<T> => import(file)

export const layout = () => load<typeof Layout>("./layout.js")
export const pages = () => load<typeof Pages>("./pages.js")
// The whole module: the texts have one called "then", so a promise would take them for a promise.
export const german = () => load<typeof German>("./german.js")
