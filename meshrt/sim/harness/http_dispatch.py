"""`HTTP.dispatch` inside `Sim.on`, which represents a request from the calling machine.

A shutdown therefore finishes it or refuses it, as a server would, and its response can be lost.
"""

from __future__ import annotations

from collections.abc import Generator
from typing import TYPE_CHECKING, Any, Final

import trio

from meshrt.sim import boundaries, machines, patches
from meshrt.sim.kernel import sim
from meshrt.sim.world import http_messages
from meshrt.values.preemption_marks import preemptible_in_callback

if TYPE_CHECKING:
    from meshrt.process import Process

# The virtual seconds between two checks of a shutdown, and for which the function of `Sim.on` may
# continue after its last response.
_INTERVAL: Final = 0.05


@patches.each_copy("meshrt.web.http.test_client")
def _treat_as_request(module: Any) -> None:
    from meshrt.process.core.reason import ExitSignal, Reason
    from meshrt.process.core.scheduler import scheduler

    # The processes whose requests are in flight, each with the route of its request.
    in_flight: dict[Process, str] = {}
    last_response = -_INTERVAL

    async def drain() -> None:
        while in_flight or sim.now < last_response + _INTERVAL:
            await trio.sleep(_INTERVAL)

    def request(head: Any, recorder: object) -> object:
        if in_flight.get(scheduler.running) == "":
            in_flight[scheduler.running] = http_messages.route_of(head)
        return real_request(head, recorder)

    @preemptible_in_callback
    def dispatch_bytes(
        me: Process, router: object, method: str, target: str, body: bytes, headers: Any = None
    ) -> Generator[Any, Any, object]:
        nonlocal last_response
        incarnation = sim.running
        name, caller = incarnation.name, machines.CALLERS.get((incarnation, me.number))
        if caller is None or me in in_flight:
            return (yield from real(me, router, method, target, body, headers))
        if scheduler.draining:
            raise ExitSignal(Reason("shutdown", "down"))
        if drain not in scheduler.last_hooks:
            scheduler.before_shutdown(drain)
        head = (
            "".join(f"\r\n{field}: {value}" for field, value in headers.items()) if headers else ""
        )
        key = http_messages.key_line(head.encode(errors="replace"))
        text = http_messages.request_text(method, target, body, key)
        http_messages.record_message(text, caller, name)
        in_flight[me] = ""
        try:
            response = yield from real(me, router, method, target, body, headers)
        finally:
            route, last_response = in_flight.pop(me), sim.now
        if route:
            yield from boundaries.reach_in_process(me, f"before response {route}")
        last_response = sim.now
        text = http_messages.response_text(response.status, response.body)
        if (ms := http_messages.take_drop(incarnation)) is not None:
            answered = http_messages.request_text(method, target)
            http_messages.record_loss(text, answered, name, caller, is_dropped=True)
            yield from me.sleep(ms)
            raise ExitSignal(Reason("shutdown", "connection reset"))
        http_messages.record_message(text, name, caller)
        return response

    real_request = patches.replace(module, "Request", request)
    real = patches.replace(module, "dispatch_bytes", dispatch_bytes)
