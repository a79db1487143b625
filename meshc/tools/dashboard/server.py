"""The dashboard's HTTP server.

Each access rule lists what is allowed. docs/SECURITY.md has the threat model.
"""

from __future__ import annotations

import json
import re
import secrets
import sys
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingTCPServer
from typing import Any
from urllib.parse import parse_qsl

from meshc.tools.dashboard.monitor import Monitor
from meshc.tools.dashboard.observe_client import (
    NoSuchProcess,
    query_process,
    query_processes,
    query_run,
    query_runs,
)
from meshrt.node.admin_client import AdminRequestError
from meshrt.observe.overview import ORDERS

_PROCESS_LIMIT = 200
_LOCAL_HOST = re.compile(r"(127\.0\.0\.1|localhost)(:[0-9]{1,5})?", re.IGNORECASE | re.ASCII)
_MEDIA_TYPES = {
    ".html": "text/html; charset=utf-8",
    ".js": "text/javascript; charset=utf-8",
    ".css": "text/css; charset=utf-8",
    ".svg": "image/svg+xml",
}
_SECURITY_HEADERS = {
    "Content-Security-Policy": "default-src 'self'; frame-ancestors 'none'",
    "X-Content-Type-Options": "nosniff",
    "Cache-Control": "no-store",
}


class Server(ThreadingTCPServer):
    """The server on 127.0.0.1. Port 0 selects a free port, and `report` prints an internal error.

    Attributes:
        token: The secret that a request for data must present.
        files: The media type and the content of each file of the page, by URL path.
    """

    daemon_threads = True
    request_queue_size = 64
    # On Windows, this option would let another program take over the port.
    allow_reuse_address = sys.platform != "win32"

    def __init__(self, monitor: Monitor, port: int, report: Callable[[str], object]) -> None:
        self._report = report
        self.monitor = monitor
        self.token = secrets.token_urlsafe(32)
        self.files = {
            f"/{path.name}": (_MEDIA_TYPES[path.suffix], path.read_bytes())
            for path in Path(__file__).with_name("static").glob("*")
            if path.suffix in _MEDIA_TYPES
        }
        super().__init__(("127.0.0.1", port), _Handler)

    def handle_error(self, request: object, client_address: object) -> None:
        """Report a failed request in one line, unless the browser just closed the connection."""
        if not isinstance(error := sys.exception(), OSError):
            self._report(f"internal error in a request: {error!r}")


class _Handler(BaseHTTPRequestHandler):
    server: Server
    timeout = 10
    # The reply to a malformed request line would otherwise have no status and no headers.
    default_request_version = "HTTP/1.0"

    def parse_request(self) -> bool:
        """Parse the request, and return True only if its method and its origin are allowed."""
        if not super().parse_request():
            return False
        hosts = self.headers.get_all("Host", [])
        if len(hosts) != 1 or not _LOCAL_HOST.fullmatch(hosts[0]):
            self.send_error(421, "the host must be 127.0.0.1 or localhost")
        elif self.headers.get_all("Origin") not in (None, [f"http://{hosts[0]}"]):
            self.send_error(403, "requests from other origins are not allowed")
        elif self.command != "GET":
            self.send_error(405, "only GET is allowed")
        else:
            return True
        return False

    def do_GET(self) -> None:
        """Send a file of the page, or data if the request has the token."""
        path, _, query = self.path.partition("?")
        authorization = self.headers.get("Authorization", "").encode(errors="replace")
        if file := self.server.files.get("/index.html" if path == "/" else path):
            self._send(200, *file)
        elif not secrets.compare_digest(authorization, f"Bearer {self.server.token}".encode()):
            self.send_error(401, "wrong or missing token; open the URL that meshc observe printed")
        else:
            try:
                self._send_json(*self._data(path, dict(parse_qsl(query))))
            except NoSuchProcess as error:
                self.send_error(404, str(error))
            except AdminRequestError as error:
                self.send_error(502, str(error))

    def _data(self, path: str, query: dict[str, str]) -> tuple[int, dict[str, Any]]:
        monitor = self.server.monitor
        if path == "/api/cluster":
            if not re.fullmatch(r"[0-9]+(\.[0-9]+)?", since := query.get("since", "0")):
                return 400, {"error": "`since` must be a Unix time in seconds"}
            return 200, monitor.view(float(since))
        if path == "/api/routes":
            return 200, {"routes": monitor.recent_routes(query.get("node"))}
        if path not in ("/api/processes", "/api/process", "/api/runs", "/api/run"):
            return 404, {"error": "no such route"}
        if (order := query.get("by", "mailbox")) not in ORDERS:
            return 400, {"error": f"by= must be one of {', '.join(ORDERS)}"}
        if path == "/api/process" and "process" not in query:
            return 400, {"error": "process= must be a pid or a name"}
        if not re.fullmatch(r"[0-9]{1,18}", query.get("first", "1")):
            return 400, {"error": "first= must be the number of an operation"}
        # The browser only selects a node. It cannot make the tool connect to a new address.
        address = monitor.address_of(query.get("node", ""))
        if address is None:
            return 404, {"error": "no such node"}
        if path == "/api/runs":
            return 200, monitor.run_query(query_runs, query, address)
        if path == "/api/run":
            return 200, monitor.run_query(query_run, query, address)
        if path == "/api/process":
            return 200, monitor.run_query(query_process, query["process"], address)
        return 200, monitor.run_query(query_processes, order, _PROCESS_LIMIT, address)

    def send_error(self, code: int, message: str | None = None, explain: str | None = None) -> None:
        """Send an error as JSON."""
        self._send_json(code, {"error": message or self.responses[code][0]})

    def _send_json(self, status: int, data: object) -> None:
        self._send(status, "application/json", json.dumps(data).encode())

    def _send(self, status: int, media_type: str, body: bytes) -> None:
        self.send_response_only(status)
        headers = {"Content-Type": media_type, "Content-Length": str(len(body))}
        headers |= {401: {"WWW-Authenticate": "Bearer"}, 405: {"Allow": "GET"}}.get(status, {})
        for name, value in (headers | _SECURITY_HEADERS).items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        """Write no access log."""
