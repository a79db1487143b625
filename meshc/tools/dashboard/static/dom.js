// DOM helpers. Data from a node is untrusted, so it enters the page only as text.

/** Create an element from "tag.class.class". Null and false attributes and children are omitted. */
export const html = (...parts) => create("http://www.w3.org/1999/xhtml", ...parts)
export const svg = (...parts) => create("http://www.w3.org/2000/svg", ...parts)

const present = value => value != null && value !== false

function create(namespace, selector, ...children) {
  const [tag, ...classes] = selector.split(".").filter(Boolean)
  const element = document.createElementNS(namespace, tag)
  if (classes.length) element.classList.add(...classes)
  const attributes = children[0]?.constructor === Object ? children.shift() : {}
  for (const [name, value] of Object.entries(attributes)) {
    if (present(value)) element.setAttribute(name, value)
  }
  element.append(...children.flat(Infinity).filter(present))
  return element
}

/** Update the children of `parent` in place, which keeps the focus, selection and scroll position. */
export function update(parent, ...children) {
  const focused = document.activeElement
  patchChildren(parent, html("div", children))
  if (focused !== document.activeElement) focused?.focus({preventScroll: true})
}

const identity = node => `${node.nodeName} ${node.dataset?.key ?? ""}`

function patchChildren(parent, model) {
  const unused = Map.groupBy(parent.childNodes, identity)
  const children = [...model.childNodes].map(child => {
    const old = unused.get(identity(child))?.shift()
    return old ? patch(old, child) : child
  })
  for (const child of [...unused.values()].flat()) child.remove()
  children.forEach((child, at) => {
    if (parent.childNodes[at] !== child) parent.insertBefore(child, parent.childNodes[at] ?? null)
  })
}

function patch(node, model) {
  if (node.nodeType === Node.TEXT_NODE) {
    if (node.textContent !== model.textContent) node.textContent = model.textContent
    return node
  }
  for (const name of new Set([...node.getAttributeNames(), ...model.getAttributeNames()])) {
    // The user opens and closes <details>.
    if (name === "open") continue
    const value = model.getAttribute(name)
    if (value === null) node.removeAttribute(name)
    else if (value !== node.getAttribute(name)) node.setAttribute(name, value)
  }
  // uPlot owns the content of a plot.
  if (!node.classList.contains("plot")) patchChildren(node, model)
  return node
}

export const card = (title, note, ...content) => html("section.card",
  html("div.heading", html("h2", title), html("span.muted", note)), content)

export const empty = (title, ...text) => html("div.empty", html("h2", title), html("p", text))

export const dot = node => html(`span.dot.${node.color}`)

/** Create a table. A column is [heading, function from an item to a cell, CSS classes, sort order]. */
export const table = (columns, items, key) => html("div.scroll", html("table",
  html("thead", html("tr", columns.map(([heading, , classes = "", sort]) =>
    html(`th.${classes}`, {scope: "col", "aria-sort": sort}, heading)))),
  html("tbody", items.map(item => html("tr", {"data-key": key(item)},
    columns.map(([, cell, classes = ""]) => html(`td.${classes}`, cell(item))))))))
