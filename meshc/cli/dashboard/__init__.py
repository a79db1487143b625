"""The dashboard of `meshc observe --web`.

monitor  node discovery, polling and history
routes   the recent HTTP requests by route
leases   the leases of the whole cluster
server   the HTTP server and its access rules
static/  the page
"""
