// The timeline of a run: a row for each operation, with a bar on a shared time axis.

import {html, svg} from "./dom.js"
import {instant, number, plural, printable, shortName, span} from "./format.js"
import {runLink} from "./state.js"

const WAITS = ["sleep", "receive", "await"]
const OUTCOMES = ["returned", "failed", "cancelled", "pending", "blocked", "damaged"]

// A stretch of time without any event is drawn at most this many times as long as a typical one.
const LONGEST = 6
// Positions are percentages of the axis.
const TICK_DISTANCE = 19
const MIN_BAR = 0.35

/** Return the position of each of the sorted `times`, and the stretches that are shortened. */
function scale(times, isLinear) {
  const gaps = times.slice(1).map((time, at) => time - times[at])
  const typical = gaps.toSorted((a, b) => a - b)[Math.floor((gaps.length - 1) / 2)]
  // Among 200 short steps, a shortened wait must still be wide enough to be seen.
  const limit = isLinear ? Infinity : Math.max(LONGEST, gaps.length / 10) * Math.max(typical, 5)
  const total = gaps.reduce((sum, gap) => sum + Math.min(gap, limit), 0)
  const positions = new Map([[times[0], 0]]), breaks = []
  gaps.forEach((gap, at) => {
    const start = positions.get(times[at]), end = start + Math.min(gap, limit) / total * (100 - MIN_BAR)
    positions.set(times[at + 1], end)
    if (gap > limit) breaks.push((start + end) / 2)
  })
  return {positions, breaks}
}

/** Select the times that get a label. A linear axis may have no event for most of its length. */
function ticks(times, positions, isLinear) {
  if (isLinear && times.length > 1) return [0, 20, 40, 60, 80, 100].map(x => [times[0] + (times.at(-1) - times[0]) * x / 100, x * (1 - MIN_BAR / 100)])
  const labelled = []
  for (const [time, x] of positions) {
    const isClear = x - (labelled.at(-1)?.[1] ?? -Infinity) >= TICK_DISTANCE && x <= 100 - TICK_DISTANCE
    if (isClear || time === times.at(-1)) labelled.push([time, x])
  }
  return labelled
}

/** Draw `operations`, of which the last may be pending. `now` is in Unix milliseconds. */
export function timeline(run, operations, now, isLinear) {
  // The clocks of two nodes may disagree.
  const end = operation => Math.max(operation.started, operation.finished ?? (operation.outcome === "blocked" ? run.since : now))
  const timed = operations.filter(operation => operation.started != null)
  const origin = run.restarted ?? run.created
  const times = [...new Set([...timed.flatMap(operation => [operation.started, end(operation)]),
    ...operations[0]?.number === 1 ? [origin] : []])].sort((a, b) => a - b)
  const {positions, breaks} = scale(times, isLinear), labels = times.length ? ticks(times, positions, isLinear) : []
  const at = x => `${x.toFixed(2)}%`
  const grid = () => labels.map(([, x]) => svg("line.tick", {x1: at(x), x2: at(x), y2: "100%"}))
  // A line in the color of the card cuts each bar that crosses a shortened stretch.
  const cut = x => svg("svg", {x: at(x), overflow: "visible"}, svg("path.cut", {d: "M1 4l-6 20M6 4l-6 20"}))
  const bar = operation => {
    const start = positions.get(operation.started), stop = positions.get(end(operation))
    return [svg("rect", {x: at(start), y: 7, width: at(Math.max(stop - start, MIN_BAR)), height: 14, rx: stop - start > 2 ? 3 : 1},
      svg("title", `${instant(operation.started)}, ${span(end(operation) - operation.started)}`)),
      breaks.filter(x => x > start && x < stop).map(cut)]
  }
  const row = operation => {
    const {number: position, kind, outcome, attempts, started} = operation
    const isCompensation = run.first_compensation !== null && position >= run.first_compensation
    const error = operation.error || (outcome === "pending" && attempts > (run.state === "running") ? run.error : "")
    const classes = [WAITS.includes(kind) ? "wait" : kind === "step" ? "step" : "request",
      OUTCOMES.includes(outcome) && outcome, isCompensation && "compensation", attempts > 1 && "retried"]
    return [
      position === run.first_compensation && html("div.divider", {"data-key": "compensations"}, "Compensations"),
      html(`div.operation.${classes.filter(Boolean).join(".")}`, {"data-key": position},
        html("span.muted.number", number(position)),
        html("span.name", {title: printable(operation.name, 300)}, html("span.muted", `${kind} `), name(operation)),
        svg("svg.lane", grid(), started != null && bar(operation)),
        html("span.number", span(started == null ? null : end(operation) - started)),
        html("span.outcome", attempts > 1 && html("span.badge.queued", plural(attempts, "attempt")), result(operation, run, now)),
        error && html("p.error", printable(error, 400)),
        operation.traceback && html("details.traceback", {open: outcome === "blocked"}, html("summary", "Python traceback"),
          html("pre", operation.traceback.split("\n").map(line => printable(line, 2000)).join("\n")))),
    ]
  }
  // After a day, "1 d 1 h" would hide the milliseconds, so a label then counts from an earlier one.
  let base = null
  const label = time => {
    if (base !== null && time - base < (base - origin) / 10) return `+${span(time - base)}`
    base = time
    return span(time - origin)
  }
  const anchor = x => x === 0 ? "start" : x > 99 ? "end" : "middle"
  return html("div.timeline",
    html("div.operation.axis", html("span"), html("span.muted", "Time since the start"),
      svg("svg.lane", labels.map(([time, x]) => svg("text", {x: at(x), y: 18, "text-anchor": anchor(x)}, label(time)))),
      html("span.muted.number", "Duration"), html("span.muted", "Outcome")),
    operations.map(row))
}

function name({name, target}) {
  if (!target) return printable(shortName(name), 80)
  return html("a", {href: runLink(target)}, printable(`${shortName(target.workflow)} ${target.id}`, 80))
}

function result({outcome, value, kind, due}, run, now) {
  if (kind === "now" && /^\d{1,15}$/.test(value)) return instant(Number(value))
  if (outcome === "returned") return value !== "()" && html("code", {title: printable(value, 1000)}, printable(value, 80))
  if (outcome !== "pending") return html(`span.badge.${outcome === "cancelled" ? "cancelled" : "blocked"}`, outcome)
  // A wait without a timeout is due in the far future.
  const left = due !== null && due - now < 3e12 && span(Math.max(0, due - now))
  const event = run.state === "retrying" ? "retry" : kind === "sleep" ? "wakes" : "timeout"
  return html("span.muted", left ? `${event} in ${left}` : `${run.status}…`)
}
