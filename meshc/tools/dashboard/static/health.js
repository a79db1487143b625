// The health of the nodes and of their store, and the banner that every view shows about it.

import {html} from "./dom.js"
import {FIGURES, latest, overall, series, sum} from "./figures.js"
import {duration, plural, printable} from "./format.js"
import {viewLink} from "./state.js"

// A node commits several times a second, even while it is idle.
const STORE_SILENCE_SECONDS = 3
// A single failed operation is repeated at once, and needs no attention.
const STORE_ERRORS_PER_SECOND = 1.5
export const OLD_BACKLOG_SECONDS = 60
// By default, a lease passes on 5 seconds after the eviction of its holder's node.
const VACANT_LEASE_SECONDS = 10
// A round normally takes milliseconds, and a lost host is awaited for 2 seconds.
const STALLED_ROUND_SECONDS = 3
const MAX_NAMES = 5

const CHECKS = new Map([
  ["entity_store", "no access to the store"],
  ["entity_peers", "unreachable from the other nodes"],
  ["sharded_services", "cannot take its share of the keys"],
])

const lacksStore = node => latest(FIGURES.commitAge, node) >= STORE_SILENCE_SECONDS

/** Return the names of the nodes for which a stalled round of the sharded services waits on `node`. */
export function awaitedNodes(node) {
  // The rounds of a long move follow each other, so only one that has lasted counts.
  const rounds = sample => sample.values.mesh_sharded_rounds_total, last = node.samples.at(-1)
  const before = node.samples.findLast(sample => sample.time <= last.time - STALLED_ROUND_SECONDS)
  const isStalled = before?.values.mesh_sharded_settled === 0 && rounds(before) === rounds(last)
  return isStalled ? series([node], "mesh_sharded_awaited").map(({labels}) => labels.peer) : []
}

/** Return the reason why a running node is not ready, or "". */
export function unreadyReason({state, readiness: {status, failing}, not_ready: reason}) {
  if (state !== "up") return ""
  if (status === "stopping") return "shutting down"
  // A program whose `main` never returns is `starting` forever, so that status raises no alarm.
  if (status === "starting") return ""
  return list(failing.map(name => name === "sharded_services" && reason ? printable(reason, 1000).replace(/\.$/, "")
    : CHECKS.has(name) ? `${CHECKS.get(name)} (${name})` : `the check ${name} fails`))
}

export const isHealthy = node => node.state === "up" && !unreadyReason(node) && !lacksStore(node)

/** Return the text and the CSS class of a node's status. */
export function status(node) {
  if (node.state !== "up") return [node.state, node.state]
  if (unreadyReason(node)) return ["not ready", "down"]
  if (lacksStore(node)) return ["no store", "down"]
  return node.readiness.status === "starting" ? ["starting", ""] : ["up", "up"]
}

function list(names) {
  const more = names.length - MAX_NAMES
  return new Intl.ListFormat("en-GB").format(more > 1 ? [...names.slice(0, MAX_NAMES), `${more} more`] : names)
}

const labels = nodes => list(nodes.map(node => node.label))

