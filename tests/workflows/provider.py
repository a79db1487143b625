"""An unreliable HTTP provider. Its log is the evidence of what the workflows have done.

A request is `POST /ACTION/SUBJECT`, with the headers `Idempotency-Key` and `Client`.
"""

import random
import threading
import time
from collections import Counter
from contextlib import suppress
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from math import inf
from pathlib import Path

# The outcomes of a request. After the last two, the client must try again.
ACCEPTED = "accepted"
REJECTED = "rejected"
UNAVAILABLE = "unavailable"
UNANSWERED = "unanswered"

_STATUSES = {ACCEPTED: 200, REJECTED: 422, UNAVAILABLE: 503}


@dataclass(slots=True)
class Request:
    """An entry of the log, with monotonic times in seconds."""

    action: str
    subject: str
    key: str
    client: str
    outcome: str
    has_effect: bool
    arrived: float
    finished: float = inf

    @property
    def has_failed(self) -> bool:
        return self.outcome in (UNAVAILABLE, UNANSWERED)


class _Server(ThreadingHTTPServer):
    request_queue_size = 1024


class Provider:
    """A provider on the loopback interface.

    Half of the failures are a status 503. The others take effect, and close the connection.

    Attributes:
        failure_rate: The probability that a request fails.
        max_failures: The number of failures of one key after which it succeeds.
        latency: The longest time in seconds that an answer takes. The shortest is a fifth of it.
        slow_actions: The seconds that the answers to some actions take in addition.
        undeliverable: The subjects whose `ship` is rejected.
    """

    def __init__(self) -> None:
        self.failure_rate = self.latency = 0.0
        self.max_failures = 0
        self.slow_actions: dict[str, float] = {}
        self.undeliverable: set[str] = set()
        self._log: list[Request] = []
        self._failures: Counter[str] = Counter()
        self._random = random.Random(0)
        self._lock = threading.Lock()
        self._is_open = threading.Event()
        self._is_open.set()
        serve = self._serve

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                serve(self)

            def log_message(self, *_arguments: object) -> None:
                pass

        self._server = _Server(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self._server.server_port}"
        threading.Thread(target=self._server.serve_forever, args=(0.05,), daemon=True).start()

    def requests(self, prefix: str = "") -> list[Request]:
        """Return the requests whose subjects start with `prefix`, in the order of their arrival."""
        with self._lock:
            return [request for request in self._log if request.subject.startswith(prefix)]

    def open_requests(self, prefix: str = "") -> list[Request]:
        """Return those `requests` that have no answer yet."""
        return [request for request in self.requests(prefix) if request.finished == inf]

    def hold(self) -> None:
        """Answer no new request until `release`."""
        self._is_open.clear()

    def release(self) -> None:
        """Answer the held requests, each after its latency."""
        self._is_open.set()

    def write_log(self, path: Path) -> None:
        """Write the log to a file."""
        path.write_text("".join(f"{request}\n" for request in self.requests()))

    def close(self) -> None:
        """Stop the server."""
        self.release()
        self._server.shutdown()
        self._server.server_close()

    def _serve(self, handler: BaseHTTPRequestHandler) -> None:
        _, action, subject = handler.path.split("/")
        key, client = handler.headers["Idempotency-Key"], handler.headers["Client"]
        with self._lock:
            is_rejected = action == "ship" and subject in self.undeliverable
            outcome = REJECTED if is_rejected else ACCEPTED
            may_fail = self._failures[key] < self.max_failures
            if may_fail and self._random.random() < self.failure_rate:
                self._failures[key] += 1
                outcome = self._random.choice((UNAVAILABLE, UNANSWERED))
            has_effect = not is_rejected and outcome != UNAVAILABLE
            request = Request(action, subject, key, client, outcome, has_effect, time.monotonic())
            self._log.append(request)
            latency = self._random.uniform(self.latency / 5, self.latency)
        self._is_open.wait()
        time.sleep(latency + self.slow_actions.get(action, 0))
        request.finished = time.monotonic()
        if outcome != UNANSWERED:
            body = f"{action}-{subject}".encode()
            with suppress(OSError):
                handler.send_response(_STATUSES[outcome])
                handler.send_header("Content-Length", str(len(body)))
                handler.end_headers()
                handler.wfile.write(body)
