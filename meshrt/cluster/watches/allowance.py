"""The limits for the subscriptions of one token name on a gateway.

A small request can make the nodes keep a large value, and each list of arguments has its own. Equal
watches share a value, so they are charged once. The key's node frees a value only at a later sweep,
so its charge outlasts the last subscription.

A value is measured again whenever it may have doubled. The allowance does not limit the CPU time
for evaluations.
"""

from collections import Counter
from collections.abc import Generator
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from time import monotonic
from typing import Any, Final

from meshrt.cluster.clients.gateway.budget import decoded_size
from meshrt.cluster.clients.gateway.operations import RequestFailed
from meshrt.cluster.terms.size import count_elements
from meshrt.cluster.watches.definition import Watch
from meshrt.cluster.watches.polls import MAX_VALUE
from meshrt.cluster.watches.projections import SWEEP_INTERVAL
from meshrt.cluster.watches.rosters import MAX_ROSTER, encode_presence
from meshrt.cluster.wire.statuses import OVERLOADED
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn_unowned
from meshrt.process.core.timers import Timer

MAX_VALUES: Final = 256 << 20
"""A node's memory for the values of the watches that the clients of one token name subscribe to.
Equal watches count once.

Limit (clients, bytes): A new subscription waits for room. One whose value grows beyond it raises
`CallUnavailable`.
"""

UNMEASURED: Final = 4 * MAX_VALUE
"""The charge for a value that has not arrived yet. It is that of the longest string."""

MAX_TOKEN_ROSTER: Final = MAX_ROSTER // 2
"""The size of one token name's `as:` values for one watch of one key, through one node.

Limit (clients, bytes): The subscription raises `CallUnavailable`.

The other subscribers need room too.
"""

PATIENCE: Final = 60_000
"""The wait of a new subscription to a watch, while its token name has reached the limit of memory
for watches.

Limit (clients, milliseconds): The subscription raises `CallUnavailable`. It waits longer while
other new subscriptions still await their first value.
"""

# The bytes of a feed and a projection without their value.
_OVERHEAD: Final = 16 << 10


@dataclass(slots=True)
class _Charge:
    """The charge for one value. `timer` releases it, and runs while it has no `users`."""

    size: int = UNMEASURED
    users: int = 0
    timer: Timer | None = None


class Allowance:
    """The values and the presence of the subscriptions with the token name `name`."""

    def __init__(self, name: str) -> None:
        self._name = name
        # The charges by the `identity` of their watches, and those that await their values.
        self._charges: dict[object, _Charge] = {}
        self._unmeasured: set[object] = set()
        self._total = 0
        self._waiting: dict[Process, None] = {}
        self._presence: Counter[object] = Counter()

    def admit(self, me: Process, watch: Watch) -> Generator[Any, Any]:
        """Wait for room, and charge for `watch` until `me` exits. Raises `RequestFailed`."""
        presence = len(encode_presence(watch)) if watch.presence else 0
        identity, roster = watch.identity, (watch.definition, watch.key)
        yield from self._wait_for_room(me, identity)
        if self._presence[roster] + presence > MAX_TOKEN_ROSTER:
            text = f"the presence of the token `{self._name}` would exceed {MAX_TOKEN_ROSTER} bytes"
            raise RequestFailed(OVERLOADED, f"{text} for one key of {watch.definition.title}")
        if (charge := self._charges.get(identity)) is None:
            charge = self._charges[identity] = _Charge()
            self._unmeasured.add(identity)
            self._total += charge.size
        if charge.timer is not None:
            scheduler.timers.cancel(charge.timer)
        charge.users, charge.timer = charge.users + 1, None
        self._presence[roster] += presence

        def leave(_me: Process) -> None:
            self._presence[roster] -= presence
            if not self._presence[roster]:
                del self._presence[roster]
            if charge.users == 1 and identity in self._unmeasured and not scheduler.exiting:
                # The key may have computed the value anyway.
                spawn_unowned(self._fetch_size, watch).at_exit(partial(self._leave, identity))
            else:
                self._leave(identity)

        me.at_exit(leave)

    def _wait_for_room(self, me: Process, identity: object) -> Generator[Any, Any]:
        deadline = monotonic() + PATIENCE / 1000
        self._waiting[me] = None
        try:
            while identity not in self._charges and self._total + UNMEASURED > MAX_VALUES:
                # An outage that delays the other values must not end this subscription.
                if monotonic() >= deadline and not self._unmeasured:
                    raise self._overload()
                me.start_timer(PATIENCE)
                yield from me.receive()
                me.stop_timer()
        finally:
            del self._waiting[me]
            self._wake_next()

    def _wake_next(self) -> None:
        if self._waiting and self._total + UNMEASURED <= MAX_VALUES:
            next(iter(self._waiting)).send(None)

    def measure(self, watch: Watch, data: bytes) -> None:
        """Charge an admitted watch for its serialized value. Raises `RequestFailed`."""
        charge, parts = self._charges[watch.identity], (data, watch.encoded_arguments)
        size = _OVERHEAD + sum(decoded_size(part, count_elements(part)) for part in parts)
        growth, charge.size = size - charge.size, size
        self._total += growth
        self._unmeasured.discard(watch.identity)
        self._wake_next()
        if growth > 0 and self._total > MAX_VALUES:
            raise self._overload()

    def _fetch_size(self, me: Process, watch: Watch) -> Generator[Any, Any]:
        data = b""
        with suppress(CallFailed):
            data = yield from watch.fetch(me, None)
        with suppress(RequestFailed):
            self.measure(watch, data)

    def _leave(self, identity: object, _process: object = None) -> None:
        charge = self._charges[identity]
        charge.users -= 1
        if not charge.users:
            due = monotonic() + 2 * SWEEP_INTERVAL
            charge.timer = scheduler.timers.start(due, partial(self._release, identity))

    def _release(self, identity: object, _timer: Timer) -> None:
        self._total -= self._charges.pop(identity).size
        self._unmeasured.discard(identity)
        self._wake_next()

    def _overload(self) -> RequestFailed:
        text = f"the watches of the token `{self._name}` have more than {MAX_VALUES >> 20} MiB of "
        return RequestFailed(OVERLOADED, text + "distinct values on this node")
