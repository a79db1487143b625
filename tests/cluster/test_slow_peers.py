"""A peer that reads nothing holds up who sends to it, and nobody else; one that is only slower than
all that wants to send to it is not lost."""

from __future__ import annotations

import signal
from collections.abc import Callable

from tests.cluster.mesh_programs import Program

Run = Callable[..., Program]


def test_only_the_process_that_floods_is_suspended(run: Run) -> None:
    victim, bystander = run("flood"), run("flood")
    name, other = victim.first_line(), bystander.first_line()
    sender = run("flood", "sender@127.0.0.1:0", name, other)
    sender.expect("0 0")
    victim.process.send_signal(signal.SIGSTOP)
    sender.write("flood")
    # It is not busy: it waits.
    sender.write("what")
    while sender.match("what (.*)").group(1) != "waiting":
        sender.write("what")
    # Meanwhile another process talks with another node.
    for number in range(3):
        sender.write(f"hello {number}")
        sender.expect(f"hello {number}")
    sender.write("what")
    sender.expect("what waiting")
    assert "flooded" not in sender.output
    victim.process.send_signal(signal.SIGCONT)
    sender.expect("flooded")
    sender.expect("200000 items in order")
    victim.expect("200000 items")
    assert victim.output == [name, "200000 items"]
    assert victim.errors == bystander.errors == sender.errors == []


def test_a_process_that_waits_for_a_peer_goes_on_when_the_peer_is_lost(run: Run) -> None:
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
    # What it sends now goes nowhere.
    sender.expect("flooded")
    sender.error(f"lost {name}")
    sender.write("hello")
    sender.expect("hello")


def test_what_was_sent_before_a_node_leaves_arrives(run: Run) -> None:
    victim, bystander = run("flood"), run("flood")
    name, other = victim.first_line(), bystander.first_line()
    sender = run("flood", "sender@127.0.0.1:0", name, other)
    sender.expect("0 0")
    sender.write("leave")
    sender.expect("left 0")
    victim.expect("5000 items")
    assert victim.unseen() == []


def test_who_has_too_much_to_say_at_once_waits(run: Run) -> None:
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
    # The wait counts towards the time limit of a call.
    served.process.send_signal(signal.SIGSTOP)
    crowd.write("hurry")
    crowd.expect("all: Err(timeout)")
    served.process.send_signal(signal.SIGCONT)
    crowd.write("call")
    crowd.expect("all: Ok(8388608)")
    assert crowd.unseen() == crowd.errors == []
    assert not [line for line in served.errors if "lost" in line]
