"""Progress-based timeouts for requests to peers.

A peer that receives a thousand requests at once replies to them in order, so the last reply can be
slow even though the peer is healthy. A request's timeout therefore restarts whenever that peer
replies to any request. Only the oldest request to each peer needs to be checked.
"""

from collections import OrderedDict

from meshrt.cluster.state.session import Session


class Timeouts:
    """The deadlines of pending requests. `seconds` is the maximum gap between a peer's replies."""

    def __init__(self, seconds: float) -> None:
        self.seconds = seconds
        self._sent_at: dict[Session, OrderedDict[int, float]] = {}
        self._last_reply_at: dict[Session, float] = {}

    def begin(self, session: Session, request: int, now: float) -> None:
        """Start the timeout of a request."""
        self._sent_at.setdefault(session, OrderedDict())[request] = now

    def end(self, session: Session, request: int, now: float | None = None) -> None:
        """Cancel the timeout of a request. `now` is the time of the reply, if one arrived."""
        pending_requests = self._sent_at.get(session)
        if pending_requests is None:
            return
        if now is not None:
            self._last_reply_at[session] = now
        pending_requests.pop(request, None)
        self._forget_if_idle(session)

    def overdue(self, now: float) -> list[int]:
        """Remove and return the requests that have timed out."""
        expired_requests = []
        for session, pending_requests in list(self._sent_at.items()):
            while pending_requests and self._deadline(session, pending_requests) <= now:
                expired_requests.append(pending_requests.popitem(last=False)[0])
            self._forget_if_idle(session)
        return expired_requests

    def next_deadline(self) -> float | None:
        """Return the time at which the next request times out, or None."""
        return min((self._deadline(*item) for item in self._sent_at.items()), default=None)

    def _deadline(self, session: Session, pending_requests: OrderedDict[int, float]) -> float:
        since = next(iter(pending_requests.values()))
        return max(since, self._last_reply_at.get(session, since)) + self.seconds

    def _forget_if_idle(self, session: Session) -> None:
        if not self._sent_at[session]:
            del self._sent_at[session]
            self._last_reply_at.pop(session, None)
