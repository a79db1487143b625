"""The servers that some programs need. Their CPU time is not counted."""

import json
import os
import tempfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from tests.support.postgres import databases


class _Items(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    # Send the head and the body in one packet, or each response waits for a delayed ACK.
    wbufsize = -1

    def do_GET(self) -> None:
        body = json.dumps({"path": self.path, "tags": ["a", "b"]}).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        """Log nothing."""


@contextmanager
def variables_for(name: str) -> Iterator[dict[str, str]]:
    """Start the server that a program needs, and yield the environment variables that locate it.

    Raises `databases.Unavailable` if the program needs PostgreSQL and there is none.
    """
    if name.startswith("http_"):
        with ThreadingHTTPServer(("127.0.0.1", 0), _Items) as http:
            threading.Thread(target=http.serve_forever, args=(0.05,), daemon=True).start()
            try:
                yield {"SERVER_URL": f"http://127.0.0.1:{http.server_port}", "no_proxy": "*"}
            finally:
                http.shutdown()
    elif name.startswith("postgres_"):
        # The programs create no tables, so they need no database of their own.
        with tempfile.TemporaryDirectory() as folder:
            yield {"DATABASE_URL": databases.server(Path(folder), os.getpid())}
    else:
        yield {}
