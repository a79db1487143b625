"""An unreliable payment provider for the shop's soak test, with its own record of the charges."""

import json
import random
import threading
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from tests.soak.ledger import Charge

# The relative frequency of each treatment of a request.
_TREATMENTS = {"answered": 82, "unavailable": 8, "response lost": 8, "late": 2}
_DECLINED = 0.15

# The share of the charges whose responses are all lost, so that the shop must refund them.
_SILENT = 0.02

# In seconds. A late request takes effect after the shop's timeout, and thus overlaps its retry.
_LATENESS = 5


class Provider:
    """The provider's state. Only an idempotency key makes it recognize a repeated charge.

    Attributes:
        charges: The charges that have taken effect.
        refunded: The ids of the refunded payments. A later charge for such a payment is declined.
        counts: The number of requests with each treatment, and of declined charges.
    """

    def __init__(self, seed: int) -> None:
        self.charges: list[Charge] = []
        self.refunded: set[str] = set()
        self.counts: Counter[str] = Counter()
        self._statuses: dict[str, int | None] = {}
        self._random = random.Random(seed)
        self._lock = threading.Lock()

    def respond(self, path: str, key: str | None, body: dict[str, Any]) -> int | None:
        """Handle a request. Return its status, or None if the response is lost."""
        with self._lock:
            (treatment,) = self._random.choices(list(_TREATMENTS), list(_TREATMENTS.values()))
            self.counts[treatment] += 1
        if treatment == "unavailable":
            return 503
        time.sleep(_LATENESS if treatment == "late" else 0.05)
        with self._lock:
            if path == "/refunds":
                self.refunded.add(body["payment"])
                status: int | None = 200
            elif key in self._statuses:
                status = self._statuses[key]
            else:
                status = self._charge(Charge(**body))
                if key is not None:
                    self._statuses[key] = status
        return None if treatment == "response lost" else status

    def _charge(self, charge: Charge) -> int | None:
        if charge.payment in self.refunded or self._random.random() < _DECLINED:
            self.counts["declined"] += 1
            return 402
        self.charges.append(charge)
        return None if self._random.random() < _SILENT else 200


class _Server(ThreadingHTTPServer):
    request_queue_size = 256


@contextmanager
def serving(provider: Provider) -> Iterator[str]:
    """Serve `provider` on the loopback interface, and yield its URL."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            # A node can be killed in the middle of its request.
            with suppress(OSError, json.JSONDecodeError):
                body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))))
                if status := provider.respond(self.path, self.headers["Idempotency-Key"], body):
                    self.send_response(status)
                    self.send_header("Content-Length", "0")
                    self.end_headers()

        def log_message(self, *_arguments: object) -> None:
            pass

    with _Server(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
