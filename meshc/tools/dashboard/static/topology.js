// The cluster diagram: nodes on an ellipse, and the connections between them.

import {svg} from "./dom.js"
import {FIGURES, latest, sum} from "./figures.js"
import {bytes, duration, percent, seconds} from "./format.js"

/** The number of unsent bytes above which a connection is marked. */
export const BACKLOG_BYTES = 65536

/** Return one entry for each pair of nodes that at least one of them reports as connected. */
export function connections(nodes) {
  const peer = (from, to) => from.peers.find(({name}) => name === to.name)
  return nodes.flatMap((a, at) => nodes.slice(at + 1).flatMap(b => {
    const ends = [peer(a, b), peer(b, a)].filter(Boolean)
    if (!ends.length) return []
    const state = a.state !== "up" || b.state !== "up" ? "lost" : ends.length === 1 ? "one-sided" : "up"
    const total = field => state === "lost" ? null : sum(ends.map(end => end[field]))
    const roundTrip = state === "lost" ? null : ends.find(end => end.round_trip !== null)?.round_trip
    return {a, b, state, roundTrip, traffic: total("rate"), queued: total("queued_bytes")}
  }))
}

/** Draw the diagram, `width` pixels wide. `href` returns the link of a node. */
export function topology(nodes, now, width, href) {
  const narrow = width < 480
  const height = nodes.length < 3 ? 240 : narrow ? 350 : 436
  const radius = Math.min(narrow ? 25 : 32, 300 / nodes.length)
  const start = nodes.length === 2 ? Math.PI : -Math.PI / 2
  const angles = nodes.map((_, at) => start + 2 * Math.PI * at / nodes.length)
  // An odd number of nodes is not symmetric from top to bottom.
  const bottom = Math.max(...angles.map(Math.sin)), top = Math.min(...angles.map(Math.sin))
  const rx = nodes.length === 1 ? 0 : Math.min(width / 2 - 52, 230), margin = radius + 42
  const places = new Map(nodes.map((node, at) => [node, {
    x: width / 2 + rx * Math.cos(angles[at]),
    y: nodes.length < 3 ? height / 2 - 16
      : margin + (height - 2 * margin) * (Math.sin(angles[at]) - top) / (bottom - top),
    above: nodes.length > 2 && Math.sin(angles[at]) < -0.1,
  }]))
  const links = connections(nodes).map(link => ({...link, from: places.get(link.a), to: places.get(link.b)}))
  return svg("svg.topology", {viewBox: `0 0 ${width} ${height}`, role: "group", "aria-label": "Cluster topology"},
    svg("g", links.map(line)),
    svg("g", nodes.length <= (narrow ? 3 : 5) && links.filter(link => link.roundTrip != null).map(label)),
    nodes.map(node => circle(node, places.get(node), radius, now, href(node))))
}

const line = ({a, b, from, to, state, traffic, queued}) => svg(`line.${queued > BACKLOG_BYTES ? "queued" : state}`,
  {x1: from.x, y1: from.y, x2: to.x, y2: to.y, "stroke-width": Math.max(1.25, Math.log10(traffic || 1) - 1.5)},
  svg("title", `${a.label} and ${b.label}: ${state === "up" ? `${bytes(traffic)}/s, ${bytes(queued)} queued` : state}`))

const label = ({from, to, roundTrip}) => svg("g.label",
  {transform: `translate(${(from.x + to.x) / 2} ${(from.y + to.y) / 2})`},
  svg("rect", {x: -27, y: -10, width: 54, height: 20, rx: 10}), svg("text", {y: 4}, seconds(roundTrip)))

function circle(node, {x, y, above}, r, now, href) {
  const cpu = latest(FIGURES.cpu, node)
  const detail = node.state === "up" ? bytes(latest(FIGURES.memory, node))
    : node.state === "down" && node.last_seen ? `down for ${duration(now - node.last_seen)}` : node.state
  const textY = above ? -r - 27 : r + 21
  return svg(`a.node.${node.state}.${node.color}`,
    {href, "data-key": node.name, "aria-label": `${node.name}, ${detail}`, transform: `translate(${x} ${y})`},
    svg("title", node.error || node.name),
    svg("circle.halo", {r: r + 7}),
    svg("circle.track", {r}),
    cpu !== null && svg("circle.load", {r, pathLength: 1, "stroke-dasharray": `${cpu} 1`, transform: "rotate(-90)"}),
    node.state === "down" ? svg("path", {d: "M-7-7 7 7M7-7-7 7"}) : svg("text.cpu", {y: 5}, percent(cpu)),
    svg("text.name", {y: textY}, node.label),
    svg("text.detail", {y: textY + 15}, detail))
}
