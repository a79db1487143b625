"""Links, monitors, exit signals and node monitors across nodes."""

from typing import Any

import pytest

from meshrt.cluster.state import effects as do
from meshrt.cluster.state.effects import NOCONNECTION, NOPROC
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import (
    Demonitor,
    Exit,
    Link,
    Meshed,
    Message,
    Monitor,
    MonitorExit,
    RegistrySync,
    Send,
    SendMany,
    Unlink,
    Unlinked,
    WireReason,
)
from tests.unit.cluster.state.node_lab import CREATION, NAME, FakeConnection, Lab, entry

PEER = "p@h"
REMOTE = PidTriple(PEER, 1, 50)
CRASH = WireReason("error", "crash")


@pytest.fixture
def lab() -> Lab:
    return Lab()


@pytest.fixture
def peer(lab: Lab) -> FakeConnection:
    return lab.peer(PEER)


def heard(lab: Lab, peer: FakeConnection, *messages: Message) -> list[do.Effect]:
    lab.hear(peer, *messages)
    return lab.take()


# --------------------------------------------------------------------------- links


def test_repeated_link_or_unlink_notifies_the_peer_once(lab: Lab, peer: FakeConnection) -> None:
    lab.cluster.links.link(1, REMOTE)
    lab.cluster.links.link(1, REMOTE)
    assert lab.take() == [do.Transmit(peer, Link(lab.own(1), REMOTE))]
    lab.cluster.links.unlink(1, REMOTE)
    lab.cluster.links.unlink(1, REMOTE)
    assert lab.take() == [do.Transmit(peer, Unlink(lab.own(1), REMOTE, 1))]


def test_incoming_link_and_unlink_are_applied(lab: Lab, peer: FakeConnection) -> None:
    assert heard(lab, peer, Link(REMOTE, lab.own(1))) == [do.AddLink(1, REMOTE)]
    answer = do.Transmit(peer, Unlinked(lab.own(1), REMOTE, 5))
    assert heard(lab, peer, Unlink(REMOTE, lab.own(1), 5)) == [answer, do.DropLink(1, REMOTE)]
    # After the unlink, an exit signal over the link is ignored.
    assert heard(lab, peer, Exit(REMOTE, lab.own(1), CRASH, True)) == []


def test_signals_are_ignored_until_an_unlink_is_acknowledged(
    lab: Lab, peer: FakeConnection
) -> None:
    links = lab.cluster.links
    links.link(1, REMOTE)
    links.unlink(1, REMOTE)
    lab.take()
    assert heard(lab, peer, Link(REMOTE, lab.own(1)), Exit(REMOTE, lab.own(1), CRASH, True)) == []
    assert heard(lab, peer, Unlinked(REMOTE, lab.own(1), 1)) == []
    # After the acknowledgement, a link request takes effect again.
    assert heard(lab, peer, Link(REMOTE, lab.own(1))) == [do.AddLink(1, REMOTE)]


def test_relink_after_unlink_takes_effect_immediately(lab: Lab, peer: FakeConnection) -> None:
    links = lab.cluster.links
    for _ in range(2):
        links.link(1, REMOTE)
        links.unlink(1, REMOTE)
    links.link(1, REMOTE)
    assert lab.sent(Link) == [Link(lab.own(1), REMOTE)] * 3
    # Acknowledgements of the earlier unlinks do not remove the new link.
    answers = [Unlinked(REMOTE, lab.own(1), number) for number in (1, 2)]
    assert heard(lab, peer, answers[0]) == []
    signal = Exit(REMOTE, lab.own(1), CRASH, True)
    assert heard(lab, peer, answers[1], signal) == [do.SignalExit(1, REMOTE, CRASH, True)]


def test_simultaneous_unlinks_are_acknowledged(lab: Lab, peer: FakeConnection) -> None:
    links = lab.cluster.links
    links.link(1, REMOTE)
    links.unlink(1, REMOTE)
    lab.take()
    answer = do.Transmit(peer, Unlinked(lab.own(1), REMOTE, 9))
    assert heard(lab, peer, Unlink(REMOTE, lab.own(1), 9)) == [answer]
    # The peer has not acknowledged the local unlink yet, so its link request is ignored.
    assert heard(lab, peer, Link(REMOTE, lab.own(1))) == []


def test_unlink_from_a_dead_process_is_acknowledged(lab: Lab, peer: FakeConnection) -> None:
    answer = do.Transmit(peer, Unlinked(lab.own(99), REMOTE, 2))
    assert heard(lab, peer, Unlink(REMOTE, lab.own(99), 2)) == [answer]


def test_incoming_link_to_a_dead_process_returns_noproc(lab: Lab, peer: FakeConnection) -> None:
    answer = do.Transmit(peer, Exit(lab.own(99), REMOTE, NOPROC, True))
    assert heard(lab, peer, Link(REMOTE, lab.own(99))) == [answer]
    before = PidTriple(NAME, CREATION - 1, 1)
    answer = do.Transmit(peer, Exit(before, REMOTE, NOPROC, True))
    assert heard(lab, peer, Link(REMOTE, before)) == [answer]


