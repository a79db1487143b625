// The entry point of the dashboard: polling, navigation and rendering.

import {request} from "./api.js"
import {drawCharts} from "./charts.js"
import {clients} from "./client_view.js"
import {charts, crashes, entities, overview, totalCrashes} from "./cluster_views.js"
import {confirmChange} from "./control.js"
import {empty, html, update} from "./dom.js"
import {clock, compact} from "./format.js"
import {banner} from "./health.js"
import {http, routesQuery} from "./http_view.js"
import {keys, rankingQuery} from "./key_view.js"
import {leases} from "./lease_view.js"
import {order, processes, supervisors} from "./node_views.js"
import {link, route, selectedNode, state, viewLink} from "./state.js"
import {watches} from "./watch_view.js"
import {workflowNode, workflowQuery, workflowSearch, workflows} from "./workflow_views.js"

const VIEWS = {overview, charts, http, processes, supervisors, keys, entities, watches, workflows, leases, clients, crashes}
// The page asks twice as often as the command polls the nodes, so an event appears within 2 seconds.
const POLL_MS = 500
const HISTORY_SECONDS = 600
const LISTED_PER_SECOND = 20_000
// A query about runs can read much of the store, so the next one waits for a multiple of its time.
const RUNS_REST_MS = 1500
const RUNS_REST_FACTOR = 10
const REST_MS = 750
const COLORS = 8

const main = document.querySelector("main")
const currentView = () => Object.hasOwn(VIEWS, route().view) ? route().view : "overview"
const capitalize = word => word[0].toUpperCase() + word.slice(1)
const viewTitle = view => view === "http" ? "HTTP" : capitalize(view)

/** Merge a reply, which has only the new samples, into the state. */
function merge({time, nodes, leases, allows_control}) {
  const shortName = node => node.name.split("@")[0]
  const sameName = Map.groupBy(nodes, shortName)
  const known = new Map(state.nodes.map(node => [node.name, node]))
  state.time = time
  state.allowsControl = allows_control
  state.leases = leases
  state.nodes = nodes.sort((a, b) => a.name.localeCompare(b.name, "en", {numeric: true})).map((node, at) => {
    const old = known.get(node.name), elapsed = node.last_seen - old?.last_seen
    const peers = node.peers.map(peer => {
      const before = old?.peers.find(({name}) => name === peer.name)
      const rate = before && elapsed > 0 ? (peer.sent_bytes - before.sent_bytes) / elapsed : before?.rate
      return {...peer, rate: Math.max(0, rate ?? 0)}
    })
    return {
      ...node,
      peers,
      label: sameName.get(shortName(node)).length > 1 ? node.name : shortName(node),
      color: `color${at % COLORS}`,
      samples: [...old?.samples ?? [], ...node.samples].filter(sample => sample.time > time - HISTORY_SECONDS),
    }
  })
}

let polling = false, polls = 0

async function poll() {
  setTimeout(poll, POLL_MS)
  if (polling) return
  polling = true
  try {
    merge(await request(`cluster?since=${state.time}`, 10_000))
    state.connection = "live"
  } catch (error) {
    state.connection = error.status === 401 ? "unauthorized" : "disconnected"
  }
  polling = false
  // Measuring memory is expensive for the node, so only the user repeats it. Any other listing
  // scans all processes, so a large node is asked less often.
  const seconds = Math.ceil((state.listing.data?.total || 1) / LISTED_PER_SECOND)
  query(order() === "memory" || polls++ % (seconds * 1000 / POLL_MS) ? null : "listing")
  const {took, repliedAt} = state.runs
  if (performance.now() - repliedAt > Math.max(RUNS_REST_MS, RUNS_REST_FACTOR * took)) query("runs")
  const hasRested = name => performance.now() - state[name].repliedAt > REST_MS
  if (hasRested("routes")) query("routes")
  if (hasRested("ranking") && order() !== "memory") query("ranking")
  // The first lookup of a key only starts the measurement of its CPU usage.
  if (hasRested("details") && state.details.data?.key?.time === null) query("details")
  render()
}

