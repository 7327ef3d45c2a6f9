// The texts of words.ts in German. The compiler finds each one that is missing.
import type { Words } from "./words"

const plural = (n: number, one: string, many: string) => `${n} ${n === 1 ? one : many}`
const comma = (number: string) => number.replace(".", ",")

export default {
  months: ["Jan", "Feb", "Mär", "Apr", "Mai", "Jun", "Jul", "Aug", "Sep", "Okt", "Nov", "Dez"],
  seconds: (s) => `${comma(s)}\u00a0s`, minutes: (n) => `${n}\u00a0min`, hours: (n) => `${n}\u00a0h`, days: (n) => `${n}\u00a0d`,
  ago: (clock, span) => `${clock} (vor ${span})`,

  // States.
  started: "gestartet", promoted: "promoted", unpromoted: "unpromoted", stopped: "gestoppt", blocked: "blockiert", unmanaged: "nicht verwaltet",
  disabled: "absichtlich gestoppt", orphan: "nicht mehr konfiguriert", elsewhere: "an anderem Standort", notKnown: "unbekannt",
  some: (n, of) => `${n} von ${of}`,
  failedTimes: (n) => (n > 1 && n < 1000000 ? `${n} Fehler` : "Fehler"),
  doing: {
    start: "startet", stop: "stoppt", promote: "wird hochgestuft", demote: "wird herabgestuft", migrate_to: "zieht aus", migrate_from: "zieht ein",
    reload: "lädt neu", notify: "wird benachrichtigt", monitor: "wird geprüft", restart: "startet neu",
  },

  // Frame.
  product: "Mainstay",
  pages: { "": "Jetzt", history: "Verlauf", relations: "Beziehungen", configuration: "Konfiguration", rehearsal: "Probe", sites: "Standorte", clusters: "Cluster", log: "Protokoll", wall: "Wandanzeige" },
  skip: "Zum Inhalt", search: "Suchen", searchHint: "Ressourcen, Agenten, Knoten suchen",
  nothingFound: (text) => `Hier heißt nichts „${text}“.`,
  liveAt: (clock) => `Live: Der Knoten hat um ${clock} geantwortet`,
  silent: (node, clock) => `${node} antwortet seit ${clock} nicht. Sie sehen den Stand von damals.`,
  goesOn: (node, seconds) => `Die Seite wechselt in ${seconds} s zu ${node}.`,
  stayHere: "Hier bleiben", goNow: (node) => `Zu ${node} wechseln`,
  cameFrom: (from, node) => `${from} hat nicht mehr geantwortet; diese Seite kommt jetzt von ${node}.`,
  waiting: "Der Zustand des Clusters wird abgefragt …",
  lookMode: "Nur ansehen", actMode: "Ändern erlaubt", switchMode: "Bis Sie umschalten, ändert diese Seite nichts",
  close: "Schließen", copy: "Kopieren", copied: "Kopiert", help: "Tasten",
  addNode: "Knoten hinzufügen …", addNodeHow: "Führen Sie dies auf dem neuen Rechner aus, auf dem Mainstay installiert ist:", addNodeAsk: "Token erzeugen",
  addNodeUntil: (clock) => `Es gilt für einen Rechner, bis ${clock}. Behandeln Sie es wie ein Passwort.`,
  logOut: "Abmelden", menu: "Mehr", wallHint: "Für den Bildschirm an der Wand", speak: "Befehle anzeigen für", tongue: "Sprache",
  theNode: "Der Knoten", noAnswer: (node) => `${node} antwortet nicht`, tryLater: "versuchen Sie es gleich noch einmal",

  // Login.
  logIn: "Anmelden", user: "Benutzer", password: "Passwort", linkWay: "Oder in der Shell eines Knotens:", linkHint: "gibt einen Link aus, der einmal gilt.",

  // Top of the first screen.
  quorum: "Quorum", noQuorum: "kein Quorum", missing: "es fehlen", noneMissing: "Alle konfigurierten Knoten sind Mitglieder.",
  votes: (have, of) => `${have} von ${plural(of, "Stimme", "Stimmen")}`, needed: (n) => `${n} nötig`,
  witness: "Zeuge", witnessVotes: "stimmt für diese Seite", witnessSilent: "ist nicht erreichbar", witnessNot: "stimmt nicht für diese Seite",
  links: "Verbindungen", linksUp: (n) => `${n} aktiv`, linksDown: (n, of) => `${n} von ${of} ausgefallen`, noLinks: "keine",
  link: "Verbindung", address: "Adresse", roundTrip: "Umlaufzeit", loss: "Verlust", up: "aktiv", down: "ausgefallen",
  milliseconds: (ms) => `${comma(ms.toFixed(ms < 10 ? 1 : 0))} ms`,
  percent: (share) => `${comma((share * 100).toFixed(share > 0 && share < 0.1 ? 1 : 0))} %`,
  fencing: "Fencing", fencingOn: "an", fencingOff: "aus: Zwei Knoten können auf dieselbe Platte schreiben", fencingNever: "Noch nie wurde ein Knoten abgeschaltet.",
  fencingNow: (node, span) => `schaltet ${node} ab, seit ${span}`, fencingFailed: (node) => `konnte ${node} nicht abschalten`,
  fenced: { pending: "läuft", done: "erledigt", failed: "fehlgeschlagen" },
  fencedBy: (device, node) => [device && `durch ${device}`, node && `von ${node}`].filter(Boolean).join(" "),
  askedBy: (client, node) => `angefordert ${client ? "von " + client : "vom Cluster"}${node ? " auf " + node : ""}`,
  tickets: "Tickets", granted: "erteilt", revoked: "nicht hier",
  maintenance: "Der ganze Cluster ist in Wartung: Nichts wird gestartet, gestoppt oder wiederhergestellt.",
  sinceFor: (clock, span) => `seit ${clock} (${span})`, nextTry: (clock) => `nächster Versuch um ${clock}`,

  // Problems.
  problems: "Probleme", noneRuns: "Noch ist kein Dienst konfiguriert.", downFor: (span) => `seit ${span} ausgefallen`, downWord: "ausgefallen",
  failedOn: (task, node, n) => `${task} auf ${node} fehlgeschlagen${n > 1 && n < 1000000 ? `, ${n}-mal` : ""}`,
  triedAgain: (clock) => `nächster Versuch dort um ${clock}`,
  keptOff: (node) => `auf ${node} gesperrt, bis die Fehler gelöscht sind`,
  times: (n) => `${n}-mal`, since: (t) => `seit ${t}`, gone: (node, state) => `${node} ist ${state}`,
  sawItOff: (node) => `Ich habe gesehen, dass ${node} aus ist …`,

  // Matrix.
  matrix: "Ressourcen und Knoten", resource: "Ressource", nodes: "Knoten", resources: "Ressourcen", ifItDies: "bei Ausfall:",
  services: (n) => plural(n, "Dienst", "Dienste"), copies: (n) => `×${n}`, fold: "Mitglieder verbergen", unfold: "Mitglieder zeigen",
  cellHint: (resource, node, word) => `${resource} auf ${node}: ${word || "nicht hier"}`,
  comes: "kommt hierher", goes: "geht", again: "startet neu",

  // Side panel and plans.
  runsOn: (places) => `läuft auf ${places}`, notRunning: "läuft nicht", whyNot: "Warum",
  wouldGo: (node, change) => `Ginge nach ${node}, wenn gälte: ${change}.`, cutOffBy: (device) => `${device} würde ihn abschalten.`,
  allInTheWay: "All dies steht im Weg:", anyWouldDo: "Eine dieser Abhilfen genügt:", cure: "Abhilfe", then: (what) => `Danach: ${what}.`,
  showPlan: "Wirkung zeigen", on: (node) => `auf ${node}`, more: (what) => `Alles über ${what}`,
  actions: "Aktionen", tryAgain: "Erneut versuchen", start: "Starten", stop: "Stoppen", restart: "Neu starten", manage: "Wieder verwalten", unmanage: "Nicht verwalten",
  moveTo: "Verschieben nach", moveToNode: (node) => `Verschieben nach ${node}`,
  refresh: "Zustand neu prüfen", forget: "Verschiebungen und Sperren löschen", edit: "Bearbeiten", refreshAll: "Zustand überall neu prüfen …",
  tryAllAgain: "Alle erneut versuchen", maintainAll: "Wartung des ganzen Clusters …", endMaintenance: "Wartung beenden", endSession: "Sitzung beenden",
  standby: "Standby", bringBack: "Zurückholen", maintain: "Wartung", ready: "Wartung beenden", fence: "Abschalten …", confirmOff: "Er ist sicher aus …",
  confirmRisk: (node) => `Nur wenn Sie selbst gesehen haben, dass ${node} stromlos ist: Seine Dienste starten sofort woanders. Läuft er noch, schreiben zwei Knoten auf dieselbe Platte.`,
  fenceRisk: (node) => `${node} verliert sofort den Strom; nichts darauf wird geordnet beendet.`,
  aloneRisk: "Nur wenn die fehlenden Knoten aus oder von allen Platten und Adressen getrennt sind. Laufen sie weiter, betreiben beide Seiten dieselben Dienste.",
  goAlone: "Diesen Teil allein weiterlaufen lassen …",
  locked: {
    user: (why) => why || "Ihr Konto darf nur ansehen.",
    look: "Diese Seite zeigt nur an.",
    stale: "Der Knoten antwortet nicht; von hier lässt sich nichts ändern.",
    quorum: (votes, missing) => `Dieser Teil des Clusters hat kein Quorum (${votes}) und darf nicht handeln. Es fehlen: ${missing || "keine"}.`,
  },
  unlock: "Änderungen erlauben", asking: "Die Wirkung wird berechnet …", plan: "Was geschehen würde", asks: (what) => `Auftrag an den Cluster: ${what}.`,
  nothingHappens: "Nichts startet, stoppt oder zieht um.", changesOnly: "Nur die Konfiguration ändert sich.", awayFor: "Unterbrechung", wereAway: "Unterbrechung damals",
  phases: { detection: "Erkennung", fencing: "Fencing", stop: "Stopp", start: "Start" },
  forGood: "bleibt aus", measured: "nach gemessenen Zeiten", estimated: (what) => `Hier nie gemessen, daher gilt die übliche Zeit: ${what}`,
  about: (time) => `etwa ${time}`, cutOff: (nodes) => `Schaltet ${nodes} ab.`, because: (reason) => `Grund: ${reason}`, cannot: "geht zurzeit nicht",
  configurationDiff: "Änderung der Konfiguration", doIt: "Ausführen", doesIt: "Wird ausgeführt …", notNow: "Abbrechen",
  overtaken: "Der Cluster hat sich inzwischen geändert. Nichts wurde ausgeführt; jetzt würde dies geschehen.",
  typeName: (name) => `Zum Fortfahren ${name} eingeben`,
  verbs: {
    start: "startet", stop: "stoppt", restart: "startet neu", move: "zieht um", migrate: "zieht ohne Stopp um", promote: "wird hochgestuft", demote: "wird herabgestuft",
    "re-promote": "wird erneut hochgestuft", recover: "wird wiederhergestellt", reload: "lädt neu", fence: "wird abgeschaltet", shutdown: "verlässt den Cluster",
  },

  // Foot.
  underWay: "In Arbeit", doneAfter: (span) => `fertig nach ${span}`, for: (span) => `seit ${span}`, clear: "Leeren",

  // A resource's page.
  whyWhere: "Gründe für den Ort", whyWhereThen: (key) => `Gründe für den Ort vor ${key}`, whyNow: "Gründe für den jetzigen Ort",
  node: "Knoten", score: "Punkte", reasons: "Bestehend aus", promotionScore: (s) => `Hochstufung ${s}`, here: "hier", everywhere: "Auf allen Knoten",
  waits: "Wartet auf", wouldMove: "Was sie verschieben würde", noneWouldMove: (node) => `Keine einzelne Änderung brächte sie nach ${node}.`,
  operations: "Operationen", operation: "Operation", every: (task, span) => `${task} alle ${span}`, lastRun: "Zuletzt", took: "Dauer",
  ofTimeout: "Anteil am Timeout", noTimeout: "kein Timeout", result: "Ergebnis", code: (rc) => `Code ${rc}`, ok: "ok", noRuns: "Keine Operation ist verzeichnet.",
  parameters: "Parameter", noParameters: "Sie hat keine Parameter.", otherParameters: (n) => `${plural(n, "weiterer", "weitere")} Parameter des Agenten`,
  defaults: (value) => `Vorgabe: ${value}`, required: "erforderlich", configured: "Konfiguration", transitions: "Letzte Vorgänge",

  // History.
  nothingYet: "Der Cluster hat noch nichts getan.", moment: "Zeitpunkt", momentHint: "Wählen Sie einen Schritt, um den Zustand davor zu sehen.", before: (key) => `Zustand vor ${key}`,
  sinceVisit: "seit Ihrem letzten Besuch", running: "läuft", compareWith: "Vergleichen mit", nowWord: "jetzt",
  putBack: "Diese Konfiguration wiederherstellen …", noDifference: "Kein Unterschied.", steps: (n) => plural(n, "Aktion", "Aktionen"),

  // Configuration.
  editText: "Konfiguration als Text", language: "Format", undo: "Verwerfen", unchanged: "Nichts ist geändert.",
  problemsIn: (n) => plural(n, "Problem", "Probleme"), noProblems: "Keine Probleme gefunden.", atLine: (n) => `Zeile ${n}`,
  changedMeanwhile: "Jemand hat die Konfiguration inzwischen geändert. Ihr Text beruht auf der älteren; der Plan zeigt alle Unterschiede.",
  object: "Objekt", addSomething: "Etwas hinzufügen …", addService: "Dienst hinzufügen", addOther: "Anderes hinzufügen", anyAgent: "Nach Agent", make: "Anlegen",
  add: "Hinzufügen …", addTo: (what) => `Zu ${what} hinzufügen`, addOption: (kind) => `Weitere ${kind} …`, addMember: "Mitglied hinzufügen …",
  members: "Mitglieder in Startreihenfolge", earlier: "Früher", remove: "Entfernen", name: "Name",
  moreFields: (n) => plural(n, "weiteres Feld", "weitere Felder"), example: (text) => `z. B. ${text}`,
  missingAgents: (names) => `Auf diesem Knoten nicht installiert: ${names}`, notReadable: "Die Formulare folgen, sobald der Text lesbar ist.", rehearseIt: "Proben",
  sections: {
    resources: "Dienste", constraints: "Bedingungen", "fencing-topology": "Fencing-Stufen", crm_config: "Cluster-Optionen", rsc_defaults: "Vorgaben für Ressourcen",
    op_defaults: "Vorgaben für Operationen", acls: "Benutzer und Rollen", tags: "Tags", alerts: "Meldungen", nodes: "Knoten",
  },
  kinds: {
    primitive: "Dienst", group: "Gruppe", clone: "Klon", bundle: "Container-Bundle", template: "Vorlage", node: "Knoten",
    rsc_location: "Ort", rsc_order: "Reihenfolge", rsc_colocation: "Gemeinsamer Ort", rsc_ticket: "Ticket", "fencing-level": "Fencing-Stufe",
    tag: "Tag", alert: "Meldung", acl_role: "Rolle", acl_target: "Benutzer", acl_group: "Benutzergruppe", acl_permission: "Recht", role: "Rolle", resource_set: "Menge", resource_ref: "Ressource",
    obj_ref: "Ressource", rule: "Regel", expression: "Attribut ist …", date_expression: "Zeit ist …", rsc_expression: "Agent ist …", op_expression: "Operation ist …", date_spec: "Wiederkehrende Zeiten", duration: "Dauer",
    instance_attributes: "Parameter", meta_attributes: "Optionen", utilization: "Kapazitäten", cluster_property_set: "Optionen", operations: "Operationen", op: "Operation",
    docker: "Docker", podman: "Podman", network: "Netz", "port-mapping": "Port", storage: "Speicher", "storage-mapping": "Verzeichnis", recipient: "Empfänger", select: "Nur über …",
  },

  // Log.
  when: "Wann", fromWhere: "Von", did: "Was", noDeeds: "Noch hat niemand etwas geändert.",
  credentials: "Konten, Zertifikate und Token", credential: (kind, user, mode, day) => `${kind} von ${user}, ${mode}, bis ${day}`,
  credentialKinds: { certificate: "Zertifikat", token: "Token", share: "Freigabe", account: "Konto" }, onlyFrom: (networks) => `nur von ${networks}`,
  changePassword: "Mein Passwort ändern", changeAndLogIn: "Ändern und anmelden", keepPassword: "Mein Passwort behalten",
  newPassword: "Neues Passwort", repeatPassword: "Wiederholung", passwordsDiffer: "Die beiden neuen Passwörter sind verschieden.",
  modes: { all: "darf ändern", look: "nur ansehen", summary: "nur Übersicht" },
  revoke: "Entziehen", revokeNamed: (name) => `${name} entziehen`,

  // Reports.
  download: "Bericht herunterladen", downloadHint: "Konfiguration, Zustand und Verlauf für den Support, Passwörter geschwärzt", openReport: "Bericht öffnen …",
  tooLarge: (file, mib) => `${file} ist größer als ${mib} MiB. Erstellen Sie einen Bericht über eine kürzere Zeit.`,
  inReport: "Dies ist ein Bericht, nicht der laufende Cluster.", leaveReport: "Zurück zu diesem Cluster", reportEnd: "Ende des Berichts", atReport: "Zustand zur Zeit des Berichts",

  // Sites.
  askingSites: "Standorte und Arbitratoren werden gefragt …", noTickets: "Dieser Cluster hat keine Tickets.", siteMembers: "Standorte und Arbitratoren",
  site: "Standort", thisSite: "dieser Standort", arbitrator: "Arbitrator", answers: "antwortet",
  heldBy: (site) => `${site} hat es`, heldByNobody: "Kein Standort hat es", leaseLeft: (span) => `noch ${span} gültig`,
  ticketStandby: "hier im Standby: Seine Dienste sind gestoppt", byHand: "Nicht in booth.conf: Sie müssen sicherstellen, dass nur ein Standort es hat.",
  grantTo: (site) => `An ${site} erteilen`, grantHere: "Hier erteilen …",

  // DRBD.
  mirrorColumns: ["Knoten", "Rolle", "Platte", "Verbindung"], writesWait: "Schreiben wartet", inSync: (node) => `Wie viel von ${node} abgeglichen ist`,
  splitBrain: "Split Brain", splitMeans: "Jeder Knoten hat Änderungen, die dem anderen fehlen. Nichts wird gespiegelt, bis einer sie aufgibt.",
  mend: "Beheben …", chooseLoser: "Wählen Sie den Knoten, dessen Änderungen mit den Daten des anderen überschrieben werden.",
  discardOn: (node) => `Änderungen von ${node} verwerfen …`, mirrorGone: "Kein Mitglied betreibt diese Ressource mehr.",
  discarding: (node) => `${node} gibt seine Änderungen auf, sobald DRBD sich verbindet. Bleibt es dabei, prüfen Sie das Netz von DRBD.`,

  // Clusters.
  addCluster: "Weiteren Cluster anzeigen", addClusterHow: "Führen Sie dies auf einem Knoten des anderen Clusters aus:", share: "Ausgabe hier einfügen", addIt: "Hinzufügen",
  removeNamed: (name) => `${name} nicht mehr anzeigen`,

  // Rehearsal.
  rehearsalHint: "Jeder einzelne Fehler wird an einer simulierten Kopie dieses Clusters durchgespielt: Strom, Verbindungen, Daemon und Platte jedes Knotens, jeder Dienst, jedes Fencing-Gerät. Der echte Cluster bleibt unberührt.",
  rehearseNow: "Geltende Konfiguration proben", rehearseChanges: "Meine Änderungen proben", end: "Beenden",
  rehearses: (done, all) => (all ? `${done} von ${all} Fehlern durchgespielt` : "Beginnt …"),
  ofFaults: (n, red, away) => `${n} Fehler durchgespielt: ${red ? plural(red, "zeigt", "zeigen") : "keiner zeigt"} einen Mangel der Konfiguration; bei ${away} ist ein Dienst unterbrochen`,
  atRest: "Schon ohne Fehler laufen nicht:", assumed: "Annahmen", nobodyNotices: "bleibt unbemerkt", onlyCopies: "nur Kopien enden, für die andere einspringen",
  wasAway: (service, time) => `${service} ${time}`, away: "unterbrochen", staysAway: (service, why) => `${service} bleibt aus${why ? `: ${why}` : ""}`,
  remedy: "Abhilfe", story: "Ablauf",

  // Relations.
  relationsHint: "Pfeile sind Reihenfolgen: zuerst → danach. Doppelte Linien halten zusammen, durchkreuzte getrennt.",
  noRelations: "Keine Bedingung verknüpft zwei Ressourcen.", addRelation: "Verknüpfen …",
  startsAfter: (a, b) => `${a} startet nach ${b}`, runsWith: (a, b) => `${a} läuft bei ${b}`,
  bothOf: (a, b) => `${a} läuft bei ${b} und startet danach`, neverWith: (a, b) => `${a} läuft nie bei ${b}`,
  chooseSecond: (a) => `Wählen Sie, womit ${a} verknüpft wird.`,

  // Keys.
  keys: [
    ["/", "suchen"], ["Pfeile", "durch die Matrix gehen"], ["Enter", "Auswahl öffnen"], [".", "ihre Aktionen"],
    ["Strg K", "Befehlszeile"], ["Strg Leer", "Wort der Konfiguration ergänzen"], ["Esc", "schließen"], ["?", "diese Liste"],
  ],
  commandLine: "Befehlszeile", commandHint: "mainstay, crm oder pcs … zeigt zuerst den Plan",
} satisfies Words