def test_link_to_a_disconnected_node_signals_an_exit(lab: Lab) -> None:
    lab.cluster.links.link(1, PidTriple("x@h", 1, 5))
    assert lab.take() == [do.SignalExit(1, PidTriple("x@h", 1, 5), NOCONNECTION, True)]
    before = PidTriple(NAME, CREATION - 1, 5)
    lab.cluster.links.link(1, before)
    assert lab.take() == [do.SignalExit(1, before, NOPROC, True)]


def test_remote_exit_is_signalled_once(lab: Lab, peer: FakeConnection) -> None:
    lab.cluster.links.link(1, REMOTE)
    lab.take()
    signal = Exit(REMOTE, lab.own(1), CRASH, True)
    assert heard(lab, peer, signal) == [do.SignalExit(1, REMOTE, CRASH, True)]
    assert heard(lab, peer, signal) == []
    lab.lose(peer)
    assert not [e for e in lab.take() if isinstance(e, do.SignalExit)]


def test_local_exit_is_sent_once(lab: Lab, peer: FakeConnection) -> None:
    heard(lab, peer, Link(REMOTE, lab.own(1)))
    lab.cluster.links.exit(1, REMOTE, CRASH, True)
    lab.cluster.links.exit(1, REMOTE, CRASH, True)
    assert lab.take() == [do.Transmit(peer, Exit(lab.own(1), REMOTE, CRASH, True))]


def test_explicit_exit_signal_needs_no_link(lab: Lab, peer: FakeConnection) -> None:
    lab.cluster.links.exit(1, REMOTE, CRASH, False)
    assert lab.take() == [do.Transmit(peer, Exit(lab.own(1), REMOTE, CRASH, False))]
    signal = Exit(REMOTE, lab.own(1), CRASH, False)
    assert heard(lab, peer, signal) == [do.SignalExit(1, REMOTE, CRASH, False)]


# ------------------------------------------------------------------------ monitors


def test_monitor_delivers_one_down_message(lab: Lab, peer: FakeConnection) -> None:
    lab.cluster.links.monitor(1, 7, REMOTE)
    assert lab.take() == [do.Transmit(peer, Monitor(lab.own(1), REMOTE, 7))]
    down = MonitorExit(REMOTE, lab.own(1), 7, CRASH)
    assert heard(lab, peer, down) == [do.SignalDown(1, 7, REMOTE, CRASH)]
    assert heard(lab, peer, down) == []


def test_down_message_after_demonitor_is_ignored(lab: Lab, peer: FakeConnection) -> None:
    lab.cluster.links.monitor(1, 7, REMOTE)
    lab.take()
    lab.cluster.links.demonitor(1, 7, REMOTE)
    assert lab.take() == [do.Transmit(peer, Demonitor(lab.own(1), REMOTE, 7))]
    assert heard(lab, peer, MonitorExit(REMOTE, lab.own(1), 7, CRASH)) == []
    lab.cluster.links.demonitor(1, 7, REMOTE)
    assert lab.take() == []


def test_monitor_on_a_disconnected_node_fires_immediately(lab: Lab) -> None:
    stranger = PidTriple("x@h", 1, 5)
    lab.cluster.links.monitor(1, 7, stranger)
    assert lab.take() == [do.SignalDown(1, 7, stranger, NOCONNECTION)]
    before = PidTriple(NAME, CREATION - 1, 5)
    lab.cluster.links.monitor(1, 8, before)
    assert lab.take() == [do.SignalDown(1, 8, before, NOPROC)]


def test_incoming_monitor_and_demonitor_are_applied(lab: Lab, peer: FakeConnection) -> None:
    assert heard(lab, peer, Monitor(REMOTE, lab.own(1), 3)) == [do.AddMonitor(1, 3, REMOTE)]
    lab.cluster.links.down(1, 3, REMOTE, CRASH)
    lab.cluster.links.down(1, 3, REMOTE, CRASH)
    assert lab.take() == [do.Transmit(peer, MonitorExit(lab.own(1), REMOTE, 3, CRASH))]
    heard(lab, peer, Monitor(REMOTE, lab.own(1), 4))
    assert heard(lab, peer, Demonitor(REMOTE, lab.own(1), 4)) == [do.DropMonitor(1, 4, REMOTE)]
    assert heard(lab, peer, Demonitor(REMOTE, lab.own(1), 4)) == []
    gone = do.Transmit(peer, MonitorExit(lab.own(99), REMOTE, 5, NOPROC))
    assert heard(lab, peer, Monitor(REMOTE, lab.own(99), 5)) == [gone]


