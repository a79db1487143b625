// Names are inserted into the page as text, never as HTML, to prevent cross-site scripting.

const [rooms, title, clock, tap, scores, state] =
  ["rooms", "title", "clock", "tap", "scores", "state"].map(id => document.getElementById(id))
const query = new URLSearchParams(location.search)
const room = query.get("room") || "red"
const player = query.get("player") || `guest-${Math.floor(Math.random() * 1000)}`
const address = room => `?room=${encodeURIComponent(room)}&player=${encodeURIComponent(player)}`

// A socket closes when its node stops. The next one reaches another node, and the same room.
function connect(backoff) {
  const socket = new WebSocket(`${location.origin.replace("http", "ws")}/play${address(room)}`)
  tap.onclick = () => socket.send("tap")
  socket.onopen = listRooms
  socket.onmessage = ({ data }) => {
    backoff = 100
    show(JSON.parse(data))
  }
  socket.onclose = () => {
    tap.disabled = true
    state.textContent = "Reconnecting …"
    setTimeout(connect, backoff * (1 + Math.random()), Math.min(2 * backoff, 3000))
  }
}

function show({ node, board }) {
  const ranking = Object.entries(board.scores).sort((a, b) => b[1] - a[1])
  scores.replaceChildren(...ranking.map(([name, score]) => {
    const row = element("li", name, name === player)
    row.append(element("b", score))
    row.style.setProperty("--share", `${100 * score / (ranking[0][1] || 1)}%`)
    return row
  }))
  clock.textContent = `${Math.floor(board.seconds / 60)}:${`${board.seconds % 60}`.padStart(2, "0")}`
  state.textContent = `This room runs on ${node || "the only node"}.`
  tap.disabled = false
}

async function listRooms() {
  const names = new Set([room, ...await (await fetch("/rooms")).json()])
  rooms.replaceChildren(...[...names].sort().map(name =>
    Object.assign(element("a", name, name === room), { href: address(name) })))
}

function element(tag, textContent, isCurrent) {
  return Object.assign(document.createElement(tag), { textContent, ariaCurrent: isCurrent || null })
}

// The address keeps a guest's name when the page is reloaded.
history.replaceState(null, "", address(room))
title.textContent = document.forms[0].room.value = room
document.forms[0].player.value = player
connect(100)
