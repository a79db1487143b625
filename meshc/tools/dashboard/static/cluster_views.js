// The views of the whole cluster: overview, charts, entities and crashes.

import {chart} from "./charts.js"
import {card, dot, empty, html, svg, table} from "./dom.js"
import {FIGURES, latest, overall, programFigures, steadyGrowth, sum} from "./figures.js"
import {bytes, clock, duration, number, plural, rate, seconds, share} from "./format.js"
import {OLD_BACKLOG_SECONDS, isHealthy, status, unreadyReason} from "./health.js"
import {link, route, state, viewLink} from "./state.js"
import {connections, topology} from "./topology.js"

const ALWAYS_SHOWN = [FIGURES.cpu, FIGURES.memory, FIGURES.lag, FIGURES.processes, FIGURES.mailbox, FIGURES.crashes]

// The share at which the overview warns. The alert `ServerErrors` in the guide uses the same.
const HIGH_ERROR_SHARE = 0.05

const processesLink = (node, by) => viewLink("processes", {node: node.name, by})
export const nodeName = node => html("a.plain", {href: processesLink(node), title: node.name}, dot(node), node.label)
// The runtime reports zeros for the parts that a program does not use, such as HTTP.
export const hasData = figure => state.nodes.some(({samples}) => samples.some((_, at) => figure.read(samples, at)))
const crashCount = crashes => sum(crashes.map(crash => crash.count ?? 1))
export const totalCrashes = () => sum(state.nodes.map(node =>
  Math.max(node.samples.at(-1)?.values.mesh_crashes_total ?? 0, crashCount(node.crashes))))

export function overview() {
  const {nodes, time} = state
  const healthy = nodes.filter(isHealthy).length
  const hasProblem = nodes.some(node => node.state !== "connecting" && !isHealthy(node))
  const web = hasData(FIGURES.requests)
  const tile = (title, value, classes = "") => html(`div.${classes}`, html("dt", title), html("dd", value))
  const figureTile = figure => tile(figure.title, figure.format(overall(figure, nodes)))
  const errorShare = overall(FIGURES.errorShare, nodes)
  const errorTile = tile(FIGURES.errors.title,
    [share(errorShare), errorShare > 0 && html("small.wide", ` ${rate(overall(FIGURES.errors, nodes))}`)],
    errorShare >= HIGH_ERROR_SHARE ? "bad" : "")
  const hasEntities = hasData(FIGURES.entities)
  // The first render has no card to measure, and `app.js` renders again when the layout changes.
  const width = document.querySelector(".diagram")?.clientWidth || 600
  return [
    html("dl.card.tiles",
      tile("Healthy nodes", [`${healthy}`, html("small", ` of ${nodes.length}`)], hasProblem ? "bad" : ""),
      web ? [figureTile(FIGURES.requests), errorTile, [FIGURES.latency, hasEntities ? FIGURES.entities : FIGURES.processes].map(figureTile)]
        : [FIGURES.cpu, FIGURES.lag, FIGURES.processes, hasEntities ? FIGURES.entities : FIGURES.mailbox].map(figureTile),
      figureTile(FIGURES.memory)),
    html("div.notices", notices()),
    html("div.overview",
      card("Topology", "Rings show CPU usage, lines show traffic",
        html("div.diagram", topology(nodes, time, width, processesLink))),
      html("div.stack", [web ? FIGURES.requests : FIGURES.cpu, FIGURES.mailbox, FIGURES.memory]
        .map(figure => chart(figure, nodes, time, 60)))),
    card("Nodes", "", nodeTable()),
    nodes.length > 1 && html("details.card", html("summary", html("h2", "Connections")), connectionTable()),
  ]
}

