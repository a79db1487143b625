// The browser's side of Mesh's `HTTP.watch`. This module has no dependencies.

// All durations are in milliseconds.
const FIRST_DELAY = 250;
const MAX_DELAY = 5_000;
const HEARTBEAT_INTERVAL = 30_000; // The server sends at least an empty patch this often.
const HEARTBEAT_TIMEOUT = 15_000;
const FIRST_ATTEMPT_TIMEOUT = 30_000;
const POST_TIMEOUT = 120_000;

/**
 * Follows a route that responds with `HTTP.watch`, and reconnects whenever the connection is lost.
 *
 * Do not modify a value: the next one shares its unchanged objects and arrays.
 *
 * @template [T=any]
 * @param {string | URL} url The route, which may be relative to the page.
 * @param {(value: T) => void} onValue Gets the current value, and then later values.
 * @param {(isConnected: boolean) => void} [onStatus] Gets `true` when a connection has delivered
 *   its first value, and `false` when the connection is lost or cannot be opened.
 * @returns {() => void} A function that stops watching. No callback runs afterwards.
 */
export function watch(url, onValue, onStatus = () => {}) {
  const address = resolve(url).href.replace(/^http/, "ws").replace(/#.*/, "");
  /** @type {WebSocket} */
  let socket;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  /** @type {any} */
  let value;
  /** @type {boolean | undefined} */
  let status;
  let failures = 0;
  let silences = 0;
  let isStopped = false;

  /** @type {(delay: number, action: () => void) => void} */
  function schedule(delay, action) {
    clearTimeout(timer);
    timer = setTimeout(action, delay);
  }

  /** @param {boolean} isConnected */
  function report(isConnected) {
    if (isStopped || status === isConnected) return;
    status = isConnected;
    onStatus(isConnected);
  }

  function connect() {
    socket = new WebSocket(address);
    socket.onmessage = ({ data }) => receive(JSON.parse(data));
    socket.onclose = reconnect;
    expectMessage();
  }

  /** @param {Operation[]} patch */
  function receive(patch) {
    failures = silences = 0;
    expectMessage();
    const previous = value;
    value = applyPatch(value, patch);
    try {
      if (value !== previous) onValue(value);
    } finally {
      report(true);
    }
  }

  function expectMessage() {
    // The timeout grows, so that a large value eventually arrives over a slow network.
    schedule((HEARTBEAT_INTERVAL + HEARTBEAT_TIMEOUT) * 2 ** Math.min(silences, 3), () => {
      silences++;
      reconnect();
    });
  }

  function disconnect() {
    clearTimeout(timer);
    socket.onmessage = socket.onclose = null;
    socket.close();
  }

  function reconnect() {
    disconnect();
    schedule(backoff(failures++), connect);
    report(false);
  }

  // A browser keeps the socket of a page in its back/forward cache open, and so its presence.
  function onHide() {
    disconnect();
    report(false);
  }

  /** @param {PageTransitionEvent} event */
  function onShow(event) {
    if (!event.persisted) return;
    disconnect();
    connect();
  }

  connect();
  globalThis.addEventListener?.("pagehide", onHide);
  globalThis.addEventListener?.("pageshow", onShow);
  return () => {
    isStopped = true;
    globalThis.removeEventListener?.("pagehide", onHide);
    globalThis.removeEventListener?.("pageshow", onShow);
    disconnect();
  };
}

/** @type {Promise<unknown>} */
let lastPost = Promise.resolve();

/**
 * Sends a POST request with a random `Idempotency-Key`, after the page's earlier posts.
 *
 * The request is repeated with the same key after a network error, a status of 502 to 504, or 30
 * seconds without a response. That time includes the upload, and doubles whenever it expires.
 *
 * @param {string | URL} url The route, which may be relative to the page.
 * @param {unknown} [body] A string, form, blob or buffer is sent as it is, anything else as JSON.
 * @param {{ headers?: HeadersInit, timeout?: number }} [options] Further headers, and the
 *   milliseconds from the first attempt to the deadline, by default two minutes.
 * @returns {Promise<Response>} The first response with any other status. The promise is rejected at
 *   the deadline, and the server may or may not have handled the request.
 */
export async function post(url, body, { headers: given, timeout = POST_TIMEOUT } = {}) {
  const headers = new Headers(given);
  if (!headers.has("Idempotency-Key")) headers.set("Idempotency-Key", randomKey());
  if (!isRaw(body) && !headers.has("Content-Type")) headers.set("Content-Type", "application/json");
  const content = isRaw(body) ? body : JSON.stringify(body);
  // This copies a form or a buffer, which the caller may change while the request waits.
  const request = new Request(resolve(url), { method: "POST", headers, body: content });
  const response = lastPost.then(() => fetchWithRetries(request, timeout));
  // Only the caller handles a failure. The next post just waits for it.
  lastPost = response.catch(() => {});
  return response;
}

/** @type {(request: Request, timeout: number) => Promise<Response>} */
async function fetchWithRetries(request, timeout) {
  const deadline = performance.now() + timeout;
  let attemptTimeout = FIRST_ATTEMPT_TIMEOUT;
  for (let failures = 0; ; failures++) {
    const attempt = new AbortController();
    const timeLeft = deadline - performance.now();
    const timer = setTimeout(() => attempt.abort(), Math.min(attemptTimeout, timeLeft));
    let cause;
    try {
      const response = await fetch(request.clone(), { signal: attempt.signal });
      if (response.status < 502 || response.status > 504) return response;
      cause = new Error(`status ${response.status}`);
      attempt.abort(); // The unread body would hold its connection.
    } catch (error) {
      cause = error;
      // The timeout grows, so that a large body eventually arrives over a slow network.
      if (attempt.signal.aborted) attemptTimeout *= 2;
    } finally {
      clearTimeout(timer);
    }
    const delay = backoff(failures);
    if (performance.now() + delay >= deadline) {
      throw new Error(`POST ${request.url} timed out, and its outcome is unknown`, { cause });
    }
    await new Promise((wake) => setTimeout(wake, delay));
  }
}

/**
 * @param {unknown} body
 * @returns {body is BodyInit | undefined}
 */
function isRaw(body) {
  if (body === undefined || typeof body === "string" || ArrayBuffer.isView(body)) return true;
  return [FormData, URLSearchParams, Blob, ArrayBuffer].some((type) => body instanceof type);
}

// `crypto.randomUUID` is missing on a page that is served over plain HTTP.
function randomKey() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** @param {string | URL} url */
function resolve(url) {
  return new URL(url, globalThis.document?.baseURI ?? globalThis.location?.href);
}

/**
 * Returns the delay before a retry. The jitter spreads out the clients of a server that restarts.
 * @param {number} failures
 */
function backoff(failures) {
  return Math.min(MAX_DELAY, FIRST_DELAY * 2 ** failures) * (0.5 + Math.random() / 2);
}

/** @typedef {{ op: "add" | "remove" | "replace", path: string, value?: unknown }} Operation */

/**
 * Returns `value` with a JSON Patch (RFC 6902) applied. Each changed container is copied once.
 * @type {(value: unknown, patch: Operation[]) => unknown}
 */
function applyPatch(value, patch) {
  const root = { "": value };
  const copies = new Set();
  const extended = new Set();
  for (const { op, path, value: part } of patch) {
    const steps = path.split("/").map((step) => step.replace(/~1/g, "/").replace(/~0/g, "~"));
    const key = /** @type {string} */ (steps.pop());
    /** @type {any} */
    let parent = root;
    for (const step of steps) {
      const child = parent[step];
      if (!copies.has(child)) {
        define(parent, step, Array.isArray(child) ? [...child] : { ...child });
        copies.add(parent[step]);
      }
      parent = parent[step];
    }
    if (Array.isArray(parent) && op !== "replace") {
      if (op === "add") parent.splice(Number(key), 0, part);
      else parent.splice(Number(key), 1);
    } else if (op === "remove") {
      delete parent[key];
    } else if (Object.hasOwn(parent, key)) {
      define(parent, key, reuse(parent[key], part));
    } else {
      define(parent, key, part);
      extended.add(parent);
    }
  }
  extended.forEach(sortMembers);
  return root[""];
}

/**
 * Returns `next`, with the objects and arrays of `previous` wherever they are equal.
 * @type {(previous: any, next: any) => unknown}
 */
function reuse(previous, next) {
  const areObjects = [previous, next].every((part) => typeof part === "object" && part !== null);
  if (!areObjects || Array.isArray(previous) !== Array.isArray(next)) return next;
  const keys = Object.keys(next);
  const previousKeys = Object.keys(previous);
  let isEqual = keys.length === previousKeys.length;
  keys.forEach((key, index) => {
    if (Object.hasOwn(previous, key)) define(next, key, reuse(previous[key], next[key]));
    isEqual &&= key === previousKeys[index] && Object.is(previous[key], next[key]);
  });
  return isEqual ? previous : next;
}

/**
 * Sorts the members like `Json.encode`, so that their order is the same on every page.
 * @param {Record<string, unknown>} object
 */
function sortMembers(object) {
  for (const key of Object.keys(object).sort(byCodePoints)) {
    const member = object[key];
    delete object[key];
    define(object, key, member);
  }
}

/** @type {(a: string, b: string) => number} */
function byCodePoints(a, b) {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  return (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1);
}

/**
 * Sets a member. An assignment to `__proto__` would change the prototype instead.
 * @type {(object: object, key: string, value: unknown) => void}
 */
function define(object, key, value) {
  const attributes = { value, enumerable: true, writable: true, configurable: true };
  Object.defineProperty(object, key, attributes);
}
