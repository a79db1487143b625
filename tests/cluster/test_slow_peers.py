"""Backpressure between nodes.

A peer that stops reading blocks only the processes that send to it. A peer that is merely slower
than its senders stays connected.
"""

import signal
from collections.abc import Callable

import pytest

from tests.cluster.mesh_programs import Program

pytestmark = pytest.mark.slow

Run = Callable[..., Program]


def test_backpressure_suspends_only_the_flooding_process(run: Run) -> None:
    victim, bystander = run("flood"), run("flood")
    name, other = victim.first_line(), bystander.first_line()
    sender = run("flood", "sender@127.0.0.1:0", name, other)
    sender.expect("0 0")
    victim.process.send_signal(signal.SIGSTOP)
    sender.write("flood")

    def until_parked() -> None:
        # The process runs again whenever the OS grows the socket's buffer.
        sender.write("what")
        while sender.match("what (.*)").group(1) != "waiting":
            sender.write("what")

    until_parked()
    # Another process can still exchange messages with a third node.
    for number in range(3):
        sender.write(f"hello {number}")
        sender.expect(f"hello {number}")
    until_parked()
    assert "flooded" not in sender.output
    victim.process.send_signal(signal.SIGCONT)
    sender.expect("flooded")
    sender.expect("20000 items in order")
    victim.expect("20000 items")
    assert victim.output == [name, "20000 items"]
    assert victim.errors == bystander.errors == sender.errors == []


def test_blocked_sender_resumes_when_the_peer_is_lost(run: Run) -> None:
    victim, bystander = run("flood"), run("flood")
    name, other = victim.first_line(), bystander.first_line()
    sender = run("flood", "sender@127.0.0.1:0", name, other)
    sender.expect("0 0")
    victim.process.send_signal(signal.SIGSTOP)
    sender.write("flood")
    sender.write("what")
    while sender.match("what (.*)").group(1) != "waiting":
        sender.write("what")
    victim.process.kill()
    # The remaining messages are dropped.
    sender.expect("flooded")
    sender.error(f"lost {name}")
    sender.write("hello")
    sender.expect("hello")


def test_messages_sent_before_node_stop_are_delivered(run: Run) -> None:
    victim, bystander = run("flood"), run("flood")
    name, other = victim.first_line(), bystander.first_line()
    sender = run("flood", "sender@127.0.0.1:0", name, other)
    sender.expect("0 0")
    sender.write("leave")
    sender.expect("left 0")
    victim.expect("5000 items")
    assert victim.unseen() == []


def test_concurrent_large_requests_wait_for_buffer_space(run: Run) -> None:
    served = run("crowd")
    name = served.first_line()
    crowd = run("crowd", name)
    crowd.expect("connected 0")
    for what, outcome in (
        ("call", "Ok(8388608)"),
        ("spawn", "started true"),
        ("both", "same true"),
        ("watch", "0123456789abcdef"),
    ):
        crowd.write(what)
        crowd.expect(f"all: {outcome}")
    # Time spent waiting for buffer space counts towards the call timeout.
    served.process.send_signal(signal.SIGSTOP)
    crowd.write("hurry")
    crowd.expect("all: Err(timeout)")
    served.process.send_signal(signal.SIGCONT)
    crowd.write("call")
    crowd.expect("all: Ok(8388608)")
    assert crowd.unseen() == crowd.errors == []
    assert not [line for line in served.errors if "lost" in line]