def test_monitor_reference_is_bound_to_one_pair_of_processes(
    lab: Lab, peer: FakeConnection
) -> None:
    heard(lab, peer, Monitor(REMOTE, lab.own(1), 3))
    assert heard(lab, peer, Monitor(REMOTE, lab.own(2), 3)) == []
    assert heard(lab, peer, Demonitor(REMOTE, lab.own(2), 3)) == [do.DropMonitor(1, 3, REMOTE)]
    lab.cluster.links.monitor(1, 7, REMOTE)
    lab.take()
    other = PidTriple(PEER, 1, 51)
    assert heard(lab, peer, MonitorExit(other, lab.own(1), 7, CRASH)) == []
    assert heard(lab, peer, MonitorExit(REMOTE, lab.own(2), 7, CRASH)) == []
    down = do.SignalDown(1, 7, REMOTE, CRASH)
    assert heard(lab, peer, MonitorExit(REMOTE, lab.own(1), 7, CRASH)) == [down]


def test_signals_with_forged_senders_are_ignored(lab: Lab, peer: FakeConnection) -> None:
    """A peer may send signals only on behalf of its own processes."""
    for other in (PidTriple("x@h", 1, 50), PidTriple(PEER, 2, 50), lab.own(2)):
        target: Any = lab.own(1)
        messages = (
            Link(other, target),
            Exit(other, target, CRASH, False),
            Monitor(other, target, 1),
            MonitorExit(other, target, 1, CRASH),
        )
        assert heard(lab, peer, *messages) == []


def test_messages_for_another_incarnation_are_dropped(lab: Lab, peer: FakeConnection) -> None:
    lab.hear(peer, Send(1, CREATION - 1, "old"), Send(1, CREATION, "new"))
    assert lab.delivered == [(1, "new")]
    old = SendMany(CREATION - 1, (1, 2), ("old", "old"))
    lab.hear(peer, old, SendMany(CREATION, (2, 1, 1, 2), (1, 2, 3)))
    assert lab.delivered[1:] == [(2, 1), (1, 2), (1, 3)]


# ----------------------------------------------------------------------- node loss


def test_node_loss_effects_are_ordered(lab: Lab) -> None:
    """The node and its names are removed first. Exit signals, DOWNs and nodedown then follow."""
    peer = lab.peer(PEER, 1, entry("svc", PEER))
    lab.cluster.links.link(2, REMOTE)
    lab.hear(peer, Link(PidTriple(PEER, 1, 51), lab.own(1)))
    lab.cluster.links.monitor(1, 7, REMOTE)
    lab.hear(peer, Monitor(REMOTE, lab.own(3), 9))
    lab.cluster.monitor_node(1, PEER)
    lab.take()
    lab.lose(peer)
    assert lab.cluster.nodes() == []
    assert lab.names() == {}
    effects = [e for e in lab.take() if not isinstance(e, do.Report | do.Announce | do.Close)]
    assert effects == [
        do.SignalExit(1, PidTriple(PEER, 1, 51), NOCONNECTION, True),
        do.SignalExit(2, REMOTE, NOCONNECTION, True),
        do.SignalDown(1, 7, REMOTE, NOCONNECTION),
        do.DropMonitor(3, 9, REMOTE),
        do.MembershipChanged(PEER, has_joined=False),
        do.Notify(1, "nodedown", PEER),
    ]


def test_links_and_monitors_do_not_survive_a_reconnect(lab: Lab, peer: FakeConnection) -> None:
    lab.cluster.links.link(1, REMOTE)
    lab.cluster.links.monitor(1, 7, REMOTE)
    lab.lose(peer)
    again = lab.peer(PEER)
    lab.take()
    messages = (
        Exit(REMOTE, lab.own(1), CRASH, True),
        MonitorExit(REMOTE, lab.own(1), 7, CRASH),
    )
    assert heard(lab, again, *messages) == []


# ------------------------------------------------------------------- node monitors


def kinds(lab: Lab) -> list[tuple[int, str]]:
    return [(effect.number, effect.kind) for effect in lab.every(do.Notify)]


def test_monitoring_a_disconnected_node_sends_nodedown_immediately(lab: Lab) -> None:
    lab.cluster.monitor_node(1, PEER)
    assert kinds(lab) == [(1, "nodedown")]


def test_each_subscriber_receives_one_event_per_transition(lab: Lab, peer: FakeConnection) -> None:
    lab.cluster.monitor_node(1, PEER)
    lab.cluster.monitor_node(1, PEER)
    lab.cluster.monitor_node(2, PEER)
    assert kinds(lab) == []
    for _ in range(2):
        lab.lose(peer)
        assert kinds(lab) == [(1, "nodedown"), (2, "nodedown")]
        peer = lab.connection(PEER)
        assert kinds(lab) == []
        lab.hear(peer, RegistrySync((), True), Meshed())
        assert kinds(lab) == [(1, "nodeup"), (2, "nodeup")]
    assert lab.cluster.node_monitors.remove(1, PEER)
    assert not lab.cluster.node_monitors.remove(1, PEER)
    lab.cluster.process_exited(2, CRASH, lab.now)
    lab.lose(peer)
    assert kinds(lab) == []


def test_monitoring_the_local_node_sends_no_nodedown(lab: Lab) -> None:
    lab.cluster.monitor_node(1, NAME)
    assert kinds(lab) == []
