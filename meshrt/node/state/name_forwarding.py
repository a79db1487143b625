"""What this node asks of others: to register one of their processes, or to take its name away."""

from __future__ import annotations

from meshrt.node.state.effects import Emit, Resolve
from meshrt.node.state.session import Session
from meshrt.node.state.timeouts import Timeouts


class ForwardedRequests:
    """The requests under way. `patience`: seconds from one answer of a home to the next."""

    def __init__(self, emit: Emit, patience: float) -> None:
        self._emit = emit
        self._requests: dict[int, tuple[Session, int]] = {}
        self._timeouts = Timeouts(patience)

    def __len__(self) -> int:
        return len(self._requests)

    def begin(self, request: int, session: Session, key: int, now: float) -> None:
        """The home has been asked; `key` is resolved with its answer."""
        self._requests[request] = (session, key)
        self._timeouts.begin(session, request, now)

    def answered(self, request: int, session: Session, code: int, now: float) -> None:
        """The home answers."""
        if self._requests.get(request, (None,))[0] is session:
            self._timeouts.end(session, request, now)
            self._resolve(request, code)

    def closed(self, session: Session, code: int) -> None:
        """The home is lost: that gives `code`."""
        for request, (at, _) in list(self._requests.items()):
            if at is session:
                self._timeouts.end(session, request)
                self._resolve(request, code)

    def tick(self, now: float, code: int) -> None:
        """Who has waited for too long gets `code`."""
        for request in self._timeouts.overdue(now):
            self._resolve(request, code)

    def next_deadline(self) -> float | None:
        """When `tick` is needed next."""
        return self._timeouts.next_deadline()

    def _resolve(self, request: int, code: int) -> None:
        _, key = self._requests.pop(request)
        self._emit(Resolve(key, code))
