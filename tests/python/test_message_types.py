"""A `DateTime` or `Json` in a message reaches Python as such, or reading it is an error."""

from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from queue import SimpleQueue
from typing import Any

import pytest

import meshc.importer
from meshrt.process.core.message_types import portable
from meshrt.python import Inbox, Mismatch, receive, send, start, subscribe
from tests.support.python_host import python_host

AT = datetime(2024, 1, 2, tzinfo=UTC)


@pytest.fixture(scope="module")
def messages(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    with python_host(tmp_path_factory.mktemp("host")):
        yield meshc.importer.install(Path(__file__).parent / "values" / "messages.mpl")


class Actor:
    """An async function that keeps each message, or the error of reading it, for `get`."""

    def __init__(self) -> None:
        self._received: SimpleQueue[Any] = SimpleQueue()

    async def run(self) -> None:
        while True:
            try:
                self._received.put(await receive())
            except Mismatch as failure:
                self._received.put(failure)

    def get(self, timeout: int) -> Any:
        if isinstance(message := self._received.get(timeout=timeout / 1000), Mismatch):
            raise message
        return message


@pytest.fixture(params=["inbox", "start", "spawn"])
def mailbox(request: pytest.FixtureRequest, messages: Any) -> tuple[Any, Any]:
    """Return the untyped pid of a mailbox that Python reads, and its reader."""
    if request.param == "inbox":
        inbox = Inbox()
        return inbox.pid, inbox
    actor = Actor()
    return (start if request.param == "start" else messages.direct)(actor.run), actor


def test_message_has_the_type_of_its_send(messages: Any, mailbox: Any) -> None:
    pid, reader = mailbox
    messages.tell_all(pid, AT, [1])
    at, number, parts, box, json = (reader.get(60_000) for _ in range(5))
    assert (at, number, parts, box.value, json) == (AT, 7, ([1], "1", [AT], {"a": [1]}), AT, [1])


def test_actor_that_has_not_started_gets_the_type(messages: Any) -> None:
    actor = Actor()
    messages.tell_new_actor(actor.run, AT)
    assert actor.get(60_000) == AT


def test_message_from_python_keeps_its_values(messages: Any, mailbox: Any) -> None:
    pid, reader = mailbox
    send(pid, [AT, 1, messages.Box(AT)])
    at, number, box = reader.get(60_000)
    assert (at, number, box.value) == (AT, 1, AT)


def test_typed_handle_supplies_the_type(messages: Any) -> None:
    actor = Actor()
    send(messages.typed(messages.direct(actor.run)), {"a": 1})
    assert actor.get(60_000) == {"a": 1}


def test_generic_function_can_send_a_number(messages: Any, mailbox: Any) -> None:
    pid, reader = mailbox
    messages.relay_number(pid)
    assert reader.get(60_000) == 1


def test_generic_function_supplies_the_type_of_its_call(messages: Any, mailbox: Any) -> None:
    pid, reader = mailbox
    messages.relay_all(pid, AT, [1])
    assert [reader.get(60_000) for _ in range(6)] == [AT, (1, [1]), (1, "2"), 3, AT, AT]
    messages.forward(pid, AT)
    assert reader.get(60_000) == AT


def test_forwarder_of_untyped_messages_does_not_guess(messages: Any) -> None:
    inbox = Inbox()
    single, chain = messages.untyped_forwarders(inbox.pid)
    send(single, 1)
    assert inbox.get(60_000) == 1
    send(chain, AT)
    messages.forward_in_job(inbox.pid, AT)
    for _ in range(2):
        with pytest.raises(Mismatch, match="could be a DateTime"):
            inbox.get(60_000)


def test_closure_of_a_forwarder_does_not_guess(messages: Any) -> None:
    inbox = Inbox()
    messages.delegate(inbox.pid, AT)
    with pytest.raises(Mismatch, match="could be a DateTime"):
        inbox.get(60_000)


def test_timer_function_as_a_value_supplies_the_type(messages: Any) -> None:
    inbox = Inbox()
    messages.tell_later(inbox.pid, AT)
    assert inbox.get(60_000) == AT


def test_actor_with_a_generic_pid_can_forward_numbers_and_strings(messages: Any) -> None:
    inbox = Inbox()
    messages.echo_both(inbox.pid)
    assert (inbox.get(60_000), inbox.get(60_000)) == (1, "2")


def test_generic_handler_supplies_the_type(messages: Any) -> None:
    inbox = Inbox()
    messages.deliver(inbox.pid, AT)
    assert (inbox.get(60_000), inbox.get(60_000)) == (True, AT)


def test_name_supplies_its_type(messages: Any) -> None:
    actor = Actor()
    pid = messages.direct(actor.run)
    assert messages.register(pid)
    send(messages.times_name().pid, AT)
    messages.relay_number(pid)
    assert (actor.get(60_000), actor.get(60_000)) == (AT, 1)


@pytest.mark.parametrize("is_boxed", [False, True])
def test_untyped_send_from_python_loses_no_type(messages: Any, is_boxed: bool) -> None:
    actor = Actor()
    pid = messages.indirect(actor.run)
    send(pid, 1)
    assert actor.get(60_000) == 1
    send(pid, [messages.Box(AT) if is_boxed else AT])
    with pytest.raises(Mismatch, match="could be a DateTime"):
        actor.get(60_000)[0].value  # noqa: B018 - a field is converted when it is read


@pytest.mark.parametrize(
    ("type_", "expected"),
    [
        (
            ("Tuple", "Json", ("Pid", ("Object", "a.B", "m"))),
            ("Tuple", "Json", ("Pid", None)),
        ),
        (("List", ("Custom", print, print)), ("List", None)),
        ((1, (), b""), (None, None, None)),
    ],
)
def test_descriptor_of_a_peer_names_no_code(type_: object, expected: object) -> None:
    assert portable(type_) == expected


def test_descriptor_of_a_peer_may_have_any_depth() -> None:
    type_: object = "Json"
    for _ in range(100_000):
        type_ = ("List", type_)
    assert "Message" in repr(portable(type_))


def test_value_of_unknown_type_is_an_error(messages: Any, mailbox: Any) -> None:
    pid, reader = mailbox
    messages.publish(pid, AT)
    with pytest.raises(Mismatch, match="could be a DateTime"):
        reader.get(60_000)


def test_generic_sender_uses_the_type_of_the_mailbox(messages: Any) -> None:
    times, counts = Inbox(), Inbox()
    messages.relay_typed(times.pid, AT)
    messages.relay_count(counts.pid)
    assert (times.get(60_000), counts.get(60_000)) == ((1, AT), 1)


def test_mailbox_that_mesh_could_also_read_does_not_guess(messages: Any) -> None:
    actor = Actor()
    messages.tell_all(messages.indirect(actor.run), AT, 1)
    with pytest.raises(Mismatch, match="could be a DateTime"):
        actor.get(60_000)
    assert messages.to_job(AT) == AT


def test_subscription_has_the_type_of_its_group(messages: Any) -> None:
    with subscribe(messages.times()) as subscription:
        messages.times().publish(AT)
        assert subscription.get(60_000) == AT
