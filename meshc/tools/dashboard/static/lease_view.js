// The view of leases: their holders and their contenders.

import {nodeName} from "./cluster_views.js"
import {card, empty, html, table} from "./dom.js"
import {duration, number, plural, printable} from "./format.js"
import {state, viewLink} from "./state.js"

// The nodes answer at different times, so a lease can look vacant for a moment as it passes on.
const HANDOVER_SECONDS = 2

function statusBadge({state: status, seconds}) {
  if (status !== "vacant") return html(`span.badge.${{held: "up", releasing: "one-sided"}[status] ?? ""}`, status)
  return html(`span.badge.${seconds < HANDOVER_SECONDS ? "" : "down"}`, "no holder")
}

const findNode = name => state.nodes.find(node => node.name === name)

// A program can use the store without being a node of this cluster.
const member = name => findNode(name) ? nodeName(findNode(name))
  : html("span", name ? printable(name, 80) : "a program that is not a node")

function holder({state: status, node, pid}) {
  if (status === "vacant") return html("span.muted", node === null ? "–" : ["claimed by ", member(node)])
  return [member(node), findNode(node)?.state === "down" && html("span.badge.down", "down"), status === "held" &&
    html("a.pid.wide", {href: viewLink("processes", {node, process: pid})}, printable(pid, 30))]
}

const contenders = lease => lease.contenders.length
  ? html("div.contenders", lease.contenders.map(({node, count}) => html("span", member(node), count > 1 && ` × ${number(count)}`)))
  : html("span.muted", "none")

export function leases() {
  const {entries, is_complete: isComplete} = state.leases
  if (!entries.length) {
    return empty("No leases", "No process on a running node holds a lease or waits in ", html("code", "Lease.hold"), ".")
  }
  return card("Leases", isComplete ? plural(entries.length, "lease") : `${entries.length} shown, contended leases first`, table([
    ["Name", lease => html("b", printable(lease.name, 120)), "wrap"],
    ["Status", statusBadge],
    ["For", lease => duration(lease.seconds), "number"],
    ["Holder", holder, "wrap"],
    ["Token", lease => lease.token > 0 ? `${lease.token}` : "–", "number.wide"],
    ["Contenders", contenders, "wrap"],
    ["Longest wait", lease => duration(Math.max(...lease.contenders.map(({seconds}) => seconds))), "number.wide"],
  ], entries, lease => lease.name))
}
