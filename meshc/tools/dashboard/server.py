"""The dashboard's HTTP server.

Each access rule lists what is allowed. docs/SECURITY.md has the threat model.
"""

import json
import re
import secrets
import sys
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingTCPServer
from urllib.parse import parse_qsl

from meshc.tools.dashboard.cluster_keys import look_up, rank_keys
from meshc.tools.dashboard.monitor import Monitor
from meshc.tools.dashboard.observe_client import (
    NoSuchProcess,
    query_processes,
    query_run,
    query_runs,
    request_change,
)
from meshrt.cluster.admin.admin_client import AdminRequestError
from meshrt.cluster.admin.host_check import is_local_host
from meshrt.process.observe.keys import KEY_ORDERS
from meshrt.process.observe.overview import ORDERS

_PROCESS_LIMIT = 200
"""The processes of a node that the dashboard lists.

Limit (operating, processes): It shows the first ones in the selected order.
"""

_KEY_LIMIT = 10
"""The busiest or largest keys that the dashboard lists.

Limit (operating, keys): To see more, use `meshc observe --keys` with `--limit`.
"""

_MAX_BODY_BYTES = 16_384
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
        allows_control: Whether the page may resume, cancel and pause.
        shows_values: Whether the page may see the values in runs, and the states of keys.
        token: The secret that a request for data or for a change must present.
        files: The media type and the content of each file of the page, by URL path.
    """

    daemon_threads = True
    request_queue_size = 64
    # On Windows, this option would let another program take over the port.
    allow_reuse_address = sys.platform != "win32"

    def __init__(
        self,
        monitor: Monitor,
        port: int,
        report: Callable[[str], object],
        *,
        allows_control: bool = False,
        shows_values: bool = False,
    ) -> None:
        self.allows_control = allows_control
        self.shows_values = shows_values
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
        if len(hosts) != 1 or not is_local_host(hosts[0]):
            self.send_error(421, "the host must be localhost, 127.0.0.1 or [::1]")
        elif self.headers.get_all("Origin") not in (None, [f"http://{hosts[0]}"]):
            self.send_error(403, "requests from other origins are not allowed")
        elif self.command not in self._methods:
            self.send_error(405, "the method must be GET, or POST with meshc observe --control")
        else:
            return True
        return False

    @property
    def _methods(self) -> tuple[str, ...]:
        return ("GET", "POST") if self.server.allows_control else ("GET",)

    def do_GET(self) -> None:
        """Send a file of the page, or data if the request has the token."""
        path, _, query = self.path.partition("?")
        if file := self.server.files.get("/index.html" if path == "/" else path):
            self._send(200, *file)
        else:
            self._reply_if_authorized(lambda: self._data(path, dict(parse_qsl(query))))

    def do_POST(self) -> None:
        """Apply a change if the request comes from the page itself, and has the token."""
        headers = self.headers
        # A browser sends the origin of every POST, and `parse_request` has compared it.
        site = headers.get_all("Sec-Fetch-Site")
        if "Origin" not in headers or site not in (None, ["same-origin"]):
            self.send_error(403, "a change must come from the dashboard's own page")
        elif headers.get_content_type() != "application/json":
            # A form cannot send this type, and a script of another origin needs a preflight.
            self.send_error(415, "the body must be JSON")
        else:
            self._reply_if_authorized(self._change)

    def _reply_if_authorized(self, reply: Callable[[], tuple[int, object]]) -> None:
        authorization = self.headers.get("Authorization", "").encode(errors="replace")
        if not secrets.compare_digest(authorization, f"Bearer {self.server.token}".encode()):
            self.send_error(401, "wrong or missing token; open the URL that meshc observe printed")
            return
        try:
            self._send_json(*reply())
        except NoSuchProcess as error:
            self.send_error(404, str(error))
        except AdminRequestError as error:
            self.send_error(502, str(error))

    def _change(self) -> tuple[int, object]:
        length = self.headers.get("Content-Length", "")
        if not re.fullmatch(r"[0-9]{1,9}", length) or int(length) > _MAX_BODY_BYTES:
            return 413, {"error": f"Content-Length must be at most {_MAX_BODY_BYTES}"}
        body = self.rfile.read(int(length))
        if self.path != "/api/control":
            return 404, {"error": "no such route"}
        try:
            fields = json.loads(body)
        except ValueError, RecursionError:
            fields = None
        if not isinstance(fields, dict) or not all(isinstance(v, str) for v in fields.values()):
            return 400, {"error": "the body must be a JSON object with strings"}
        if (address := self.server.monitor.address_of(fields.pop("node", ""))) is None:
            return 404, {"error": "no such node"}
        return 200, self.server.monitor.run_query(request_change, fields, address)

    def _data(self, path: str, query: dict[str, str]) -> tuple[int, object]:
        monitor = self.server.monitor
        if path == "/api/cluster":
            if not re.fullmatch(r"[0-9]+(\.[0-9]+)?", since := query.get("since", "0")):
                return 400, {"error": "`since` must be a Unix time in seconds"}
            view = monitor.view(float(since))
            return 200, vars(view) | {"allows_control": self.server.allows_control}
        if path == "/api/routes":
            return 200, {"routes": monitor.recent_routes(query.get("node"))}
        if path == "/api/keys":
            if (order := query.get("by", "time")) not in KEY_ORDERS:
                return 400, {"error": f"by= must be one of {', '.join(KEY_ORDERS)}"}
            return 200, monitor.run_query(rank_keys, order, _KEY_LIMIT, monitor.live_addresses())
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
        # The command's user decides this, and not the browser.
        query["values"] = "show" if self.server.shows_values else "hide"
        if path == "/api/runs":
            return 200, monitor.run_query(query_runs, query, address)
        if path == "/api/run":
            return 200, monitor.run_query(query_run, query, address)
        if path == "/api/process":
            shows_state = self.server.shows_values
            return 200, monitor.run_query(look_up, query["process"], shows_state, address)
        return 200, monitor.run_query(query_processes, order, _PROCESS_LIMIT, address)

    def send_error(self, code: int, message: str | None = None, explain: str | None = None) -> None:
        """Send an error as JSON."""
        self._send_json(code, {"error": message or self.responses[code][0]})

    def _send_json(self, status: int, data: object) -> None:
        # Unlike `asdict`, `vars` does not copy the samples of the whole history.
        self._send(status, "application/json", json.dumps(data, default=vars).encode())

    def _send(self, status: int, media_type: str, body: bytes) -> None:
        self.send_response_only(status)
        headers = {"Content-Type": media_type, "Content-Length": str(len(body))}
        allowed = ", ".join(self._methods)
        headers |= {401: {"WWW-Authenticate": "Bearer"}, 405: {"Allow": allowed}}.get(status, {})
        for name, value in (headers | _SECURITY_HEADERS).items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        """Write no access log."""
