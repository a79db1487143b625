// The view of keys: the busiest and the largest ones, and the placement and the moves of sharded services.

import {chart} from "./charts.js"
import {nodeName} from "./cluster_views.js"
import {card, html, svg, table} from "./dom.js"
import {FIGURES, series, sum} from "./figures.js"
import {number, percent, plural, printable, rate, seconds, shortName} from "./format.js"
import {awaitedNodes} from "./health.js"
import {keySize} from "./key_details.js"
import {details, processLink} from "./node_views.js"
import {link, route, state} from "./state.js"

const total = entries => sum(entries.map(({value}) => value))

function member(name) {
  const node = state.nodes.find(each => each.name === name)
  return node ? nodeName(node) : printable(name, 80)
}

/** Return the figures of each service on a running node. */
const rowsOf = node => series([node], "mesh_sharded_node_state").map(({labels: {definition, state: role}}) => {
  const read = name => series([node], `mesh_sharded_${name}`).filter(({labels, value}) => labels.definition === definition && value > 0)
  const moved = direction => total(read("moves_total").filter(({labels}) => labels.direction === direction))
  return {
    node, definition, role,
    level: total(series([node], "mesh_sharded_level_ratio")),
    keys: total(read("keys")),
    blocked: total(read("blocked_keys")),
    waiting: total(read("waiting_requests")),
    movedIn: moved("in"),
    movedOut: moved("out"),
    losses: read("lost_states_total"),
    arriving: read("keys_in_transit"),
  }
})

function stateBadge({role, level}) {
  // Rounding down keeps an unfinished move below 100%.
  const progress = role === "joining" ? level : role === "leaving" ? 1 - level : null
  return html(`span.badge.${["host", "joining", "leaving", "down"].includes(role) ? role : ""}`,
    printable(role, 20), progress !== null && ` ${percent(Math.floor(progress * 100) / 100)}`)
}

const losses = row => row.losses.length
  ? html("div.badges", row.losses.map(({labels, value}) => html("span.badge.down", {title: labels.reason},
    number(value), html("span.wide", ` ${printable(labels.reason, 20)}`))))
  : number(row.keys === undefined ? null : 0)

/** Return the nodes that do not answer the dashboard, but are still members for a running node. */
const silentNodes = () => state.nodes.filter(node => node.state !== "up"
  && series(state.nodes, "mesh_sharded_keys_in_transit").some(({labels}) => labels.peer === node.name))

function service([definition, rows]) {
  const count = rows => sum(rows.map(row => row.keys)), all = count(rows)
  const bars = rows.filter(row => row.keys > 0).map((row, at, filled) => svg(`rect.${row.node.color}`,
    {x: count(filled.slice(0, at)) / all, width: Math.max(0.001, row.keys / all - 0.002), height: 1}))
  const hosts = rows.filter(row => row.role !== "caller").length
  const silent = silentNodes().map(node => ({node, role: node.state, losses: []}))
  return card(shortName(definition), hosts ? `${plural(all, "key")} on ${plural(hosts, "host")}` : html("span.badge.down", "no running host"),
    svg("svg.shards", {viewBox: "0 0 1 1", preserveAspectRatio: "none", "aria-hidden": "true"}, bars),
    table([
      ["Node", row => nodeName(row.node)],
      ["State", stateBadge],
      ["Keys", row => number(row.keys), "number"],
      ["Blocked", row => html(`span.${row.blocked > 0 ? "badge.down" : ""}`, number(row.blocked)), "number"],
      ["Waiting", row => html(`span.${row.waiting > 0 ? "badge.one-sided" : ""}`, number(row.waiting)), "number"],
      ["Moved in", row => number(row.movedIn), "number.wide"],
      ["Moved out", row => number(row.movedOut), "number.wide"],
      ["Lost", losses, "number"],
    ], [...rows, ...silent], row => row.node.name))
}

