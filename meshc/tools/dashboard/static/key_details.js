// The figures and the state of one entity, or of one key of a sharded service.

import {html} from "./dom.js"
import {bytes, number, percent, plural, printable, rate} from "./format.js"

export const keySize = ({kind, size}) => size === null ? bytes(size) : `${bytes(size)} ${kind === "entity" ? "stored" : "in memory"}`

/** Return the rows of a list of fields. `field(name, value)` creates a row. */
export const keyFields = (key, field) => [
  field("Kind", key.kind), field("Status", key.status), field("Size", keySize(key)), field("CPU", percent(key.time)),
  field("Turns", key.turns !== null && rate(key.turns)), field("Queue", number(key.queue)),
]

/** Show the `state` of a key, which is null without --show-values. */
export function keyState(key, state) {
  const note = (...text) => html("p.muted", text)
  return [html("h3", "State"),
    state?.text ? [html("pre", printable(state.text, 10_000)),
      state.uncommitted > 0 && note(`Not committed yet: ${plural(state.uncommitted, "turn")}. The store may have an earlier state.`)]
    : !state && key.state_type ? note(html("code", printable(key.state_type, 80)), ". Start the dashboard with ", html("code", "--show-values"), " to see it.")
    : note("The key has no state in memory. ", key.kind === "entity" && [html("code", "meshc entities show"), " reads it from the store."])]
}
