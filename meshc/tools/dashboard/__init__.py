"""The dashboard of `meshc observe --web`.

observe_client  the queries to a node, which `meshc observe` and `meshc cluster` also use
monitor         node discovery, polling and history
routes          the recent HTTP requests by route
leases          the leases of the whole cluster
server          the HTTP server and its access rules
static/         the page
"""