function moves(rows) {
  const entries = rows.flatMap(({node, definition, arriving}) =>
    arriving.map(({labels, value}) => ({definition, from: labels.peer, to: node, count: value})))
  return card("Moves", entries.length ? `${plural(sum(entries.map(({count}) => count)), "key")} in transit` : "",
    entries.length ? table([
      ["Service", ({definition}) => html("b", shortName(definition))],
      ["From", ({from}) => member(from)],
      ["To", ({to}) => nodeName(to)],
      ["Keys", ({count}) => number(count), "number"],
    ], entries, ({definition, from, to}) => `${definition} ${from} ${to.name}`) : html("p.muted", "No key is on its way to a running node."))
}

function hosts() {
  const estimate = node => series([node], "mesh_sharded_move_estimate_seconds")
  const nodes = state.nodes.filter(node => estimate(node).length)
  return nodes.length > 0 && card("Nodes", "A stop loses the keys that have not moved within the shutdown timeout", table([
    ["Node", nodeName],
    ["Time to move all keys", node => seconds(total(estimate(node))), "number"],
    ["Not ready, because", node => printable(node.not_ready || "", 1000), "wrap"],
  ], nodes, node => node.name))
}

function stalledRound() {
  const stalled = state.nodes.filter(node => awaitedNodes(node).length)
  return stalled.length > 0 && card("Stalled round", "No key moves until the nodes agree", table([
    ["Node", nodeName],
    ["Waits for", node => html("div.contenders", awaitedNodes(node).map(member)), "wrap"],
  ], stalled, node => node.name))
}

const bySize = () => route().by === "memory"

export const rankingQuery = () => `keys?by=${bySize() ? "memory" : "time"}`

function ranking() {
  const {data, error} = state.ranking, note = text => html("p.muted", text)
  const down = state.nodes.filter(node => node.state === "down").map(node => [node.name, node.error])
  const missing = Object.entries({...Object.fromEntries(down), ...data?.errors})
  return card(bySize() ? "Largest keys" : "Busiest keys", "Entities and sharded services, on all nodes",
    missing.map(([name, reason]) => note(["Without the keys of ", member(name), `: ${printable(reason, 300)}`])),
    data?.unmeasured > 0 && note(`The measurement reached its time limit and skipped ${plural(data.unmeasured, "sharded key")}.`),
    error ? note(error.message) : data?.keys.length ? table([
      ["Key", key => processLink(key.name, key.node), "wrap"],
      ["Node", key => member(key.node)],
      ["Status", key => key.status, "muted.wide"],
      ["CPU", key => percent(key.time), "number"],
      ["Turns", key => rate(key.turns), "number.wide"],
      ["Queue", key => number(key.queue), "number.wide"],
      ["Size", keySize, "number"],
    ], data.keys, key => `${key.node} ${key.name}`)
    : note(data && bySize() ? "No key is in memory." : data?.has_times ? "No key is busy." : "Measuring…"))
}

export function keys() {
  const choice = (title, by) => html("a", {href: link({by}), "aria-current": bySize() === Boolean(by)}, title)
  const search = html("form", {role: "search"},
    html("input", {type: "search", value: state.filter, placeholder: 'Room("red")', "aria-label": "Enter a key to open it"}),
    bySize() && html("button.button", {type: "button", "data-reload": "ranking"}, state.ranking.pending ? "Measuring…" : "Measure again"))
  return [html("div.toolbar", html("div.choices", choice("Busiest", null), choice("Largest", "memory")), search),
    html(`div.${route().process ? "split" : ""}`, html("div.stack", ranking(), shardedServices()), route().process && details())]
}

function shardedServices() {
  const rows = state.nodes.flatMap(rowsOf)
  return rows.length > 0 && [
    html("div.grid.entities.keys", [...Map.groupBy(rows, row => row.definition)].map(service)),
    html("div.grid", moves(rows), hosts(), stalledRound()),
    html("div.grid", [FIGURES.keys, FIGURES.keyMoves, FIGURES.keyRequests].map(figure => chart(figure, state.nodes, state.time, 60))),
  ]
}
