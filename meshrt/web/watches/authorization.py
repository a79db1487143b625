"""Authorization of open watches: each request passes through its route again once a minute.

The connection stays open if the route responds with the same watch. It also stays open if the route
fails, because an outage of the session store must not disconnect every page at once.

Each check has a process of its own, so the route can wait, receive or crash while the updates
continue. The response of a check is never sent, and only sending a response subscribes.
"""

from collections.abc import Callable, Generator
from http import HTTPStatus
from math import ceil
from time import monotonic
from typing import Any, Final

from meshrt.cluster.watches.feeds import warn
from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.reason import KILLED
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.response import Deferred, Fields
from meshrt.web.http.watch_requests import RepeatedRequest, run_route
lazy from meshrt.cluster.watches.definition import Watch
lazy from meshrt.process.core.process import Process
lazy from meshrt.process.core.timers import Timer
lazy from meshrt.values.json.encode import Encoder
lazy from meshrt.web.http.request_parser import Request

CHECK_INTERVAL: Final = 60.0
"""The time between two checks of a page's access to a watch, and the timeout of each check.

Limit (watches, seconds): A check that times out is killed with a warning, and the connection stays
open.
"""

# The number of moments in an interval at which checks start. Waking an idle scheduler for each
# check would cost several times as much as the check.
_SLOTS: Final = 60

# The fractional parts of the multiples of this number are spread evenly.
_GOLDEN_RATIO: Final = (1 + 5**0.5) / 2


class WatchResponse(Deferred):
    """A response that sends the values of `watch`, which `encode` converts to JSON."""

    __slots__ = ("encode", "watch")

    serves_watch = True

    def __init__(self, status: int, fields: Fields, watch: Watch, encode: Encoder) -> None:
        super().__init__(status, "", fields)
        self.watch = watch
        self.encode = encode


class Authorization:
    """The checks of the connection that the process `me` serves. They continue until `close`.

    They call `revoke` if the route no longer responds to `request` with `watch`.
    """

    __slots__ = ("_check", "_request", "_revoke", "_timer", "_watch")

    def __init__(
        self, me: Process, request: Request, watch: Watch, revoke: Callable[[], None]
    ) -> None:
        self._request = request
        self._watch = watch
        self._revoke: Callable[[], None] | None = revoke
        self._check: Process | None = None
        # Connections that open together, as after a restart, spread over half an interval.
        delay = CHECK_INTERVAL * (1 + me.number * _GOLDEN_RATIO % 1) / 2
        step = CHECK_INTERVAL / _SLOTS
        self._timer = scheduler.timers.start((monotonic() + delay) // step * step, self._on_timer)

    def _on_timer(self, timer: Timer) -> None:
        if self._check is not None and self._check.alive:
            self._check.interrupt(KILLED)
            route = self._request.head.route
            warn(f"the route {route} has timed out on a repeated request, so its watch stays open")
        if self._revoke is not None:
            # After a pause of the OS process, each connection keeps its slot.
            intervals = ceil((monotonic() - timer.due) / CHECK_INTERVAL) or 1
            scheduler.timers.restart(timer, timer.due + intervals * CHECK_INTERVAL, self._on_timer)
            self._check = spawn(self._run_check)

    @preemptible_in_callback
    def _run_check(self, me: Process) -> Generator[Any, Any]:
        me.label = "authorization of a watch"
        request = RepeatedRequest(self._request)
        response = yield from run_route(me, request.head.handler, request)
        if DECLARED.is_used:
            DECLARED.handler_returned()
        self._check = None
        if isinstance(response, WatchResponse):
            is_kept = response.watch.has_identity_of(self._watch)
        else:
            is_kept = response.status >= HTTPStatus.INTERNAL_SERVER_ERROR
        if not is_kept and self._revoke is not None:
            self._revoke()

    def close(self) -> None:
        """Start no further check. A running check keeps its timeout, and may finish its effects."""
        self._revoke = None
        if self._check is None or not self._check.alive:
            scheduler.timers.cancel(self._timer)
