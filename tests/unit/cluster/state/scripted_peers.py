"""A cluster state machine with peers whose messages a test scripts."""

from collections.abc import Callable, Generator
from time import monotonic
from typing import Any

import trio

from meshrt.cluster.node import api
from meshrt.cluster.node.driver import Node
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.connection import PeerInfo
from meshrt.cluster.wire.messages import Meshed, Message, RegistrySync, Send
from meshrt.cluster.wire.outbox import NO_OUTBOX
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.program.startup import run

Steps = Generator[Any, Any]


class Line:
    """A fake connection that records messages. A hung one is always full and receives nothing."""

    queued_bytes = received_bytes = sent_bytes = 0
    closed = False
    outbox = NO_OUTBOX

    def __init__(self, name: str, *, hung: bool) -> None:
        self.peer = PeerInfo(name, 7)
        self.full = hung
        self.last_sent = trio.current_time()
        self.last_received = self.last_sent - 1
        self.sent: list[Message] = []

    def send(self, message: Message, sender: int | None = None) -> None:
        self.sent.append(message)

    def messages(self) -> list[Any]:
        """Return the messages that were sent to processes. Publications lack their number."""
        sends = [one for one in self.sent if isinstance(one, Send)]
        return [one.message if one.number else one.message[:2] for one in sends]

    async def wait_drained(self) -> None:
        await trio.sleep_forever()

    def push(self) -> None:
        return

    def close(self, reason: str = "") -> None:
        self.closed = True

    abort = close


def with_peers(test: Callable[[Process, Node, Line, Line], Steps]) -> None:
    """Run `test(me, node, hung, healthy)` as the main process of a node with two peers."""
    finished = []

    def main(me: Process) -> Steps:
        node = api.program_node()
        cluster: Any = node.cluster
        cluster.start("own@h:1", 1, node.now)
        lines = Line("a@h:1", hung=True), Line("b@h:1", hung=False)
        for line in lines:
            cluster.connection_up(line, node.now)
            cluster.receive(line, RegistrySync((), True), node.now)
            cluster.receive(line, Meshed(), node.now)
        node.flush()
        # Each peer has registered every name that ends with its own.
        cluster.whereis = lambda name: PidTriple(name.rpartition(" ")[2], 7, 5)
        yield from test(me, node, *lines)
        finished.append(True)

    def guarded(me: Process) -> Steps:
        process = spawn(main)
        me.watch(process)
        # A blocked process fails the test instead of hanging it.
        scheduler.timers.start(monotonic() + 30, lambda _timer: me.send(None))
        yield from me.receive()
        raise SystemExit(0)

    run(guarded)
    assert finished
