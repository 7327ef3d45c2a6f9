// What comes when it is needed. This file lies beside the scripts that it names, as they do on
// the node.
export const dagre = () => import("./dagre.js").then((m) => m.default)
// The whole module: the texts have one called "then", so a promise would take them for a promise.
export const german = () => import("./german.js")
