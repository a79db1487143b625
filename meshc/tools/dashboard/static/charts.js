// Time series charts, with one line for each node, and for some figures one for the cluster.

import {dot, html, update} from "./dom.js"
import {history, overall, overallHistory, sum} from "./figures.js"
import {clock} from "./format.js"

const plots = new Map()
const requested = new Map()
const CLUSTER = {label: "Cluster", color: "text"}

const hasClusterLine = (figure, nodes) => figure.hasClusterLine && nodes.length > 1

/** Create a chart's card. `drawCharts` draws the lines once the card is in the page. */
export function chart(figure, nodes, now, span) {
  requested.set(figure.title, {figure, nodes, now, span})
  const current = figure.format(overall(figure, nodes))
  const label = `${figure.title} over time, now ${current}`
  return html("section.card.chart", {"data-key": figure.title},
    html("div.heading", html("h2", {title: figure.help}, figure.title),
      html("span", nodes.length > 1 && html("span.muted",
        hasClusterLine(figure, nodes) ? [html("span.dashes"), "cluster "] : figure.combine === sum ? "total " : "max "),
        html("b", current))),
    html("div.plot", {"data-key": figure.title, role: "img", "aria-label": label}))
}

export function drawCharts() {
  const dark = matchMedia("(prefers-color-scheme: dark)").matches
  for (const [element, {plot}] of plots) {
    if (element.isConnected) continue
    plot.destroy()
    plots.delete(element)
  }
  for (const element of document.querySelectorAll(".plot")) {
    const {figure, nodes, now, span} = requested.get(element.dataset.key)
    const lines = hasClusterLine(figure, nodes) ? [...nodes, CLUSTER] : nodes
    // A canvas does not follow the style sheet, so new colors need a new plot.
    const look = JSON.stringify([dark, lines.map(node => [node.label, node.color])])
    if (plots.get(element)?.look !== look) {
      plots.get(element)?.plot.destroy()
      plots.set(element, {look, plot: createPlot(element, figure, lines)})
    }
    const {plot} = plots.get(element)
    const times = Array.from({length: span + 1}, (_, at) => now - span + at)
    plot.setSize({width: element.clientWidth, height: element.clientHeight})
    plot.setData([times, ...lines.map(line =>
      line === CLUSTER ? overallHistory(figure, nodes, times) : history(figure, line, times))])
  }
  requested.clear()
}

function createPlot(element, figure, nodes) {
  const style = getComputedStyle(element)
  const color = name => style.getPropertyValue(`--${name}`)
  const axis = {stroke: color("muted"), font: `11px ${style.fontFamily}`, ticks: {show: false}}
  const tooltip = html("div.tooltip")
  const showValues = ({cursor, data, over}) => {
    tooltip.hidden = cursor.idx == null
    if (tooltip.hidden) return
    tooltip.classList.toggle("left", cursor.left > over.clientWidth / 2)
    update(tooltip, html("div.muted", clock(data[0][cursor.idx])), nodes.map((node, at) =>
      html("div", dot(node), node.label, html("b", figure.format(data[at + 1][cursor.idx])))))
  }
  const plot = new uPlot({
    width: element.clientWidth,
    height: element.clientHeight,
    padding: [8, 4, 0, 0],
    legend: {show: false},
    cursor: {y: false, drag: {x: false}},
    scales: {y: {range: (_, low, high) => [Math.min(0, low), high > 0 ? high * 1.15 : 1]}},
    axes: [
      {...axis, size: 26, gap: 8, space: 64, grid: {show: false},
        // A label at the right edge would be cut off.
        values: (plot, ticks) => ticks.map(time =>
          plot.valToPos(time, "x") < plot.over.clientWidth - 22 ? clock(time) : "")},
      {...axis, size: 60, space: 24, grid: {stroke: color("line"), width: 1},
        values: (_, ticks) => ticks.map(figure.format)},
    ],
    series: [{}, ...nodes.map(node => (
      {stroke: color(node.color), width: 1.75, dash: node === CLUSTER ? [5, 4] : [], points: {show: false}}))],
    hooks: {setCursor: [showValues]},
  }, [[], ...nodes.map(() => [])], element)
  tooltip.hidden = true
  plot.over.append(tooltip)
  return plot
}
