// Number formats. A missing value is shown as a dash.

const format = write => value => Number.isFinite(value) ? write(value) : "–"
const digits = value => value.toLocaleString("en",
  Math.abs(value) >= 100 ? {maximumFractionDigits: 0} : {maximumSignificantDigits: value < 10 ? 2 : 3})

export const number = format(digits)
export const compact = format(value => value < 1e4 ? digits(value)
  : value.toLocaleString("en", {notation: "compact", maximumSignificantDigits: 3}))
export const rate = format(value => `${compact(value)}/s`)
export const percent = format(value => `${Math.round(value * 100)}%`)
export const seconds = format(value => value >= 1 ? `${digits(value)} s` : `${digits(value * 1000)} ms`)
export const clock = time => new Date(time * 1000).toLocaleTimeString("en-GB")
export const plural = (count, one, many = `${one}s`) => `${number(count)} ${count === 1 ? one : many}`

export const bytes = format(value => {
  const power = Math.min(4, Math.floor(Math.log10(Math.max(value, 1)) / 3))
  return `${digits(value / 1000 ** power)} ${["B", "kB", "MB", "GB", "TB"][power]}`
})

export const duration = format(value => {
  const [size, unit] = [[86400, "d"], [3600, "h"], [60, "min"]].find(([size]) => value >= 2 * size) ?? [1, "s"]
  return `${Math.floor(Math.max(value, 0) / size)} ${unit}`
})
