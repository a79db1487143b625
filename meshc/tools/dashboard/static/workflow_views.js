// The view of workflows: the counts, the list of runs, and one run.

import {chart} from "./charts.js"
import {changeButton} from "./control.js"
import {card, empty, html, table} from "./dom.js"
import {FIGURES, series} from "./figures.js"
import {duration, instant, number, plural, printable, shortName, span} from "./format.js"
import {pauseButton, pausedBadge, queues} from "./queue_view.js"
import {link, route, runLink, state} from "./state.js"
import {timeline} from "./timeline.js"

const STATUSES = ["queued", "running", "waiting", "blocked", "completed", "failed", "cancelled"]
const PAGE = 200

// The stored states that say more than their status.
const REASONS = new Map([
  ["ready", "for a slot"], ["suspect", "after a crash"], ["isolated", "after crashes"],
  ["offered", "for another build"], ["queued", "for a permit"], ["retrying", "to retry"],
])

const capitalize = word => word[0].toUpperCase() + word.slice(1)
const isFinished = run => ["completed", "failed", "cancelled"].includes(run.status)
const statusBadge = status => html(`span.badge.${STATUSES.includes(status) ? status : ""}`, status)
const reason = run => run.waits_for ? `for ${printable(run.waits_for, 100)}` : REASONS.get(run.state)
const statusText = (run, classes) =>
  [statusBadge(run.status), reason(run) && html(`span.muted.${classes}`, ` ${reason(run)}`)]
const tagText = ({name, value}, limit) => `${printable(name, limit)}=${printable(value, limit)}`
const tagLinks = tags => html("span.badges",
  tags.map(tag => html("a.badge", {href: listLink({tag: tag.name, value: tag.value})}, tagText(tag, 200))))
const runAnchor = run => html("a", {href: runLink(run)}, `${shortName(run.workflow)} `, html("code", printable(run.id, 60)))

/** Return a running node that has workflows. Every such node reads the same store. */
export const workflowNode = () =>
  state.nodes.find(node => node.state === "up" && series([node], "mesh_workflow_slots").length)

/** Return the path of the query for the current URL. */
export function workflowQuery(node) {
  const {of, run, first, workflow, status, prefix, tag, value, after} = route()
  const fields = run === undefined ? {workflow, status, prefix, tag, value, after} : {workflow: of, id: run, first}
  const entries = Object.entries({node: node.name, ...fields}).filter(([, value]) => value !== undefined)
  return `${run === undefined ? "runs" : "run"}?${new URLSearchParams(entries)}`
}

export function workflows() {
  if (!workflowNode()) return empty("No workflows", "No running node has a function marked ", html("code", "@workflow"), ".")
  const {data, error} = state.runs
  if (error) return empty("The query failed", `${error.message}. `, html("a", {href: listLink({})}, "Show all runs"))
  if (!data) return empty("Loading…", `Waiting for ${workflowNode().name}.`)
  return "run" in data ? runView(data.run) : [counts(data), queues(data.queues), list(data), charts()]
}

const listLink = filter =>
  link({of: null, run: null, first: null, after: null, workflow: null, status: null, prefix: null, tag: null, value: null, ...filter})

function counts({counts: all, queues}) {
  const byWorkflow = Map.groupBy(all, count => count.workflow)
  const queueOf = name => queues.find(queue => queue.kind === "workflow" && queue.name === name) ?? {name}
  const count = (workflow, status) => byWorkflow.get(workflow).find(count => count.status === status)?.runs
  // A narrow window has no room for a column for each status.
  const badges = workflow => html("div.narrow", html("span.badges", STATUSES.filter(status => count(workflow, status)).map(status =>
    html(`a.badge.${status}`, {href: listLink({workflow, status})}, `${number(count(workflow, status))} ${status}`))))
  const cell = status => workflow => {
    const runs = count(workflow, status)
    return runs ? html(`a.${["blocked", "failed"].includes(status) ? `badge.${status}` : ""}`, {href: listLink({workflow, status})}, number(runs))
      : html("span.muted", "0")
  }
  return byWorkflow.size > 0 && card("Workflows", "Finished runs count until they expire", table([
    ["Workflow", workflow => [html("a.plain", {href: listLink({workflow})}, html("b", shortName(workflow))), pausedBadge(queueOf(workflow)), badges(workflow)], "subject"],
    ...STATUSES.map(status => [capitalize(status), cell(status), "number.wide"]),
    ...state.allowsControl ? [["", workflow => pauseButton(queueOf(workflow)), "number"]] : [],
  ], [...byWorkflow.keys()], workflow => workflow))
}

