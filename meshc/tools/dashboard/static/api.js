// Requests to `meshc observe`.

import {route} from "./state.js"

/** Return the JSON reply to a GET, or to a POST of `body`. An error has the HTTP `status`, if any. */
export async function request(path, timeoutMs, body) {
  const response = await fetch(`api/${path}`, {
    method: body ? "POST" : "GET",
    headers: {Authorization: `Bearer ${encodeURIComponent(route().token ?? "")}`, ...body && {"Content-Type": "application/json"}},
    body: JSON.stringify(body),
    // The page's policy, `no-referrer`, would replace the origin of a POST with `null`.
    referrerPolicy: "same-origin",
    signal: AbortSignal.timeout(timeoutMs),
  })
  if (response.ok) return response.json()
  const {error} = await response.json().catch(() => ({error: response.statusText}))
  throw Object.assign(new Error(error), {status: response.status})
}
