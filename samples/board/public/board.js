// Cards and names are inserted as text, never as HTML, to prevent cross-site scripting.

import { watch } from "/watch.js"
import { Draft, randomId } from "./draft.js"

const [title, state, users, add, cards, template] =
  ["title", "state", "users", "add", "cards", "template"].map(id => document.getElementById(id))
const query = new URLSearchParams(location.search)
const board = query.get("board") || "ideas"
const user = query.get("user") || `guest-${Math.floor(Math.random() * 1000)}`
const search = `?${new URLSearchParams({ board, user })}`
const url = `/cards${search}`

const HUES = [95, 155, 235, 305, 25]
const ARROWS = { ArrowLeft: [-24, 0], ArrowRight: [24, 0], ArrowUp: [0, -24], ArrowDown: [0, 24] }

// A view has the elements of a card, its `draft`, and `last`, which is the board's last version of
// it. The keys of both maps are the ids of cards.
const views = new Map()
let saved = new Map()

const cardOf = view => ({ ...view.last, ...view.draft.fields, ...view.dragged })

function showPage(page) {
  const earlier = saved
  saved = new Map(Object.entries(page.cards))
  for (const id of new Set([...views.keys(), ...saved.keys()])) {
    // The watch keeps the objects of unchanged cards.
    if (saved.get(id) !== earlier.get(id)) show(views.get(id) ?? createView(id))
  }
  // A user with two tabs has two subscriptions.
  users.replaceChildren(...[...new Set(page.users)].sort().map((name, index) => {
    const item = Object.assign(document.createElement("li"), { textContent: name })
    item.ariaCurrent = name === user || null
    item.dataset.initial = [...name][0].toUpperCase()
    item.style.setProperty("--hue", 260 + 137 * index)
    return item
  }))
}

function showStatus(isConnected, details) {
  state.textContent = {
    connected: "Live",
    waiting: "Waiting for the board …",
    disconnected: "Reconnecting …",
    refused: "Invalid name of the board or the user",
  }[details.state]
  state.classList.toggle("live", isConnected)
  if (!isConnected) return
  for (const view of views.values()) {
    view.draft.reconnect()
    if (view.draft.accepted) show(view)
  }
}

function show(view) {
  const { id, element, text, draft } = view
  view.last = saved.get(id) ?? view.last
  const card = cardOf(view)
  const exists = card.text && (saved.has(id) || draft.accepted)
  const isInUse = draft.isUnsaved || text.isContentEditable || view.cancelDrag
  element.hidden = !exists && !isInUse
  if (element.hidden && !draft.accepted) {
    element.remove()
    views.delete(id)
    return
  }
  if (!text.isContentEditable) text.textContent = card.text
  Object.assign(element.style, { left: `${card.x}px`, top: `${card.y}px` })
  element.classList.toggle("dragged", Boolean(view.dragged))
  element.classList.toggle("unsaved", draft.isUnsaved)
  element.classList.toggle("failed", draft.problem !== "")
  element.querySelector(".note").textContent =
    draft.problem ? `Not saved. ${draft.problem}` : draft.isUnsaved ? "Not saved yet …" : ""
  if (draft.accepted) expireAccepted(view)
}

// The watch can report a change just after the response, and the card should not jump back.
function expireAccepted(view) {
  const { accepted } = view.draft
  setTimeout(() => {
    if (view.draft.accepted !== accepted || !state.matches(".live")) return
    view.draft.accepted = null
    show(view)
  }, 500)
}

function createView(id) {
  const element = template.content.firstElementChild.cloneNode(true)
  const [text, retry, discard] = element.querySelectorAll(".text, button")
  const view = { id, element, text, draft: new Draft(url, id, () => show(view)) }
  element.style.setProperty("--hue", HUES[hash(id) % HUES.length])
  retry.onclick = () => view.draft.retry()
  discard.onclick = () => view.draft.discard()
  element.onpointerdown = event => {
    if (event.button === 0 && !text.isContentEditable && !event.target.closest("button")) {
      drag(view, event)
    }
  }
  // The edge of the card must not take the focus from its text.
  element.onmousedown = event => {
    if (text.isContentEditable && event.target !== text) event.preventDefault()
  }
  element.onkeydown = event => {
    if (event.target !== element) return
    if (view.cancelDrag) {
      if (event.key === "Escape") view.cancelDrag()
    } else if (event.key === "Enter") {
      edit(view)
    } else if (event.key in ARROWS) {
      view.draft.save(moved(cardOf(view), ...ARROWS[event.key]))
    } else {
      return
    }
    event.preventDefault()
  }
  views.set(id, view)
  cards.append(element)
  return view
}

function drag(view, start) {
  const { element } = view
  const origin = cardOf(view)
  const stop = () => {
    element.onpointermove = element.onpointerup = element.onpointercancel = null
    view.dragged = view.cancelDrag = null
    show(view)
  }
  element.setPointerCapture(start.pointerId)
  element.onpointercancel = view.cancelDrag = stop
  element.onpointermove = ({ clientX, clientY }) => {
    const [dx, dy] = [clientX - start.clientX, clientY - start.clientY]
    if (view.dragged || Math.hypot(dx, dy) > 4) view.dragged = moved(origin, dx, dy)
    show(view)
  }
  element.onpointerup = () => {
    if (view.dragged) view.draft.save(view.dragged)
    else edit(view)
    stop()
  }
}

/** Let the user edit the text. `fields` are saved together with it. */
function edit(view, fields = {}) {
  const { element, text } = view
  const before = cardOf(view).text
  const stop = isCancelled => {
    const written = text.innerText.trim()
    text.onblur = text.onkeydown = null
    text.contentEditable = "false"
    if (!isCancelled && written !== before) view.draft.save({ ...fields, text: written })
    show(view)
  }
  text.contentEditable = "plaintext-only"
  text.focus()
  getSelection().selectAllChildren(text)
  getSelection().collapseToEnd()
  text.onblur = () => stop(false)
  text.onkeydown = event => {
    const isEnter = event.key === "Enter" && !event.shiftKey
    if (event.isComposing || !(isEnter || event.key === "Escape")) return
    event.preventDefault()
    stop(!isEnter)
    element.focus()
  }
}

function moved(card, dx, dy) {
  const [x, y] = [card.x + dx, card.y + dy].map(pixels => Math.max(0, Math.round(pixels)))
  return { x, y }
}

function hash(text) {
  return [...text].reduce((sum, letter) => (31 * sum + letter.codePointAt(0)) % 65521, 0)
}

add.onclick = () => {
  const corner = { x: cards.scrollLeft, y: cards.scrollTop }
  const [width, height] = [cards.clientWidth - 240, cards.clientHeight - 200]
  const position = moved(corner, 24 + Math.random() * width, 24 + Math.random() * height)
  const view = createView(randomId())
  view.last = { text: "", ...position }
  edit(view, { is_new: true, ...position })
  show(view)
}

addEventListener("beforeunload", event => {
  if (views.values().some(view => view.draft.isUnsaved)) event.preventDefault()
})

// The address keeps a guest's name when the page is reloaded.
history.replaceState(null, "", search)
title.textContent = board
watch(url, showPage, showStatus)
