// The changes that `meshc observe --control` allows: their buttons, confirmation and outcome.

import {request} from "./api.js"
import {html, update} from "./dom.js"
import {printable, shortName} from "./format.js"
import {state} from "./state.js"

const TIMEOUT_MS = 60_000

const ACTIONS = {
  resume: ["Resume", "The run tries its failed operation again, with all its retries."],
  cancel: ["Cancel", "The run and its children stop before their next operations, and run their compensations. This cannot be undone."],
  pause: ["Pause", "Running steps finish. Further runs wait until you unpause it, on all nodes and also after a restart."],
  unpause: ["Unpause", "The waiting runs continue."],
}

const dialog = document.querySelector("dialog")
const label = ({action, id}) => ACTIONS[action][0] + (id === undefined ? "" : " run")

/** Return a button for a change, which is {action, workflow, id} or {action, name}, if changes are allowed. */
export const changeButton = change => state.allowsControl &&
  html("button.button", {type: "button", "data-change": JSON.stringify(change)}, label(change))

/** Ask for confirmation, send a change to `node`, and call `refresh` when it has replied. */
export function confirmChange(change, node, refresh) {
  const {action, workflow, id, name} = change
  const show = (content, ...buttons) => update(dialog,
    html("h2", {id: "question"}, `${ACTIONS[action][0]} `, id === undefined ? html("code", printable(shortName(name), 200))
      : ["the run ", html("code", printable(id, 200)), ` of ${printable(shortName(workflow), 200)}`], "?"),
    content, html("div.actions", buttons))
  // The first button gets the focus, so a stray Enter changes nothing.
  const dismiss = text => html("button.button", {type: "button", value: "close", autofocus: true}, text)
  const failure = (title, text) => html("div.failure", {role: "alert"}, html("b", title),
    printable(text, 2000).split("`").map((part, at) => at % 2 ? html("code", part) : part))
  show(html("p", ACTIONS[action][1]), dismiss("Go back"),
    html(`button.button.${action === "cancel" ? "danger" : "primary"}`, {type: "button", value: "confirm"}, label(change)))
  const click = dialog.onclick = async ({target}) => {
    if (target.value === "close") dialog.close()
    if (target.value !== "confirm") return
    show(html("p.muted", "Waiting for the outcome…"), dismiss("Close"))
    const {outcome, reason} = await request("control", TIMEOUT_MS, {...change, node: node.name})
      .catch(error => ({reason: error.message}))
    refresh()
    // The dialog may meanwhile ask about another change.
    if (dialog.onclick !== click) return
    if (outcome === "applied") return dialog.close()
    show(outcome === "stored" ? html("p", "The request is stored, and takes effect when a node with this workflow handles it.")
      : outcome === "refused" ? failure("Refused: ", `${reason}.`)
        : failure("The outcome is unknown: ", `${reason}. Check the page before you try again.`), dismiss("Close"))
    if (!dialog.open) dialog.showModal()
  }
  dialog.showModal()
}