function notices() {
  const notice = (level, href, title, text) =>
    html(`a.notice.${level}`, {href, "data-key": title}, html("b", title), html("span", text))
  const each = make => state.nodes.map(make)
  const [recent] = allCrashes().filter(crash => state.time - crash.time < 600).map(origin)
  const failing = state.nodes.filter(node => latest(FIGURES.errorShare, node) >= HIGH_ERROR_SHARE)
  return [
    each(node => node.state === "down" && notice("bad", processesLink(node), `${node.label} is down`,
      node.last_seen ? `Last seen ${duration(state.time - node.last_seen)} ago` : node.error)),
    failing.length > 0 && notice("warning", viewLink("http", {by: "errors", only: null}),
      `5xx responses on ${failing.length > 1 ? `${failing.length} nodes` : failing[0].label}`,
      `${share(overall(FIGURES.errorShare, failing))} of ${failing.length > 1 ? "their" : "its"} requests`),
    recent && notice("warning", viewLink("crashes"), `Crash on ${recent.label}`,
      `${shortPath(recent.position)}, ${duration(state.time - recent.time)} ago`),
    each(node => steadyGrowth(FIGURES.mailbox, node) >= 50 && notice("warning", processesLink(node, "mailbox"),
      `Growing mailbox on ${node.label}`, plural(latest(FIGURES.mailbox, node), "message"))),
    each(node => steadyGrowth(FIGURES.memory, node) >= 2e7 && notice("warning", processesLink(node, "memory"),
      `Growing memory on ${node.label}`, bytes(latest(FIGURES.memory, node)))),
  ]
}

function statusBadge(node) {
  const [text, tone] = status(node)
  return html(`span.badge.${tone}`, {title: node.error || unreadyReason(node)}, text)
}

function nodeTable() {
  const column = (title, figure, classes = "") =>
    [title, node => figure.format(latest(figure, node)), `number.${classes}`]
  return table([
    ["Node", nodeName],
    ["Address", node => node.name.split("@").at(-1), "muted.wide"],
    ["Status", statusBadge],
    ["Uptime", node => duration(node.state === "up" ? node.uptime : null), "number.wide"],
    column("CPU", FIGURES.cpu),
    column("Memory", FIGURES.memory),
    column("Processes", FIGURES.processes, "wide"),
    column("Longest mailbox", FIGURES.mailbox, "wide"),
    column("Lag, p95", FIGURES.lag, "wide"),
    column("Requests", FIGURES.requests, "wide"),
    column("5xx", FIGURES.errorShare, "wide"),
    ...hasData(FIGURES.clients) ? [column("Clients", FIGURES.clients, "wide")] : [],
  ], state.nodes, node => node.name)
}

const connectionTable = () => table([
  ["Node", ({a}) => nodeName(a)],
  ["Peer", ({b}) => nodeName(b)],
  ["Status", ({state}) => html(`span.badge.${state}`, state)],
  ["Round trip", ({roundTrip}) => seconds(roundTrip), "number"],
  ["Traffic per second", ({traffic}) => bytes(traffic), "number"],
  ["Queued", ({queued}) => bytes(queued), "number"],
], connections(state.nodes), ({a, b}) => `${a.name} ${b.name}`)

const MINUTES = ["1", "5", "10"]
const onlyNode = () => state.nodes.find(node => node.name === route().only)
export const chartedNodes = () => onlyNode() ? [onlyNode()] : state.nodes
export const chartedSeconds = () => 60 * (MINUTES.find(choice => choice === route().minutes) ?? 1)

/** Create the controls that select the nodes and the period of the charts. */
export function chartToolbar() {
  const choice = (changes, current, ...label) => html("a", {href: link(changes), "aria-current": current}, label)
  return html("div.toolbar",
    html("div.choices", choice({only: null}, !onlyNode(), "All nodes"),
      state.nodes.map(node => choice({only: node.name}, node === onlyNode(), dot(node), node.label))),
    html("div.choices", MINUTES.map(minutes => choice({minutes}, 60 * minutes === chartedSeconds(), `${minutes} min`))))
}

export function charts() {
  const grid = figures => html("div.grid", figures.map(figure => chart(figure, chartedNodes(), state.time, chartedSeconds())))
  const own = programFigures(state.nodes)
  return [
    chartToolbar(),
    grid(Object.values(FIGURES).filter(figure => ALWAYS_SHOWN.includes(figure) || hasData(figure))),
    own.length > 0 && [html("h2.section", "Metrics of the program"), grid(own)],
  ]
}

