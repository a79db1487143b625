// The view of the clients that are connected to the nodes.

import {chart} from "./charts.js"
import {chartToolbar, chartedNodes, chartedSeconds, hasData, nodeName} from "./cluster_views.js"
import {card, empty, html, table} from "./dom.js"
import {FIGURES, sum} from "./figures.js"
import {bytes, duration, number, plural, printable} from "./format.js"
import {state} from "./state.js"
import {BACKLOG_BYTES} from "./topology.js"

const MAX_CLIENTS = 200

// This is the order in which a node selects the clients that it lists.
const busiestFirst = (a, b) =>
  b.queued_bytes - a.queued_bytes || b.open_requests - a.open_requests || b.requests - a.requests
const byName = (a, b) => a.name.localeCompare(b.name, "en", {numeric: true})

export function clients() {
  const figures = [FIGURES.clients, FIGURES.clientRequests, FIGURES.clientDrops]
  if (!figures.some(hasData) && !state.nodes.some(node => node.clients.total)) {
    return empty("No clients", "A program appears here when it has called ", html("code", "meshrt.python.connect"), ".")
  }
  return [
    chartToolbar(),
    html("div.grid", figures.map(figure => chart(figure, chartedNodes(), state.time, chartedSeconds()))),
    clientTable(chartedNodes().filter(node => node.state === "up")),
  ]
}

function clientTable(nodes) {
  const total = sum(nodes.map(node => node.clients.total))
  if (!total) return card("Clients", "", html("p.muted", "No client is connected."))
  const rows = nodes.flatMap(node => node.clients.entries.map(client => ({...client, node})))
    .sort(busiestFirst).slice(0, MAX_CLIENTS)
  // The counts change every second, so rows would jump if they were ordered by them.
  const isSlow = client => client.queued_bytes > BACKLOG_BYTES
  rows.sort((a, b) => isSlow(b) - isSlow(a) || byName(a, b))
  return card("Clients", rows.length < total ? `The busiest ${rows.length} of ${number(total)}` : plural(total, "client"), table([
    ["Client", client => html("b", printable(client.name, 120)), "wrap"],
    ["Node", client => nodeName(client.node)],
    ["Address", client => printable(client.address, 60), "muted.wide"],
    ["Connected", client => duration(client.connected_seconds), "number.wide"],
    ["Requests", client => number(client.requests), "number"],
    ["Open requests", client => number(client.open_requests), "number.wide"],
    ["Subscriptions", client => number(client.subscriptions), "number.wide"],
    ["Queued", client => html(`span.${isSlow(client) ? "badge.one-sided" : ""}`, bytes(client.queued_bytes)), "number"],
  ], rows, client => `${client.node.name} ${client.name} ${client.address}`))
}
