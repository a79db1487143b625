"""Scripts: the faults and the requests of a run, for `program/script.test.mpl`."""

import json
from collections.abc import Iterable
from dataclasses import asdict, dataclass, field

from tests.sharding_model.facts import TICK_TIME


@dataclass(frozen=True)
class Request:
    """A request that its sender issues `delay` ms after the previous one has been sent or answered.

    `via` is `key`, `pid` for a message to the pid that the sender's node has last seen for a room,
    or `group` for a publication to all rooms. Only rooms have other actions than `plain` and
    `kill`. `argument` is the duration of the action in ms:

        slow: The handler sleeps.
        relay, forward: The handler sleeps, and then calls the next room, or casts to it.
        emit: The handler sleeps, and then sends a message to a process on the sender's node.
        alarm, guard: The handler sets a timer, or monitors a process that exits later.
        work: The handler starts and monitors an unlinked process, which sends a result later.
        later, park: A timer answers the call, directly or through a message to the key.
        kill: The linked child of a den crashes.
        list: The sender starts a process that lists the members of the group.
        stop, panic: The handler sleeps, and then stops the key, or panics and keeps it.
        watch: The sender starts a process that monitors the key.
        page: The sender subscribes to a watch of the key, and waits.
    """

    key: int
    action: str = "plain"
    argument: int = 0
    is_call: bool = False
    delay: int = 0
    kind: str = "room"
    via: str = "key"


@dataclass(frozen=True)
class Step:
    """One statement of the test. `stop`, `deploy` and `send` run as jobs until `await_jobs`."""

    verb: str
    names: tuple[str, ...] = ()
    number: int = 0
    environment: dict[str, str] = field(default_factory=dict)
    requests: list[dict[str, object]] = field(default_factory=list)


class Script:
    """A builder of a list of steps.

    Attributes:
        hosts, callers: The machines with and without the services' role that should be running.
        kinds: The services that have got requests.
    """

    def __init__(
        self,
        hosts: Iterable[str],
        callers: Iterable[str] = (),
        step: int = 1000,
        tick_time: float = TICK_TIME,
        shutdown_ms: int = 25_000,
    ) -> None:
        """Start the machines, and wait for them. A step of a move has about `step` keys.

        A script with a longer `tick_time` must have no long stall, which the model would misjudge.
        """
        self._tick_time = tick_time
        self._shutdown_ms = shutdown_ms
        self.hosts: list[str] = []
        self.callers: list[str] = []
        self.kinds: set[str] = set()
        self._steps = [Step("keys_per_step", number=step)]
        self._probed: dict[Request, None] = {}
        for name in hosts:
            self.start(name)
        for name in callers:
            self.start(name, is_host=False)
        self.await_members()

    @property
    def nodes(self) -> list[str]:
        return self.hosts + self.callers

    @property
    def phases(self) -> int:
        return sum(step.verb == "census" for step in self._steps)

    def do(self, verb: str, *names: str, number: int = 0) -> None:
        self._steps.append(Step(verb, names, number))

    def load_builds(self) -> None:
        """Compile all builds first. The first use of each would repeat the earlier seeds."""
        self._steps[:0] = [Step("load", number=build) for build in (2, 3, 4)]

    def sleep(self, ms: int) -> None:
        self.do("sleep", number=ms)

    def start(
        self,
        name: str,
        *,
        is_host: bool = True,
        build: int = 1,
        warm_up: int = 0,
        subscribes: bool = True,
    ) -> None:
        """Start a new machine, which is ready `warm_up` ms after it has joined.

        Unless it `subscribes`, it learns the members of the group only when a key needs them.
        """
        environment = {
            "MESH_NODE_ROLES": "host" if is_host else "",
            "MESH_NET_TICKTIME_MS": str(int(self._tick_time * 1000)),
            "MESH_SHUTDOWN_TIMEOUT_MS": str(self._shutdown_ms),
            "WARM_UP_MS": str(warm_up),
            "SUBSCRIBES": str(int(subscribes)),
        }
        self._steps.append(Step("start", (name,), build, environment))
        (self.hosts if is_host else self.callers).append(name)

    def remove(self, verb: str, name: str) -> None:
        """Stop or crash a machine for good."""
        self.do(verb, name)
        (self.hosts if name in self.hosts else self.callers).remove(name)

    def send(self, name: str, requests: Iterable[Request], *, is_early: bool = False) -> None:
        """Start a sender on a machine, if that has joined the cluster or the sender `is_early`."""
        sender = f"s{len(self._steps)}"
        fields = []
        for number, request in enumerate(requests):
            fields.append({**asdict(request), "sender": sender, "number": number})
            self.kinds.add(request.kind)
            if request.kind not in ("room", "booth"):
                self._probed[Request(request.key, kind=request.kind, is_call=True)] = None
        self._steps.append(Step("send_early" if is_early else "send", (name,), requests=fields))

    def await_members(self) -> None:
        """Wait until the machines that should be running are connected to each other."""
        self.do("await_members", number=len(self.nodes))

    def await_move(self, ms: int) -> None:
        """Wait for up to `ms` until a key, or its confirmation, is on the network."""
        self.do("await_move", number=ms)

    def census(self) -> None:
        """End a phase: wait for the senders and for the moves, and then find all keys."""
        self.do("await_jobs")
        self.await_members()
        self.sleep(1500)
        self.send(self.nodes[0], [*self._probed])
        self.do("await_jobs")
        self.do("census")

    def to_json(self) -> str:
        return json.dumps({"steps": [vars(step) for step in self._steps]})
