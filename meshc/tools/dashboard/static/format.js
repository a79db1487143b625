// Formats of numbers and names. A missing number is shown as a dash.

const format = write => value => Number.isFinite(value) ? write(value) : "–"
const digits = value => value.toLocaleString("en",
  Math.abs(value) >= 100 ? {maximumFractionDigits: 0} : {maximumSignificantDigits: value < 10 ? 2 : 3})

export const number = format(digits)
export const compact = format(value => value < 1e4 ? digits(value)
  : value.toLocaleString("en", {notation: "compact", maximumSignificantDigits: 3}))
export const rate = format(value => `${compact(value)}/s`)
export const percent = format(value => `${Math.round(value * 100)}%`)
// Unlike `percent`, this keeps a small share distinct from zero.
export const share = format(value => `${digits(value * 100)}%`)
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

/** Format milliseconds with up to two units, such as "5 ms", "1.2 s" or "1 d 3 h". */
export const span = format(ms => {
  const units = [[86_400_000, "d"], [3_600_000, "h"], [60_000, "min"], [1000, "s"]]
  const at = units.findIndex(([size]) => ms >= size)
  if (at < 0) return `${Math.max(0, Math.round(ms))} ms`
  if (at === 3) return `${(ms / 1000).toLocaleString("en", {maximumSignificantDigits: 3})} s`
  const rest = Math.floor(ms % units[at][0] / units[at + 1][0])
  return `${Math.floor(ms / units[at][0])} ${units[at][1]}${rest ? ` ${rest} ${units[at + 1][1]}` : ""}`
})

export const instant = ms => new Date(ms).toLocaleString("en-GB", {dateStyle: "medium", timeStyle: "medium"})

export const shortName = name => name.replace(/^Main\./, "")

// A name can come from a client, so it must not fill the page or reverse the text around it.
export const printable = (text, limit) => (text.length > limit ? `${text.slice(0, limit)}…` : text)
  .replace(/[\p{Cc}\p{Bidi_Control}]/gu, char => `\\u{${char.codePointAt(0).toString(16)}}`)
