// The state of the page. The URL fragment holds the token and all navigation.

export const state = {
  connection: "loading", // or "live", "disconnected", "unauthorized"
  time: 0,
  allowsControl: false,
  nodes: [],
  leases: {entries: []},
  filter: "",
  // The replies to the queries of the current view: {path, data, error, sent, pending, repliedAt, took}.
  listing: {},
  details: {},
  runs: {},
  routes: {},
  ranking: {},
}

export const route = () => Object.fromEntries(new URLSearchParams(location.hash.slice(1)))

/** Return the URL of the current view with some parameters changed. Null removes a parameter. */
export const link = changes => "#" + new URLSearchParams(
  Object.entries({...route(), ...changes}).filter(([, value]) => value != null))

/** Return the URL of another view. */
export const viewLink = (view, parameters) => link({view, process: null, by: null,
  workflow: null, status: null, prefix: null, tag: null, value: null, after: null, of: null, run: null, first: null, ...parameters})

/** Return the URL of a run. It keeps the filters of the list. */
export const runLink = ({workflow, id}) => link({of: workflow, run: id, first: null})

export const selectedNode = () => state.nodes.find(node => node.name === route().node)
  ?? state.nodes.find(node => node.state === "up") ?? state.nodes[0]
