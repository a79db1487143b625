"""Requests to register or unregister a remote process, which are forwarded to its home node."""

from meshrt.cluster.state.effects import Emit, Resolve
from meshrt.cluster.state.session import Session
from meshrt.cluster.state.timeouts import Timeouts


class ForwardedRequests:
    """The pending forwarded requests. `timeout` is the maximum gap between replies, in seconds."""

    def __init__(self, emit: Emit, timeout: float) -> None:
        self._emit = emit
        self._requests: dict[int, tuple[Session, int]] = {}
        self._timeouts = Timeouts(timeout)

    def begin(self, request: int, session: Session, key: int, now: float) -> None:
        """Record a request that was sent to the home node. Its reply resolves `key`."""
        self._requests[request] = (session, key)
        self._timeouts.begin(session, request, now)

    def on_reply(self, request: int, session: Session, code: int, now: float) -> None:
        """Resolve a request with the home node's reply."""
        if self._requests.get(request, (None,))[0] is session:
            self._timeouts.end(session, request, now)
            self._resolve(request, code)

    def on_session_closed(self, session: Session, code: int) -> None:
        """Resolve all requests on a closed session with `code`."""
        for request, (at, _) in list(self._requests.items()):
            if at is session:
                self._timeouts.end(session, request)
                self._resolve(request, code)

    def tick(self, now: float, code: int) -> None:
        """Resolve the requests that have timed out with `code`."""
        for request in self._timeouts.overdue(now):
            self._resolve(request, code)

    def next_deadline(self) -> float | None:
        """Return the time at which `tick` must next run, or None."""
        return self._timeouts.next_deadline()

    def _resolve(self, request: int, code: int) -> None:
        _, key = self._requests.pop(request)
        self._emit(Resolve(key, code))
