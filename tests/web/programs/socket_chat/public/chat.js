// User input is inserted into the page as text, never as HTML, to prevent cross-site scripting.

const [people, lines, state, say, welcome] =
  ["people", "lines", "state", "say", "welcome"].map(id => document.getElementById(id))
const room = new URLSearchParams(location.search).get("room")?.trim().slice(0, 40) || "lobby"
let socket

function connect() {
  socket = new WebSocket(`${location.origin.replace("http", "ws")}/live`)
  socket.onopen = () => {
    lines.replaceChildren()
    send("Enter", room, localStorage.name)
    state.textContent = location.host
  }
  socket.onmessage = ({ data }) => {
    const update = JSON.parse(data)
    if (update.people) people.replaceChildren(...[...new Set(update.people)].sort().map(person))
    update.lines?.forEach(show)
  }
  socket.onclose = () => {
    state.textContent = "connecting …"
    setTimeout(connect, 1000)
  }
}

function send(tag, ...fields) {
  socket.send(JSON.stringify({ tag, fields }))
}

function element(tag, text, attributes = {}) {
  return Object.assign(document.createElement(tag), { textContent: text, ...attributes })
}

function person(name) {
  const item = element("li", name)
  item.style.setProperty("--hue", hue(name))
  return item
}

// Derive a stable colour from a name.
function hue(name) {
  return [...name].reduce((sum, letter) => (sum * 31 + letter.codePointAt()) % 360, 7)
}

// The history and live messages can overlap, so lines may arrive twice or out of order.
function show({ id, name, text, at }) {
  if (document.getElementById(`line-${id}`)) return
  const item = element("li", "", { id: `line-${id}`, value: id })
  const time = new Date(at).toLocaleTimeString([], { hour: "2-digit", minute: "2-digit" })
  item.append(element("b", name), element("time", time, { dateTime: at }), element("p", text))
  item.style.setProperty("--hue", hue(name))
  lines.insertBefore(item, [...lines.children].find(other => other.value > item.value) ?? null)
  lines.scrollTop = lines.scrollHeight
}

say.onsubmit = event => {
  event.preventDefault()
  if (socket.readyState !== WebSocket.OPEN || !say.text.value.trim()) return
  send("Say", say.text.value)
  say.reset()
}

welcome.onclose = () => {
  localStorage.name = welcome.querySelector("input").value.trim()
  begin()
}

function begin() {
  localStorage.name ? connect() : welcome.showModal()
}

document.getElementById("room").textContent = room
document.querySelector(`nav a[href="?room=${CSS.escape(room)}"]`)?.setAttribute("aria-current", "page")
begin()
