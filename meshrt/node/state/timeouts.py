"""When requests to peers have waited for too long.

Who is asked a thousand things at once answers one after the other, and is not to blame that the
last answer takes its time. So the time of a request runs from the latest answer of that peer, if
that came after it; and of all requests to a peer only the oldest can be overdue.
"""

from __future__ import annotations

from collections import OrderedDict

from meshrt.node.state.session import Session


class Timeouts:
    """The numbers of the requests that wait for an answer. `seconds`: from one to the next."""

    def __init__(self, seconds: float) -> None:
        self.seconds = seconds
        self._asked: dict[Session, OrderedDict[int, float]] = {}
        self._answered: dict[Session, float] = {}

    def begin(self, session: Session, request: int, now: float) -> None:
        """The peer is asked."""
        self._asked.setdefault(session, OrderedDict())[request] = now

    def end(self, session: Session, request: int, now: float | None = None) -> None:
        """Nobody waits for that answer any more. `now`: when it came, if it did."""
        asked = self._asked.get(session)
        if asked is None:
            return
        if now is not None:
            self._answered[session] = now
        asked.pop(request, None)
        self._forget_if_idle(session)

    def overdue(self, now: float) -> list[int]:
        """The requests that have waited for too long; they are forgotten."""
        found = []
        for session, asked in list(self._asked.items()):
            while asked and self._deadline(session, asked) <= now:
                found.append(asked.popitem(last=False)[0])
            self._forget_if_idle(session)
        return found

    def next_deadline(self) -> float | None:
        """When there will be something in `overdue`."""
        return min((self._deadline(*item) for item in self._asked.items()), default=None)

    def _deadline(self, session: Session, asked: OrderedDict[int, float]) -> float:
        since = next(iter(asked.values()))
        return max(since, self._answered.get(session, since)) + self.seconds

    def _forget_if_idle(self, session: Session) -> None:
        if not self._asked[session]:
            del self._asked[session]
            self._answered.pop(session, None)