function list({runs, next}) {
  const {workflow, status, prefix, tag, value = "", after} = route(), now = state.time * 1000
  const choice = (name, label) =>
    html("a", {href: link({status: name, after: null}), "aria-current": name === (status ?? null)}, label)
  const chip = (name, text) => html("a.button", {href: link({[name]: null, after: null}), title: "Remove this filter"}, text, " ✕")
  return [
    html("div.toolbar",
      html("div.choices", choice(null, "All"), STATUSES.map(name => choice(name, capitalize(name)))),
      html("div.searches",
        html("form", {role: "search"}, html("input", {type: "search", name: "prefix", placeholder: "Start of the id", "aria-label": "Filter the runs by the start of their ids"})),
        html("form", {role: "search"}, html("input", {type: "search", name: "tag", placeholder: "Tag: name=value", "aria-label": "Filter the runs by a tag",
          pattern: ".+=.*", title: "name=value"})))),
    html("div.filters", workflow && chip("workflow", shortName(workflow)), prefix && chip("prefix", `${printable(prefix, 30)}…`),
      tag && chip("tag", tagText({name: tag, value}, 20))),
    card("Runs", "The latest change of status is first",
      runs.length ? table([
        ["Id", run => html("a.pid", {href: runLink(run)}, printable(run.id, 40) || "(empty)")],
        ["Workflow", run => shortName(run.workflow)],
        ["Status", run => statusText(run, "wide")],
        ["Since", run => html("span", {title: instant(run.since)}, `${duration((now - run.since) / 1000)} ago`), "number.muted"],
        ["Duration", run => span(run.created && (isFinished(run) ? run.since : now) - run.created), "number.widest"],
        ["Operation", run => printable(run.operation, 40), "widest"],
        ["Error", run => printable(run.error, 110), "fill.muted.wide"],
      ], runs, run => `${run.workflow} ${run.id}`) : html("p.muted", "No run matches."),
      html("div.actions.pager",
        after && html("a.button", {href: link({after: null})}, "Newest"),
        next && html("a.button", {href: link({after: next})}, "Older"))),
  ]
}

const charts = () => html("div.grid", [FIGURES.queueAge, FIGURES.steps, FIGURES.stepDuration]
  .map(figure => chart(figure, state.nodes, state.time, 60)))

