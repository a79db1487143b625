// The views of one node: processes and supervision trees.

import {shortPath} from "./cluster_views.js"
import {card, dot, empty, html, table} from "./dom.js"
import {keyFields, keyState} from "./key_details.js"
import {bytes, number, percent, plural, printable} from "./format.js"
import {link, route, selectedNode, state, viewLink} from "./state.js"

export const order = () => route().by || "mailbox"

export const processLink = (pid, node = route().node) =>
  html("a.pid", {href: link({node, process: pid}), "aria-current": pid === route().process}, printable(pid, 80))
const position = ({file, line}) => file && html("span", {title: file}, `${shortPath(file)}:${line}`)

/** Lay out a view: the node picker, then `content(data)` once the node has replied, and the details. */
function nodeView(tools, content) {
  const node = selectedNode(), {data, error} = state.listing
  const picker = html("div.choices", state.nodes.map(each => html("a",
    {href: viewLink(route().view, {node: each.name}), "aria-current": each === node, title: each.name},
    dot(each), each.label)))
  const body = node.state === "down" ? empty(`${node.label} is down`, node.error)
    : error?.status === 400 ? empty("Unknown sort order", `${error.message}. `, html("a", {href: link({by: null})}, "Sort by mailbox"))
    : error ? empty("The query failed", error.message)
    : data ? content(data)
    : empty(order() === "memory" ? "Measuring memory…" : "Loading…", `Waiting for ${node.name}.`)
  return [html("div.toolbar", picker, tools),
    html(`div.${route().process ? "split" : ""}`, html("div.stack", body), route().process && details())]
}

export function processes() {
  const by = order(), measured = by === "memory"
  const tools = html("form", {role: "search"},
    html("input", {type: "search", value: state.filter, placeholder: "Filter, pid, name or key",
      "aria-label": "Filter the processes, or enter a pid or name to open it"}),
    measured ? html("button.button", {type: "button", "data-reload": "listing"}, state.listing.pending ? "Measuring…" : "Measure again")
      : html("a.button", {href: link({by: "memory"})}, "Measure memory"))
  const sortable = (title, key, cell) => [html("a.plain", {href: link({by: key})}, title), cell,
    measured && key !== by ? "number.wide" : "number", key === by && "descending"]
  return nodeView(tools, data => {
    const filter = state.filter.trim().toLowerCase()
    const rows = data.processes.filter(({pid, names, definition, label, status, file}) =>
      [pid, ...names, definition, label, status, file].join(" ").toLowerCase().includes(filter))
    const note = `${rows.length} of ${number(data.total)} shown, ${measured ? "sizes are approximate" : `${number(data.runnable)} runnable`}`
    const incomplete = data.unmeasured > 0 && html("p.muted",
      `The measurement reached its time limit and skipped ${plural(data.unmeasured, "process", "processes")}.`)
    const tables = [data.workers?.length > 0 && workers(data.workers), data.entities?.length > 0 && entityMemory(data.entities)]
    return [...tables, card("Processes", note, incomplete, table([
      ["Pid", ({pid}) => processLink(pid)],
      ["Process", ({definition, label, names}) => [
        definition ? html("b", definition.replace(/^Main\./, "")) : label ? "" : html("span.muted", "runtime"),
        definition && label ? " " : "", printable(label, 80),
        names.map(name => html("span.badge", printable(name, 80)))], "wrap"],
      ["Status", ({status}) => status, "muted.wide"],
      sortable("Mailbox", "mailbox", ({mailbox}) => html(`span.${mailbox >= 100 ? "badge.one-sided" : ""}`, number(mailbox))),
      sortable("CPU", "time", ({time}) => percent(time)),
      sortable("Restarts", "restarts", ({restarts}) => number(restarts)),
      ...measured ? [
        ["State size", ({memory}) => bytes(memory?.state), "number"],
        sortable("With mailbox", "memory", ({memory}) => bytes(memory?.state + memory?.mailbox)),
      ] : [],
      ["Location", position, "muted.wide"],
    ], rows, ({pid}) => pid),
    !rows.length && html("p.muted", "No listed process matches. Press Enter to look up a pid, a name or a key on the node."))]
  })
}

const workers = all => card("Workers", "The node's CPU and memory include these OS processes", table([
  ["OS process", ({pid}) => `${pid}`],
  ["Kind", ({kind}) => html("b", printable(kind, 40)), "wrap"],
  ["Calls", ({calls}) => number(calls), "number"],
  ["CPU", ({cpu}) => percent(cpu), "number"],
  ["Memory", ({memory}) => bytes(memory), "number"],
], all, ({pid}) => pid))

