// The changes of one card that the watch does not show yet.

import { post } from "/watch.js"

const TIMEOUT_MS = 20_000

export class Draft {
  /** The reason why the last request has failed, or "". */
  problem = ""
  /** The fields that the board has accepted. They stay until the watch has caught up. */
  accepted = null
  // The request whose outcome is unknown, and the fields that wait for the next request.
  #request = null
  #waiting = null
  #isSending = false

  constructor(url, id, onChange) {
    Object.assign(this, { url, id, onChange })
  }

  get fields() {
    return { ...this.accepted, ...this.#request?.fields, ...this.#waiting }
  }

  get isUnsaved() {
    return Boolean(this.#request || this.#waiting)
  }

  /** Save further fields, after the earlier ones. */
  save(fields) {
    this.#waiting = { ...this.#waiting, ...fields }
    this.retry()
    this.onChange()
  }

  async retry() {
    if (this.#isSending) return
    this.#isSending = true
    this.problem = ""
    this.onChange()
    while (this.isUnsaved && !this.problem) this.problem = await this.#send()
    this.#isSending = false
    this.onChange()
  }

  /** Retry after a lost connection, but leave a refusal to the user. */
  reconnect() {
    if (this.#request) this.retry()
  }

  discard() {
    this.#request = this.#waiting = null
    this.problem = ""
    this.onChange()
  }

  // A repeated request keeps its key and its body, so the board applies it at most once.
  async #send() {
    if (!this.#request) {
      this.#request = { key: randomId(), fields: this.#waiting }
      this.#waiting = null
    }
    const { key, fields } = this.#request
    const options = { headers: { "Idempotency-Key": key }, timeout: TIMEOUT_MS }
    const response = await post(this.url, { id: this.id, ...fields }, options).catch(() => null)
    if (!response?.ok && response?.status !== 400) return "The board has not answered."
    this.#request = null
    if (response.ok) {
      this.accepted = { ...this.accepted, ...fields }
      return ""
    }
    // The board remembers its refusal under the key, so the next request needs a new one.
    const hasCorrection = this.#waiting !== null
    this.#waiting = { ...fields, ...this.#waiting }
    return hasCorrection ? "" : await response.text().catch(() => "") || "The board has refused it."
  }
}

export const randomId = () => crypto.getRandomValues(new Uint8Array(10)).toHex()
