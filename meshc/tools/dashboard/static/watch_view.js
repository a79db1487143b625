// The view of watches: their subscribers and their cost.

import {chart} from "./charts.js"
import {card, empty, html, table} from "./dom.js"
import {FIGURES, series, sum} from "./figures.js"
import {bytes, compact, number, plural, printable, seconds} from "./format.js"
import {state} from "./state.js"

/** Return the totals of the running nodes for each watch, with the most expensive first. */
function rows() {
  const names = new Set(series(state.nodes, "mesh_watch_subscribers").map(({labels}) => labels.watch))
  return [...names].map(name => {
    const read = metric => sum(series(state.nodes, `mesh_watch_${metric}`)
      .filter(({labels}) => labels.watch === name).map(({value}) => value))
    return {
      name,
      subscribers: read("subscribers"),
      projections: read("projections"),
      evaluations: read("evaluations_total"),
      time: read("evaluation_seconds_total"),
      sent: read("sent_bytes_total"),
    }
  }).sort((a, b) => b.time - a.time || a.name.localeCompare(b.name))
}

export function watches() {
  const entries = rows()
  if (!entries.length) return empty("No watches", "No running node has a service with a ", html("code", "watch"), ".")
  const subscribers = plural(sum(entries.map(row => row.subscribers)), "subscriber")
  return [
    card("Watches", `${subscribers}, costs since the nodes started`, table([
      ["Watch", row => html("b", printable(row.name, 120)), "wrap"],
      ["Subscribers", row => number(row.subscribers), "number"],
      ["Distinct values", row => number(row.projections), "number.wide"],
      ["Evaluations", row => compact(row.evaluations), "number.wide"],
      ["Mean time", row => seconds(row.time / row.evaluations), "number.wide"],
      ["Total time", row => seconds(row.time), "number", "descending"],
      ["Sent to nodes", row => bytes(row.sent), "number.wide"],
    ], entries, row => row.name)),
    html("div.grid", [FIGURES.watchers, FIGURES.watchTime, FIGURES.watchTraffic].map(figure => chart(figure, state.nodes, state.time, 60))),
  ]
}
