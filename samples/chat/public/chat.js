// Messages and names are inserted as text, never as HTML, to prevent cross-site scripting.

import { post, watch } from "/watch.js"
import { NOTHING, load } from "./history.js"

// The server has the same rule. Here it lets the browser explain a mistake.
const NAME = {
  pattern: String.raw`[\p{L}\p{N}][\p{L}\p{M}\p{N} ._\-]{0,39}`,
  title: "Up to 40 letters, digits, spaces, dots, hyphens and underscores",
}

const ui = Object.fromEntries([...document.querySelectorAll("[id]")].map(node => [node.id, node]))
const room = new URLSearchParams(location.search).get("room")?.trim() || "lobby"
const url = (path, query) => `/api/${path}?${new URLSearchParams({ room, ...query })}`

let latest // The value of the watch
let wanted = { text: "", oldest: Infinity }
let shown = NOTHING
let isLoading = false

async function get(path, query) {
  const response = await fetch(url(path, query), { signal: AbortSignal.timeout(40_000) })
  if (!response.ok) throw new Error(await response.text())
  return response.json()
}

const find = (text, before) => get("messages", before === undefined ? { text } : { text, before })

// Only one load runs at a time. It starts again if the room or the user's wish has changed.
async function refresh() {
  if (isLoading || !latest) return
  isLoading = true
  const [page, wish] = [latest, wanted]
  try {
    const history = await load({ ...wish, latest: page, known: shown, find })
    if (wish === wanted) show(history)
  } catch (error) {
    ui.start.textContent = `Cannot load the messages: ${error.message}`
    setTimeout(refresh, 2000)
    return
  } finally {
    isLoading = false
  }
  if (page !== latest || wish !== wanted) refresh()
}

function onPage(page) {
  // After a long absence, a reader at the end does not need the messages in between.
  const hasGap = page.messages.at(-1)?.id > shown.messages[0]?.id + 1
  if (wanted.text === "" && hasGap && isAtEnd()) wanted = { text: "", oldest: Infinity }
  latest = page
  refresh()
}

function onStatus(_isConnected, { state }) {
  ui.state.textContent = {
    connected: "Live",
    waiting: "Waiting for the room …",
    disconnected: "Reconnecting …",
    refused: "Invalid name of the room",
  }[state]
}

function isAtEnd() {
  return ui.scroller.scrollHeight - ui.scroller.scrollTop - ui.scroller.clientHeight < 8
}

function show(history) {
  const { text, messages, isComplete } = history
  const follows = text !== shown.text || isAtEnd()
  const ids = new Set(messages.map(({ id }) => id))
  const items = new Map([...ui.lines.children].map(item => [item.value, item]))
  // The first visible message that remains keeps its place on the screen.
  const top = item => item.getBoundingClientRect().top
  const anchor = items.values().find(item => ids.has(item.value) && top(item) >= top(ui.scroller))
  const anchorTop = anchor && top(anchor)

  items.forEach((item, id) => ids.has(id) || item.remove())
  let next = null
  for (const message of messages) {
    next = items.get(message.id) ?? ui.lines.insertBefore(line(message), next)
  }
  ui.earlier.hidden = isComplete
  const start = text ? `${messages.length} found for “${text}”` : "This is the start of the room."
  ui.start.textContent = isComplete ? start : ""

  if (follows) ui.scroller.scrollTop = ui.scroller.scrollHeight
  else if (anchor) ui.scroller.scrollTop += top(anchor) - anchorTop
  shown = history
  wanted.oldest = messages.at(-1)?.id ?? Infinity
}

function element(tag, textContent, properties = {}) {
  return Object.assign(document.createElement(tag), { textContent, ...properties })
}

function line({ id, user, text, at }) {
  const item = element("li", "", { value: id })
  const time = new Date(at).toLocaleString([], { dateStyle: "medium", timeStyle: "short" })
  item.append(element("b", user), element("time", time, { dateTime: at }), element("p", text))
  const hue = [...user].reduce((sum, letter) => (sum * 31 + letter.codePointAt()) % 360, 7)
  item.style.setProperty("--hue", hue)
  return item
}

function showRooms(rows) {
  const names = new Set(["lobby", room, ...rows.map(row => row.key)])
  ui.rooms.replaceChildren(...[...names].sort().map(name => element("a", name, {
    href: `?${new URLSearchParams({ room: name })}`,
    ariaCurrent: name === room ? "page" : null,
  })))
}

// `post` repeats a request with the same idempotency key, so it takes effect once.
async function submit(path, body) {
  try {
    const response = await post(url(path, { user: sessionStorage.user }), body)
    if (!response.ok) throw new Error(await response.text())
    ui.problem.hidden = true
  } catch (error) {
    Object.assign(ui.problem, { textContent: error.message, hidden: false })
  }
  return ui.problem.hidden
}

function search(text) {
  wanted = { text, oldest: Infinity }
  refresh()
}

function scrollBack() {
  if (shown.isComplete || shown.text !== wanted.text || isLoading) return
  wanted = { ...wanted, oldest: shown.messages.at(-1).id - 1 }
  refresh()
}

function askForName() {
  if (sessionStorage.user) ui.me.textContent = sessionStorage.user
  else ui.welcome.showModal()
}

ui.say.onsubmit = async event => {
  event.preventDefault()
  const text = ui.say.text.value
  ui.say.reset()
  ui.search.reset()
  if (wanted.text) search("")
  ui.scroller.scrollTop = ui.scroller.scrollHeight
  // A message that fails returns to the field, before anything that the user has typed since.
  if (!await submit("messages", text)) ui.say.text.value = `${text} ${ui.say.text.value}`.trim()
}

ui.search.onsubmit = event => {
  event.preventDefault()
  shown = { ...shown, erased: null } // A repeated search also finds newer messages.
  search(ui.search.text.value.trim())
}
ui.search.oninput = () => ui.search.text.value || search("")

ui.earlier.onclick = scrollBack
ui.scroller.onscroll = () => ui.scroller.scrollTop < 100 && scrollBack()

ui.erase.onclick = () => ui.confirmation.showModal()
ui.confirmation.onsubmit = ({ submitter }) => {
  if (submitter.value === "erase") submit("erasures")
}

ui.welcome.onsubmit = ({ target }) => { sessionStorage.user = target.user.value.trim() }
ui.welcome.onclose = askForName

Object.assign(ui.enter.room, NAME)
Object.assign(ui.welcome.querySelector("input"), NAME)
ui.title.textContent = room
askForName()
watch(url("live"), onPage, onStatus)
showRooms([])
// If the list fails to load, the user can still open a room by its name.
get("rooms").then(showRooms, console.warn)
