"""Duplicate node names: a node stays connected to the original and rejects the duplicate."""

from multiprocessing.connection import wait

import pytest
import trio

from meshrt.cluster.terms.codec import TermCodec
from meshrt.cluster.wire import names
from meshrt.cluster.wire.admission import HANDSHAKES_PER_SECOND
from meshrt.cluster.wire.codec import MessageCodec
from meshrt.cluster.wire.dialling import DialFailed, TransportConfig, dial
from meshrt.cluster.wire.handshake import Identity, Rejection
from meshrt.cluster.wire.peer_log import Reporter
from tests.cluster.connected_nodes import Node, run
from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Member

pytestmark = pytest.mark.slow


def dial_as(name: str, at: str) -> DialFailed | None:
    """Connect to the node `at` under the name `name`, retrying on `ALREADY_CONNECTING`.

    Return the failure, or None if the connection is accepted.
    """

    async def main() -> DialFailed | None:
        codec = MessageCodec(TermCodec(lambda value: None, lambda triple: triple))
        wire = TransportConfig(Identity(name, 77, COOKIE), None, codec, Reporter(lambda line: None))
        with trio.fail_after(30):
            while True:
                try:
                    connection = await dial(wire, names.parse(at))
                except DialFailed as failure:
                    if failure.rejection != Rejection.ALREADY_CONNECTING:
                        return failure
                    # Rejected dials count towards the node's handshake rate limit.
                    await trio.sleep(2 / HANDSHAKES_PER_SECOND)
                else:
                    connection.abort("connection accepted")
                    return None

    return trio.run(main)


def test_duplicate_is_rejected_while_the_original_is_alive(member: type[Member]) -> None:
    a, b = member("a", ticktime=60.0), member("b")
    assert b.call("connect", a.name) == "0"
    a.watch(b)
    for _ in range(3):
        failure = dial_as(b.name, a.name)
        assert failure is not None
        assert failure.rejection == Rejection.NAME_IN_USE
        assert failure.reason == "refused: the name is in use by another live node"
    assert a.nodes() == [b.name]
    assert a.unseen() == []
    b.kill()
    a.expect(f"watch: nodedown {b.name}")
    assert dial_as(b.name, a.name) is None
    a.error(f"lost {b.name}")
    assert [line for line in a.errors if "duplicate node" in line] == [
        f"mesh node: rejected a duplicate node named {b.name}: the original is still alive"
    ]


def test_superseded_dial_does_not_reopen_a_closed_session(member: type[Member]) -> None:
    # A redial would open a new session.
    no_redial = {"meshrt.cluster.state.membership.FIRST_PAUSE": 3600.0}
    a, b = Node("a@127.0.0.1:0", COOKIE), member("b", constants=no_redial)
    b.tell("main", "connect", a.name.text)
    # The dial waits in the accept queue, while a session in the other direction opens and closes.
    assert wait(a.listener._sockets, TIMEOUT)
    assert dial_as(a.name.text, b.name) is None
    b.expect("main: connect -3")

    async def accept_dial() -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(a.serve)
            while not a.asked or a.listener.unauthenticated_count:
                await trio.sleep(0.001)
            nursery.cancel_scope.cancel()

    run(accept_dial)
    assert a.connections == []
