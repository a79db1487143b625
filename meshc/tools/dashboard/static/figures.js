// Figures that are derived from a node's samples. `read(samples, index)` returns a number or null.

import {bytes, compact, percent, rate, seconds, share} from "./format.js"

// Rates and percentiles cover this many samples, which keeps the lines calm.
const WINDOW = 5

// The seconds for which a sample extends a node's line, and for which it counts towards the cluster's.
// An overloaded node answers late, and the cluster's errors must not seem to stop in the meantime.
const NODE_SAMPLE_SECONDS = 3
const CLUSTER_SAMPLE_SECONDS = 15

const gauge = name => (samples, at) => samples[at].values[name] ?? null

/** Return the first sample of the window. A restart resets the counters, so the window starts after it. */
const windowStart = (samples, at) =>
  samples.slice(Math.max(0, at - WINDOW), at + 1).find(sample => sample.creation === samples[at].creation)

const perSecond = total => (samples, at) => {
  const first = windowStart(samples, at), last = samples[at]
  const increase = (total(last) ?? NaN) - (total(first) ?? 0)
  // A counter decreases only when its node restarts.
  return increase >= 0 && first !== last ? increase / (last.time - first.time) : null
}

const counter = name => perSecond(sample => sample.values[name])

const withWorkers = (read, name) => (samples, at) => {
  const own = read(samples, at)
  return own === null ? null : own + (samples[at].values[name] ?? 0)
}

/** Estimate a quantile. It interpolates within a bucket, as `histogram_quantile` of Prometheus does. */
export function quantile(fraction, {count: total, buckets}) {
  const rank = fraction * total
  if (!(rank > 0)) return null
  let lower = 0, below = 0
  for (const [upper, count] of buckets) {
    if (count >= rank) return lower + (upper - lower) * (rank - below) / (count - below)
    lower = upper
    below = count
  }
  return lower
}

const percentile95 = name => (samples, at) => {
  const first = windowStart(samples, at).histograms[name], last = samples[at].histograms[name]
  return last ? quantile(0.95, {
    count: last.count - (first?.count ?? 0),
    buckets: last.buckets.map(([upper, count], index) => [upper, count - (first?.buckets[index]?.[1] ?? 0)]),
  }) : null
}

export const sum = values => values.reduce((total, value) => total + value, 0)
const max = values => Math.max(...values)
const figure = (title, format, read, combine = sum) => ({title, format, read, combine})

const divide = (part, total) => part !== null && total > 0 ? part / total : null

// The ratio of a cluster is that of its sums, so a node with few requests has little weight.
const ratio = (title, part, total) => ({
  ...figure(title, share, (samples, at) => divide(part.read(samples, at), total.read(samples, at)), null),
  parts: [part, total],
  hasClusterLine: true,
})

const HTTP = "http_server_request_duration_seconds"
const requests = figure("HTTP requests", rate, perSecond(sample => sample.histograms[HTTP]?.count))
const errors = {...figure("5xx responses", rate, perSecond(sample => sample.server_errors)), hasClusterLine: true}