/** Send the queries of the current view that have not been sent yet, and the one named `repeat`. */
function query(repeat) {
  if (state.connection !== "live") return
  const node = selectedNode()
  const wanted = node && ["processes", "supervisors"].includes(currentView())
  const process = node && (wanted || currentView() === "keys") && route().process
  // A pid means another process on another node, so the default node must not change later.
  if ((wanted || process) && !route().node) history.replaceState(null, "", link({node: node.name}))
  const reader = currentView() === "workflows" && workflowNode()
  const paths = {
    runs: reader && workflowQuery(reader),
    routes: currentView() === "http" && routesQuery(),
    listing: wanted && `processes?${new URLSearchParams({node: node.name, by: order()})}`,
    ranking: currentView() === "keys" && rankingQuery(),
    details: process && `process?${new URLSearchParams({node: node.name, process})}`,
  }
  for (const [name, path] of Object.entries(paths)) {
    if (state[name].path !== path) state[name] = {path}
    const reply = state[name]
    const needsNode = name === "listing" || name === "details"
    if (!path || (needsNode && node.state !== "up") || reply.pending || (reply.sent && name !== repeat)) continue
    reply.pending = reply.sent = true
    const sentAt = performance.now()
    request(path, 120_000)
      .then(data => ({data, error: null}), error => ({error}))
      .then(result => {
        const repliedAt = performance.now()
        Object.assign(reply, result, {pending: false, repliedAt, took: repliedAt - sentAt})
        render()
      })
  }
}

function content() {
  if (state.connection === "unauthorized") {
    return empty(route().token ? "Wrong access token" : "Missing access token",
      "Open the whole address that ", html("code", "meshc observe --web"),
      " printed, including the part after #. The token changes each time the command starts.")
  }
  if (state.nodes.length) return VIEWS[currentView()]()
  return empty("Connecting…", "Waiting for the first reply from the cluster.")
}

function render() {
  const {connection} = state, view = currentView(), crashCount = totalCrashes()
  document.body.className = connection
  document.title = `${viewTitle(view)} · Mesh dashboard`
  update(document.querySelector("nav"), Object.keys(VIEWS).map(name =>
    html("a", {href: viewLink(name), "aria-current": name === view && "page"}, viewTitle(name),
      name === "crashes" && crashCount > 0 && html("span.badge.down", compact(crashCount)))))
  update(document.querySelector("#status"), capitalize(connection))
  update(document.querySelector("#alert"), connection === "disconnected" && html("p",
    html("b", "The dashboard cannot reach meshc observe. "), "Check that the command is still running. ",
    state.time > 0 && `The data below is from ${clock(state.time)}.`))
  update(document.querySelector("#banner"), connection === "live" && banner(state))
  const diagramWidth = () => main.querySelector(".diagram")?.clientWidth
  const before = diagramWidth()
  const draw = () => update(main, html("div.stack", {"data-key": view}, content()))
  draw()
  if (diagramWidth() !== before) draw()
  drawCharts()
}

addEventListener("hashchange", ({oldURL}) => {
  const before = new URLSearchParams(new URL(oldURL).hash.slice(1))
  if (before.get("view") !== (route().view ?? null)) state.filter = ""
  query()
  render()
  if (before.get("process") !== route().process) main.querySelector("aside")?.focus()
})
addEventListener("resize", render)
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", render)
addEventListener("keydown", ({key}) => {
  if (key === "Escape" && route().process) location.hash = link({process: null})
})
main.addEventListener("input", ({target}) => {
  state.filter = target.value
  render()
})
main.addEventListener("submit", event => {
  event.preventDefault()
  if (currentView() === "workflows") location.hash = workflowSearch(event.target.querySelector("input"))
  else if (state.filter.trim()) location.hash = link({process: state.filter.trim()})
})
main.addEventListener("click", ({target}) => {
  if (target.dataset.change) confirmChange(JSON.parse(target.dataset.change), workflowNode(), () => query("runs"))
  if (!target.dataset.reload) return
  query(target.dataset.reload)
  render()
})

render()
poll()