function entityMemory(types) {
  const entity = ({key, state: size}) => key !== "" &&
    html("span.badge", `${printable(key, 40)}: `, html("b", bytes(size)))
  return card("Entities", "Sizes are approximate", table([
    ["Type", ({type}) => html("b", type.replace(/^Main\./, ""))],
    ["Active", ({active}) => number(active), "number"],
    ["State size", type => bytes(type.state), "number"],
    ["Largest", ({largest}) => html("div.badges", largest.map(entity)), "fill"],
  ], types, ({type}) => type))
}

export function details() {
  const {data, error, pending} = state.details
  const missing = error?.status === 404
  const field = (name, value) => value && [html("dt", name), html("dd", value)]
  // A monitor's target can also be a key, such as `Room("red")`, and the pid of a key can contain spaces.
  const pids = list => list && list.split(/(<[^<>\s]+>|<[^<>\s"]+\(".*?"\)\.\d+>)/).map((part, at) => at % 2 ? processLink(part, data.node) : printable(part, 1000))
  const entity = ({key, state, stack}) => [
    html("dl.fields", field("Node", data.node), keyFields(key, field)), keyState(key, state), stack.length > 0 && stackTrace(stack)]
  const content = ({process, memory, stack, messages, key, state}) => [
    html("dl.fields",
      // A global name can lead to another node.
      field("Node", (key || data.node !== route().node) && data.node),
      key ? keyFields(key, field) : [field("Names", printable(process.names ?? "", 1000)), field("Status", process.status)],
      field("Pid", printable(process.pid ?? "", 1000)),
      field("Mailbox", !key && process.mailbox && plural(+process.mailbox, "message")),
      field("Mailbox limit", process.limit !== "none" && process.limit),
      field("Dropped", process.dropped !== "0" && process.dropped),
      field("State size", !key && memory && `about ${bytes(memory.state)}`),
      field("Mailbox size", memory && `about ${bytes(memory.mailbox)}`),
      field("Links", pids(process.links)), field("Monitors", pids(process.monitors)),
      field("Monitored by", pids(process.watchers))),
    process.status === "blocked" ? html("p.muted", "This key has no process, because the running build cannot read its state.")
      : [key && keyState(key, state), (!key || memory) && [stackTrace(stack), latest(messages)]],
  ]
  const stackTrace = stack => [
    html("h3", "Stack trace"),
    stack.length ? html("ol.frames", stack.map(frame => html("li", html("b", frame.function), position(frame))))
      : html("p.muted", "The process is not inside a Mesh function."),
  ]
  const latest = messages => [
    html("h3", "Latest messages"),
    messages?.length ? html("pre", messages.join("\n")) : html("p.muted", messages
      ? "None yet. Recording has just started, so refresh in a moment."
      : "Messages are shown only for a node that runs with MESH_REPL=allow."),
  ]
  return html("aside.card", {"aria-label": "Process details", tabindex: -1},
    html("div.heading", html("h2", missing ? "No such process" : printable(data?.key?.name || data?.process.function || data?.process.label || route().process, 200)), html("span.actions",
      html("button.button", {type: "button", "data-reload": "details"}, pending ? "Loading…" : "Refresh"),
      html("a.button", {href: link({process: null})}, "Close"))),
    missing ? html("p.muted", `${selectedNode().label} finds no process or key with the pid or name `,
      html("code", printable(route().process, 80)), ". It may have exited, and a restarted process has a new pid.")
    : error ? html("p", error.message) : data && (data.key?.kind === "entity" ? entity : content)(data))
}

export const supervisors = () => nodeView(null, data => data.supervisors.length
  ? data.supervisors.map(root => html("section.card.tree", {"data-key": root.pid}, branch(root)))
  : empty("No supervisors", `${selectedNode().label} runs no supervisor.`))

function branch(child) {
  const row = [
    html("b", child.name),
    child.pid ? processLink(child.pid) : html("span.badge.down", "not running"),
    child.restarts > 0 && html("span.badge.one-sided", plural(child.restarts, "restart")),
    html("span.muted", [child.restart, child.strategy, child.limit && `at most ${child.limit}`].filter(Boolean).join(" · ")),
  ]
  if (!child.children) return html("div.leaf", row)
  return html("details", {open: true}, html("summary", row), html("ul",
    child.children.map(each => html("li", branch(each))),
    child.left_out > 0 && html("li", html("div.leaf.muted", `${number(child.left_out)} more`))))
}
