"""The dashboard of `meshc observe --web`.

monitor  node discovery, polling and history
server   the HTTP server and its access rules
static/  the page
"""