export function entities() {
  const troubled = new Set(state.nodes.flatMap(node => node.entities)
    .filter(row => row.failing > 0 || row.set_aside > 0 || row.backlog_age >= OLD_BACKLOG_SECONDS).map(row => row.type))
  const rows = state.nodes.filter(node => node.state === "up")
    .flatMap(node => node.entities.map(entity => ({...entity, node})))
    // The types that store workflows appear only if they need attention.
    .filter(row => !row.type.startsWith("@") || troubled.has(row.type))
  if (!rows.length) return empty("No entities", "No running node has a service marked ", html("code", "@entity"), ".")
  const types = [...Map.groupBy(rows, row => row.type)].map(([type, owners]) => {
    const total = field => sum(owners.map(owner => owner[field]))
    const backlog = owners.some(owner => owner.backlog !== null) ? `${number(total("backlog"))} in the backlog, ` : ""
    const shardCount = type.startsWith("@workflow ") ? 64 : 256
    const bars = owners.map(({node, shards}, at) => svg(`rect.${node.color}`,
      {x: sum(owners.slice(0, at).map(owner => owner.shards)), width: Math.max(0, shards - 0.7), height: 1}))
    return card(type.replace(/^Main\./, ""),
      `${number(total("active"))} active, ${backlog}${total("shards")} of ${shardCount} shards owned`,
      svg("svg.shards", {viewBox: `0 0 ${shardCount} 1`, preserveAspectRatio: "none", "aria-hidden": "true"}, bars),
      table([
        ["Node", owner => nodeName(owner.node)],
        ["Shards", owner => number(owner.shards), "number"],
        ["Active", owner => number(owner.active), "number"],
        ["Backlog", owner => number(owner.backlog), "number"],
        ["Oldest", owner => duration(owner.backlog ? owner.backlog_age : null), "number"],
        ["Failing", owner => number(owner.failing), "number"],
        ["Set aside", owner => number(owner.set_aside), "number"],
      ], owners, owner => owner.node.name))
  })
  const figures = [FIGURES.entities, FIGURES.commits, FIGURES.backlog, FIGURES.backlogAge, FIGURES.commitAge, FIGURES.storeErrors]
  return [
    html("div.grid.entities", types),
    html("p", html("a", {href: viewLink("keys")}, "Find the busiest and the largest entities")),
    html("div.grid", figures.filter(hasData).map(figure => chart(figure, state.nodes, state.time, 60))),
  ]
}

export const shortPath = path => path.split("/").at(-1)

const allCrashes = () => state.nodes.flatMap(node => node.crashes.map(crash => ({...crash, node})))
  .sort((a, b) => b.time - a.time)

/** Locate the original crash behind a failed call, or else the crash itself. Its report may be lost. */
function origin({cause, position, node, time}) {
  const [, site = position, name = node.name] = cause.match(/^(.*?:\d+)(?: on (\S+))?$/) ?? []
  return {position: site, label: state.nodes.find(each => each.name === name)?.label ?? name, time}
}

/** Return the crashes of all nodes, grouped by position. They are newest first, but a cause precedes its effects. */
function crashGroups() {
  const all = allCrashes(), groups = Map.groupBy(all, crash => crash.position)
  const positions = new Set(all.flatMap(crash => [origin(crash).position, crash.position]))
  return [...positions].map(position => groups.get(position)).filter(Boolean)
}

export function crashes() {
  const groups = crashGroups()
  if (!groups.length) return empty("No crashes", "When a process panics on any node, its report appears here.")
  return groups.map((group, at) => html("details.card.crash", {"data-key": group[0].position, open: at === 0},
    html("summary",
      html("h2", group[0].summary.replace(/^Mesh panic at .*?:\d+: /, "")),
      html("code", {title: group[0].position}, shortPath(group[0].position)),
      html("span.badge.down", plural(crashCount(group), "crash", "crashes")),
      group[0].cause !== "" && html("span.badge", `caused by ${shortPath(origin(group[0]).position)}`),
      html("span.where", [...new Set(group.map(crash => crash.node))].map(node => html("span", dot(node), node.label)),
        html("span.muted", `${duration(state.time - group[0].time)} ago`))),
    html("pre", group[0].text),
    table([
      ["Time", crash => clock(crash.time)],
      ["Node", crash => nodeName(crash.node)],
      ["Report", crash => html("details", html("summary", crash.process || crash.summary), html("pre", crash.text)), "fill"],
    ], group.slice(0, 10), crash => `${crash.node.name} ${crash.time}`),
    group.length > 10 && html("p.muted", `These are the latest 10 of ${group.length} reports.`)))
}
