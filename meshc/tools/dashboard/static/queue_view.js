// The table of the queues in which runs wait.

import {changeButton} from "./control.js"
import {card, html, table} from "./dom.js"
import {duration, instant, number, plural, printable, shortName} from "./format.js"
import {state} from "./state.js"

export const pausedBadge = ({is_paused}) => is_paused && [" ", html("span.badge.queued", "paused")]

export const pauseButton = ({name, is_paused}) => changeButton({action: is_paused ? "unpause" : "pause", name})

const wait = oldest => duration(oldest === null ? null : state.time - oldest / 1000)

const details = ({limits, keys, deepest}) => html("span.badges",
  Object.entries(limits).map(([name, value]) => html("span.badge.running", `${name}: ${number(value)}`)),
  keys > 0 && html("span.muted", `${plural(keys, "key")}:`),
  deepest.map(({key, runs, oldest}) => html("span.badge", {title: `Oldest wait: ${wait(oldest)}`}, html("b", printable(key, 24)), ` × ${number(runs)}`)),
  keys > deepest.length && html("span.muted", "…"))

export const queues = all => card("Queues", "Runs that wait for a slot, a role or a step", all.length ? table([
  ["Queue", queue => [html("span.muted", `${queue.kind} `), html("b", printable(shortName(queue.name), 60)), pausedBadge(queue),
    html("div.narrow", details(queue))], "subject"],
  ["Depth", queue => number(queue.runs), "number"],
  ["Oldest wait", ({oldest}) => html("span", {title: oldest !== null && instant(oldest)}, wait(oldest)), "number"],
  ["Changed limits and deepest keys", details, "fill.wide.details"],
  ...state.allowsControl ? [["", queue => queue.kind !== "role" && pauseButton(queue), "number"]] : [],
], all, queue => `${queue.kind} ${queue.name}`) : html("p.muted", "No run is queued, and nothing is paused."))