export const FIGURES = {
  cpu: figure("CPU", percent, withWorkers(counter("process_cpu_seconds_total"), "process_workers_cores"), max),
  memory: figure("Memory", bytes, withWorkers(gauge("process_resident_memory_bytes"), "process_workers_bytes")),
  lag: figure("Scheduler lag, p95", seconds, percentile95("mesh_scheduler_lag_seconds"), max),
  processes: figure("Processes", compact, gauge("mesh_processes")),
  mailbox: figure("Longest mailbox", compact, gauge("mesh_mailbox_longest"), max),
  crashes: figure("Crashes", rate, counter("mesh_crashes_total")),
  requests,
  errors,
  errorShare: ratio("Share of 5xx responses", errors, requests),
  latency: figure("HTTP latency, p95", seconds, percentile95(HTTP), max),
  keys: figure("Keys of sharded services", compact, gauge("mesh_sharded_keys")),
  keyMoves: figure("Keys moved in or out", rate, counter("mesh_sharded_moves_total")),
  keyRequests: figure("Requests waiting for a key", compact, gauge("mesh_sharded_waiting_requests")),
  entities: figure("Active entities", compact, gauge("mesh_entities_active")),
  watchers: figure("Subscribers of watches", compact, gauge("mesh_watch_subscribers")),
  watchTime: figure("Share of a core in watches", share, counter("mesh_watch_evaluation_seconds_total"), max),
  watchTraffic: figure("Values and changes sent", value => `${bytes(value)}/s`, counter("mesh_watch_sent_bytes_total")),
  commits: figure("Entity commit latency, p95", seconds, percentile95("mesh_entity_commit_duration_seconds"), max),
  backlog: figure("Entity backlog", compact, gauge("mesh_entity_backlog_messages")),
  backlogAge: figure("Age of the entity backlog", seconds, gauge("mesh_entity_backlog_age_seconds"), max),
  commitAge: figure("Time since the last commit", seconds, gauge("mesh_store_last_commit_age_seconds"), max),
  storeErrors: figure("Store errors", rate, counter("mesh_store_errors_total")),
  leases: figure("Leases held", compact, gauge("mesh_leases_held")),
  leaseWaiters: figure("Waiting for a lease", compact, gauge("mesh_lease_waiters")),
  queueAge: figure("Age of the oldest queued run", seconds, gauge("mesh_workflow_queue_age_seconds"), max),
  steps: figure("Step attempts", rate, counter("mesh_workflow_steps_total")),
  stepDuration: figure("Step duration, p95", seconds, percentile95("mesh_workflow_step_duration_seconds"), max),
  clients: figure("Connected clients", compact, gauge("mesh_clients")),
  clientRequests: figure("Client requests", rate, counter("mesh_client_requests_total")),
  clientDrops: figure("Dropped clients", rate, counter("mesh_clients_dropped_total")),
  connections: figure("Database connections", compact, gauge("db_client_connections")),
  waiting: figure("Waiting for a database connection", compact, gauge("db_client_connection_pending_requests")),
}

/** Return a figure for each metric that the program declares. */
export function programFigures(nodes) {
  const metrics = new Map(nodes.flatMap(node => node.metrics).map(metric => [metric.name, metric]))
  return [...metrics.values()]
    .filter(({name}) => !/^(mesh|process|http_server|db_client)_/.test(name))
    .map(({name, kind, help}) => ({
      help,
      ...kind === "counter" ? figure(name, rate, counter(name))
        : kind === "gauge" ? figure(name, compact, gauge(name))
        : figure(`${name}, p95`, name.endsWith("_seconds") ? seconds : compact, percentile95(name), max),
    }))
}

/** Return the latest series of a metric on the running nodes, each with `labels` and a `value`. */
export const series = (nodes, name) => nodes.filter(node => node.state === "up")
  .flatMap(node => node.metrics.find(metric => metric.name === name)?.series ?? [])

/** Return the current value on one node, or null if the node is down. */
export const latest = (figure, {state, samples}) =>
  state === "up" && samples.length ? figure.read(samples, samples.length - 1) : null

function combine(figure, values) {
  const numbers = values.filter(value => value !== null)
  return numbers.length ? figure.combine(numbers) : null
}

/** Return the current value for all nodes together: a sum, a maximum or a ratio of sums. */
export const overall = (figure, nodes) => figure.parts ? divide(...figure.parts.map(part => overall(part, nodes)))
  : combine(figure, nodes.map(node => latest(figure, node)))

/** Return the value for all nodes together at each of `times`. */
export function overallHistory(figure, nodes, times) {
  if (figure.parts) {
    const [part, total] = figure.parts.map(each => overallHistory(each, nodes, times))
    return times.map((_, at) => divide(part[at], total[at]))
  }
  const lines = nodes.map(node => history(figure, node, times, CLUSTER_SAMPLE_SECONDS))
  return times.map((_, at) => combine(figure, lines.map(line => line[at])))
}

/** Return the value at each of `times`, or null where the node has no recent sample. */
export function history(figure, {samples, state}, times, lifetime = NODE_SAMPLE_SECONDS) {
  let at = -1
  return times.map(time => {
    while (samples[at + 1]?.time <= time) at++
    const isLast = at === samples.length - 1 ? state !== "up" : samples[at + 1].creation !== samples[at]?.creation
    const maxAge = isLast ? 1 : lifetime
    return at >= 0 && time - samples[at].time < maxAge ? figure.read(samples, at) : null
  })
}

/** Return the increase over the last 30 samples if the figure rose in each third of them, or 0. */
export function steadyGrowth(figure, {samples, state}) {
  const last = samples.length - 1, step = Math.min(10, Math.floor(last / 3))
  if (state !== "up" || step < 2) return 0
  const values = [3, 2, 1, 0].map(back => figure.read(samples, last - back * step))
  return values.every((value, at) => !at || value > values[at - 1]) ? values[3] - values[0] : 0
}