function runView(run) {
  const back = html("div", html("a", {href: link({of: null, run: null, first: null})}, "← Runs"))
  if (!run) return [back, empty("No such run", "It has not started yet, or it has finished and expired.")]
  const now = Math.max(state.time * 1000, run.since)
  const field = (name, ...value) => [html("dt", name), html("dd", value)]
  const isCompensating = run.first_compensation !== null && !isFinished(run)
  const isStopped = ["blocked", "failed"].includes(run.status)
  const nextSteps = run.next_steps.map(({text, command}) =>
    html("p.muted", text, command ? [": ", html("code.command", command)] : "."))
  const change = action => changeButton({action, workflow: run.workflow, id: run.id})
  return [
    back,
    html("section.card.run",
      html("div.title", html("h2", `${shortName(run.workflow)} `, html("code", printable(run.id, 200))), html("span", statusText(run, "")),
        run.is_cancelled && run.status !== "cancelled" && html("span.badge.cancelled", "cancellation requested"),
        isCompensating && html("span.badge.compensation", "compensating"),
        html("div.actions", run.status === "blocked" && change("resume"), !isFinished(run) && change("cancel"))),
      isStopped && html("div.failure", html("b", `${capitalize(run.status)}: `), printable(run.error, 2000), nextSteps),
      html("dl.fields",
        field("Started", instant(run.created), !isFinished(run) && html("span.muted", `, ${span(now - run.created)} ago`)),
        isFinished(run) && field("Duration", span(run.since - run.created)),
        run.restarted !== null && field("Last tail call", instant(run.restarted)),
        run.tags.length > 0 && field("Tags", tagLinks(run.tags)),
        run.node !== "" && field("Node", run.node),
        field("Arguments", html("code", printable(run.arguments, 1000))),
        run.result !== null && field("Result", html("code", printable(run.result, 1000))),
        run.error !== "" && !isStopped && field("Error", printable(run.error, 2000)),
        nextSteps.length > 0 && !isStopped && field("Next steps", nextSteps),
        run.parent && field("Parent", runAnchor(run.parent)),
        run.children.length > 0 && field("Unfinished children", html("span.badges", run.children.slice(0, 20).map(runAnchor),
          (run.children.length > 20 || run.has_more_children) && html("span.muted", "and more"))),
        run.signals.length > 0 && field("Unread signals", html("span.badges",
          run.signals.map(({name, count}) => html("span.badge", `${printable(name, 80)} × ${number(count)}`)))),
        run.signal_count > 0 && field("Unread values",
          ...run.signal_values.map(({name, value}) => html("div", html("code", printable(value, 200)), html("span.muted", ` ${printable(name, 80)}`))),
          run.signal_count > run.signal_values.length && html("span.muted", `and ${number(run.signal_count - run.signal_values.length)} more`))),
      !run.shows_values && html("p.muted", "Only constructors and types are shown. To see values, start the dashboard with ", html("code", "--show-values"), ".")),
    journal(run, now),
  ]
}

function journal(run, now) {
  const first = run.entries[0]?.number ?? run.length + 1, last = run.entries.at(-1)?.number ?? run.length
  const isLinear = route().scale === "linear", isPaged = first > 1 || last < run.length
  const operations = [...run.entries, ...run.pending && last === run.length ? [{...run.pending, outcome: run.status === "blocked" ? "blocked" : "pending"}] : []]
  const page = (label, start, isEnabled) => html(`${isEnabled ? "a" : "span.muted"}.button`, {href: isEnabled && link({first: start})}, label)
  const tools = html("div.toolbar",
    html("div.choices", [[null, "Shorten long waits"], ["linear", "Linear"]].map(([scale, label]) =>
      html("a", {href: link({scale}), "aria-current": isLinear === (scale === "linear")}, label))),
    isPaged && html("form.actions", page("First", 1, first > 1), page("Earlier", Math.max(1, first - PAGE), first > 1),
      page("Later", last + 1, last < run.length), page("Latest", null, last < run.length),
      html("input", {type: "number", min: 1, max: run.length, placeholder: "Go to", "aria-label": "Go to the operation with this number"})))
  return card("Timeline", isPaged ? `Operations ${number(first)} to ${number(last)} of ${number(run.length)}` : plural(operations.length, "operation"),
    operations.length || isPaged ? [tools, timeline(run, operations, now, isLinear)] : html("p.muted", "The journal has no operations."))
}

/** Return the URL for the text that the user has entered into an input of this view. */
export function workflowSearch({name, value: text}) {
  if (route().run !== undefined) return link({first: text || null})
  const [, tag = null, value = null] = /^(.+?)=(.*)$/s.exec(text) ?? []
  return link({...name === "tag" ? {tag, value} : {prefix: text || null}, after: null})
}
