// The HTTP view: server errors over time, and the slowest routes.

import {chart} from "./charts.js"
import {chartToolbar, chartedNodes, chartedSeconds, hasData} from "./cluster_views.js"
import {card, empty, html, table} from "./dom.js"
import {FIGURES, quantile} from "./figures.js"
import {number, plural, printable, seconds, share} from "./format.js"
import {link, route, state} from "./state.js"

const MAX_ROUTES = 50

// The histogram has no upper bound for its last bucket, so a percentile in it is infinite.
const percentile = fraction => row =>
  row.buckets.at(-1)[1] < fraction * row.count ? Infinity : quantile(fraction, row)
const mean = row => row.sum / row.count

const ORDERS = {
  requests: row => row.count,
  errors: row => row.errors,
  total: row => row.sum,
  mean,
  p50: percentile(0.5),
  p95: percentile(0.95),
  p99: percentile(0.99),
}

/** Return the path of the query for the current URL. */
export const routesQuery = () => state.nodes.some(node => node.name === route().only)
  ? `routes?${new URLSearchParams({node: route().only})}` : "routes"

export function http() {
  if (!hasData(FIGURES.requests) && !state.routes.data?.routes.length) {
    return empty("No HTTP requests", "No node has answered an HTTP request while the dashboard was open.")
  }
  return [
    chartToolbar(),
    html("div.grid.pairs", [FIGURES.errors, FIGURES.errorShare, FIGURES.requests, FIGURES.latency]
      .map(figure => chart(figure, chartedNodes(), state.time, chartedSeconds()))),
    routes(),
  ]
}

function routeName({route: pattern}) {
  if (pattern === "") return html("span.muted", "no route")
  if (pattern === "_other") return html("span.muted", "other routes")
  return html("code", printable(pattern, 120))
}

function routes() {
  const {data, error} = state.routes
  if (!data?.routes.length || error) {
    return card("Slowest routes", "", html("p.muted", error?.message ?? (data ? "No requests in the last minute." : "Loading…")))
  }
  const by = Object.hasOwn(ORDERS, route().by) ? route().by : "p95"
  const rows = data.routes.toSorted((a, b) => ORDERS[by](b) - ORDERS[by](a) || mean(b) - mean(a)).slice(0, MAX_ROUTES)
  const sortable = (title, key, cell, classes = "") => [html("a.plain", {href: link({by: key})}, title), cell,
    key === by ? "number" : `number.${classes}`, key === by && "descending"]
  const time = key => row => ORDERS[key](row) === Infinity ? `> ${seconds(row.buckets.at(-1)[0])}` : seconds(ORDERS[key](row))
  const count = `${rows.length < data.routes.length ? `${rows.length} of ` : ""}${plural(data.routes.length, "route")}`
  return card("Slowest routes", `${count} in the last minute`, table([
    ["Route", row => [!row.method.startsWith("_") && html("span.method", printable(row.method, 10)), routeName(row),
      row.method === "_OTHER" && html("span.muted", "(other method or invalid request)")], "fill.wrap"],
    sortable("Requests", "requests", row => number(row.count)),
    sortable("5xx", "errors", row => row.errors > 0
      ? html("span.badge.down", number(row.errors), html("span.wide", ` · ${share(row.errors / row.count)}`)) : html("span.muted", "0")),
    sortable("Total time", "total", time("total"), "wide"),
    sortable("Mean", "mean", time("mean"), "wide"),
    sortable("p50", "p50", time("p50"), "wide"),
    sortable("p95", "p95", time("p95")),
    sortable("p99", "p99", time("p99"), "wide"),
  ], rows, row => `${row.method} ${row.route}`))
}