/** Return the notices of the banner, most serious first. */
export function banner({nodes, leases}) {
  const notice = (level, view, title, ...text) =>
    html(`a.notice.${level}`, {href: viewLink(view)}, html("b", title), html("span", text))
  const running = nodes.filter(node => node.state === "up"), silent = running.filter(lacksStore)
  const failing = running.filter(node => !lacksStore(node) && latest(FIGURES.storeErrors, node) >= STORE_ERRORS_PER_SECOND)
  const entities = running.flatMap(node => node.entities)
  const types = rows => list([...new Set(rows.map(({type}) => type.replace(/^Main\./, "")))])
  const old = entities.filter(row => row.backlog_age >= OLD_BACKLOG_SECONDS)
  const waiting = sum(entities.filter(row => old.some(({type}) => type === row.type)).map(row => row.backlog))
  const aside = entities.filter(row => row.set_aside > 0), asideCount = sum(aside.map(row => row.set_aside))
  const blocked = series(nodes, "mesh_workflow_unfinished_runs").filter(({labels, value}) => labels.state === "blocked" && value > 0)
  const blockedKeys = series(running, "mesh_sharded_blocked_keys").filter(({value}) => value > 0)
  const otherRows = series(running, "mesh_entity_view_other_build_rows").filter(({value}) => value > 0)
  const vacant = leases.entries.filter(lease => lease.state === "vacant" && lease.seconds >= VACANT_LEASE_SECONDS)
  const stalled = running.filter(node => awaitedNodes(node).length)
  const awaited = [...new Set(stalled.flatMap(awaitedNodes))].map(name => nodes.find(node => node.name === name)?.label ?? printable(name, 80))
  const silence = duration(Math.min(...silent.map(node => latest(FIGURES.commitAge, node))))
  // Only a node with entity types uses the store.
  const isOutage = running.every(node => lacksStore(node) || !node.entities.length)
  return [
    silent.length > 0 && (isOutage
      ? notice("bad", "entities", "The store is unavailable", `No node has committed for ${silence}.`)
      : notice("bad", "entities", `The store is unavailable to ${labels(silent)}`, `No commit for ${silence}.`)),
    [...Map.groupBy(running.filter(unreadyReason), unreadyReason)].map(([reason, group]) =>
      notice("bad", "overview", `${labels(group)} ${group.length > 1 ? "are" : "is"} not ready`, `Reason: ${reason}.`)),
    blockedKeys.length > 0 && notice("bad", "keys",
      `${plural(sum(blockedKeys.map(({value}) => value)), "blocked key")} of ${types(blockedKeys.map(({labels}) => ({type: labels.definition})))}`,
      "The running build cannot read the state, which is kept. Return to the build that wrote it, or deploy a build with ",
      html("code", "upgrade"), "."),
    failing.length > 0 && notice("warning", "entities", `Store operations fail on ${labels(failing)}`,
      "A row or a table may be locked. The log of the node has the error."),
    stalled.length > 0 && notice("warning", "keys", "Keys cannot move",
      `${labels(stalled)} ${stalled.length > 1 ? "wait" : "waits"} for ${list(awaited)}.`),
    vacant.length > 0 && notice("warning", "leases",
      `No holder for the ${vacant.length > 1 ? "leases" : "lease"} ${list(vacant.map(({name}) => printable(name, 40)))}`,
      `${plural(sum(vacant.flatMap(lease => lease.contenders).map(({count}) => count)), "contender")} waiting.`),
    old.length > 0 && notice("warning", "entities", `Old backlog in ${types(old)}`,
      `${plural(waiting, "message")} waiting, the oldest for ${duration(overall(FIGURES.backlogAge, nodes))}.`),
    aside.length > 0 && notice("warning", "entities", `${plural(asideCount, "message")} set aside in ${types(aside)}`,
      "Nodes crashed repeatedly during the handler. Use ", html("code", "meshc entities retry"), " or ", html("code", "discard"), "."),
    // Each node counts the whole view, and compares it with its own build.
    [...Map.groupBy(otherRows, ({labels}) => labels.view)].map(([view, counts]) => notice("warning", "entities",
      `Another build has written ${plural(Math.max(...counts.map(({value}) => value)), "row")} of the view ${printable(view, 80)}`,
      "A fill rewrites them once all nodes have the same view. See ", html("code", "meshc entities views"), ".")),
    blocked.length > 0 && html("a.notice.warning", {href: viewLink("workflows", {status: "blocked"})},
      html("b", `${plural(sum(blocked.map(({value}) => value)), "blocked run")} of ${list([...new Set(blocked.map(({labels}) => labels.workflow))])}`),
      html("span", "A blocked run waits for ", html("code", "meshc workflows resume"), " or ", html("code", "cancel"), ".")),
  ]
}
