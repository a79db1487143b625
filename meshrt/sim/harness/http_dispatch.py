"""`HTTP.dispatch` inside `Sim.on`, which represents a request from the calling machine.

A shutdown therefore finishes it or refuses it, as a server would, and its response can be lost.
"""

from typing import TYPE_CHECKING, Final

import trio

from meshrt.sim import boundaries, machines, patches
from meshrt.sim.kernel import sim
from meshrt.sim.world import http_messages
from meshrt.values.preemption_marks import preemptible_in_callback

if TYPE_CHECKING:
    from meshrt.process.api import Process
    from meshrt.web.http.request_parser import Head
    from meshrt.web.http.test_client import Dispatch, Steps

# The virtual seconds between two checks of a shutdown, and for which the function of `Sim.on` may
# continue after its last response.
_INTERVAL: Final = 0.05


class _Server:
    """The `DispatchInstrument` of one incarnation."""

    def __init__(self) -> None:
        # The processes whose requests are in flight, each with the route of its request.
        self._in_flight: dict[Process, str] = {}
        self._last_response = -_INTERVAL

    async def _drain(self) -> None:
        while self._in_flight or sim.now < self._last_response + _INTERVAL:
            await trio.sleep(_INTERVAL)

    def request_routed(self, me: Process, head: Head) -> None:
        if self._in_flight.get(me) == "":
            self._in_flight[me] = http_messages.route_of(head)

    @preemptible_in_callback
    def dispatch_started(self, me: Process, request: Dispatch, steps: Steps) -> Steps:
        from meshrt.process.api import ExitSignal, Reason, scheduler

        method, target, body, headers = request
        incarnation = sim.running
        name = incarnation.name
        caller = machines.CALLERS.get((incarnation, me.number))
        if caller is None or me in self._in_flight:
            return (yield from steps)
        if scheduler.draining:
            raise ExitSignal(Reason("shutdown", "down"))
        if self._drain not in scheduler.last_hooks:
            scheduler.before_shutdown(self._drain)
        head = (
            "".join(f"\r\n{field}: {value}" for field, value in headers.items()) if headers else ""
        )
        key = http_messages.key_line(head.encode(errors="replace"))
        text = http_messages.request_text(method, target, body, key)
        http_messages.record_message(text, caller, name, is_poll=me in sim.pollers)
        self._in_flight[me] = ""
        try:
            response = yield from steps
        finally:
            route = self._in_flight.pop(me)
            self._last_response = sim.now
        if route:
            yield from boundaries.reach_in_process(me, f"before response {route}")
        self._last_response = sim.now
        text = http_messages.response_text(response.status, response.body)
        if (ms := http_messages.take_drop(incarnation)) is not None:
            answered = http_messages.request_text(method, target)
            http_messages.record_loss(text, answered, name, caller, is_dropped=True)
            yield from me.sleep(ms)
            raise ExitSignal(Reason("shutdown", "connection reset"))
        http_messages.record_message(text, name, caller, is_poll=me in sim.pollers)
        return response


@patches.each_copy("meshrt.web.http.test_client")
def _install(_module: object) -> None:
    from meshrt.web.http.test_client import INSTRUMENTS

    INSTRUMENTS.append(_Server())
