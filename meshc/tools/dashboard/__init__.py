"""The dashboard of `meshc observe --web`.

observe_client  the queries to a node, which `meshc observe` and `meshc cluster` also use
replies         the typed records of the node's replies
metrics         the metrics of a snapshot, and the figures derived from them
monitor         node discovery, polling and history
routes          the recent HTTP requests by route
leases          the leases of the whole cluster
cluster_keys    the lookup and the ranking of keys in the whole cluster
server          the HTTP server and its access rules
static/         the page
"""
