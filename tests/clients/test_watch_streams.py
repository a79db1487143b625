"""The flow control of a client's subscription, and the limits of a token, without a network."""

from collections.abc import Callable, Generator, Iterator
from concurrent.futures import Future
from importlib import import_module
from pathlib import Path
from queue import SimpleQueue
from types import SimpleNamespace
from typing import Any, Final

import pytest

import meshc.importer
from meshrt.cluster.clients.gateway.operations import RequestFailed
from meshrt.cluster.terms.stored import decode_term, encode_term
from meshrt.cluster.watches import allowance
from meshrt.cluster.watches.allowance import Allowance
from meshrt.cluster.watches.streams import Event, Receiver, Sender
from meshrt.process.core.process import PROCESSES, Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.suspending import Suspending
from meshrt.process.observe.process_info import position
from meshrt.python import MeshPanic, running
from meshrt.python.hosting.inbound_calls import in_process, submit
from meshrt.values import List
from meshrt.values.changes import Kind, diff
from tests.cluster.store_cluster import wait_until
from tests.support.python_host import python_host

BOARDS: Final = Path(__file__).with_name("boards")


@pytest.fixture(scope="module")
def package(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    with python_host(tmp_path_factory.mktemp("host")):
        yield meshc.importer.install(BOARDS)


@pytest.fixture
def board(package: Any) -> Iterator[Any]:
    """The sharded service, whose keys run in this program."""
    with running():
        yield package.Board


def page_of(key: str, *presence: str) -> Any:
    return import_module("mesh.main").Board_page(key, presence=presence)


def in_scheduler(function: Callable[..., Any], *arguments: object) -> Any:
    return in_process(lambda result: result, function, *arguments)


class Stream:
    """A sender for the page of `key`, and a subscription that shows when it has had a change."""

    def __init__(self, board: Any, key: str) -> None:
        self.events: SimpleQueue[Event] = SimpleQueue()
        self.sizes: list[int] = []
        self.has_room = True
        self._board, self._key = board, key
        self._sender = Sender(
            self.events.put, lambda: self.has_room, lambda data: self.sizes.append(len(data))
        )
        submit(lambda _result: None, Suspending(self._sender.run), page_of(key))
        self.first = self.take()
        self._pages = board.page(key)
        next(self._pages)

    def put(self, id_: str, text: str) -> None:
        self._board.put(self._key, id_, text)
        next(page for page in self._pages if page.cards.get(id_) == text)

    def ask(self, wants_whole: bool = False) -> None:
        in_scheduler(self._sender.ask, wants_whole)

    def take(self) -> Any:
        return self.events.get(timeout=60)


def test_sender_keeps_changes_until_they_are_wanted_and_there_is_room(board: Any) -> None:
    board.put("red", "large", "x" * 100_000)
    stream = Stream(board, "red")
    assert len(stream.first) > 100_000
    stream.put("a", "milk")
    stream.put("b", "tea")
    assert stream.events.empty()
    stream.has_room = False
    stream.ask()
    stream.put("c", "jam")
    assert stream.events.empty()
    stream.has_room = True
    steps = stream.take()
    assert len(steps) == 3 and sum(map(len, steps)) < 200
    stream.ask(wants_whole=True)
    assert len(decode_term(stream.take()).cards) == 4


def test_sender_drops_changes_that_outgrow_the_value(board: Any) -> None:
    stream = Stream(board, "red")
    for letter in "abcdef":
        stream.put("card", letter * 3000)
    stream.ask()
    assert decode_term(stream.take()).cards["card"] == "f" * 3000


def test_sender_measures_a_value_that_grows_while_nothing_is_read(board: Any) -> None:
    stream = Stream(board, "red")
    for number in range(32):
        stream.put(f"{number}", "x" * 3000)
    assert stream.sizes[-1] > 16 * 3000 and len(stream.sizes) < 8


def receiver_with(asked: list[bool]) -> Receiver:
    watch: Any = SimpleNamespace(definition=SimpleNamespace(title="Board.page"))
    receiver = Receiver(watch)
    receiver.ask = asked.append
    return receiver


def deliver(receiver: Receiver, *events: Event) -> Any:
    """Return the value after some events, or None if it is not new."""
    for event in events:
        receiver.on_event(event)
    update = receiver.poll()
    return update and update.value


def step(old: object, new: object) -> bytes:
    return encode_term(List.adopt([*diff(old, new)]))


def test_receiver_skips_to_the_last_value_and_asks_only_when_it_has_none() -> None:
    asked: list[bool] = []
    receiver = receiver_with(asked)
    assert deliver(receiver) is None
    assert deliver(receiver, encode_term(1), (step(1, 2), step(2, 3))) == 3
    assert asked == []
    assert deliver(receiver) is deliver(receiver) is None and asked == [False]
    # Neither an undone change nor the first event of another gateway is a new value.
    assert deliver(receiver, (step(3, 4), step(4, 3))) is deliver(receiver, encode_term(3)) is None
    assert asked == [False] * 3


def test_receiver_recovers_from_events_of_another_build(caplog: pytest.LogCaptureFixture) -> None:
    asked: list[bool] = []
    receiver = receiver_with(asked)
    assert deliver(receiver, encode_term(0)) is not None
    misfit = encode_term(List.of((int(Kind.DELETE), "missing")))
    assert deliver(receiver, (misfit,), (step(1, 2),)) is None and asked == [True]
    assert caplog.text == ""
    for _ in range(2):
        assert deliver(receiver, b"\xc1") is deliver(receiver, (step(1, 2),)) is None
    assert asked == [True, False, True, False, True]
    assert caplog.text.count("Board.page is waiting: this build cannot read the value") == 1
    assert deliver(receiver, encode_term(7)) == 7


class Admission:
    """A process that asks `limits` for the page of `key`, and stays until `leave`."""

    def __init__(self, limits: Allowance, key: str) -> None:
        self.outcome: Future[None] = Future()

        def run(me: Process) -> Generator[Any, Any]:
            try:
                yield from limits.admit(me, page_of(key))
            except RequestFailed as failure:
                self.outcome.set_exception(failure)
                return
            self.outcome.set_result(None)
            while True:
                yield from me.receive()

        self.leave = submit(lambda _result: None, Suspending(run)).cancel

    def is_admitted(self) -> bool:
        """Return whether it has been admitted, once the processes that are ready have run."""
        in_scheduler(lambda: None)
        return self.outcome.done() and self.outcome.exception() is None


@pytest.fixture
def limits(board: Any, monkeypatch: pytest.MonkeyPatch) -> Allowance:
    """An allowance with room for one value that has not arrived, and for some small ones."""
    monkeypatch.setattr(allowance, "MAX_VALUES", allowance.UNMEASURED + (1 << 20))
    return Allowance("web")


def test_allowance_admits_a_new_value_when_the_previous_one_is_small(limits: Allowance) -> None:
    first, equal, other = (Admission(limits, key) for key in "aab")
    assert first.is_admitted() and equal.is_admitted() and not other.is_admitted()
    in_scheduler(limits.measure, page_of("a"), encode_term("small"))
    other.outcome.result(30)
    with pytest.raises(MeshPanic, match="the watches of the token `web` have more than 17 MiB"):
        in_scheduler(limits.measure, page_of("a"), encode_term("x" * (1 << 20)))


def test_allowance_measures_a_value_whose_subscriber_has_left(
    board: Any, limits: Allowance, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(allowance, "PATIENCE", 1)
    board.put("large", "card", "x" * (1 << 20))
    for key in "small", "large":
        admission = Admission(limits, key)
        admission.outcome.result(30)
        admission.leave()
    with pytest.raises(RequestFailed, match="distinct values"):
        Admission(limits, "other").outcome.result(30)
    monkeypatch.setattr(allowance, "SWEEP_INTERVAL", 0)
    monkeypatch.setattr(allowance, "PATIENCE", 60_000)
    again = Admission(limits, "large")
    again.outcome.result(30)
    again.leave()
    Admission(limits, "other").outcome.result(30)


def test_allowance_keeps_the_charge_for_a_subscriber_that_returns(limits: Allowance) -> None:
    first = Admission(limits, "a")
    first.outcome.result(30)
    in_scheduler(limits.measure, page_of("a"), encode_term("small"))
    (charge,) = limits._charges.values()
    first.leave()
    wait_until(lambda: charge.timer is not None, "the release is scheduled")
    release = charge.timer
    Admission(limits, "a").outcome.result(30)
    assert release is not None and release.action is None


def test_presence_returns_after_its_process_is_killed(board: Any) -> None:
    def rosters() -> list[Process]:
        label = "presence of Board.page"
        return [process for process in PROCESSES.values() if getattr(process, "label", "") == label]

    with board.page("red", presence="ann") as page:
        next(page)
        (killed,) = in_scheduler(rosters)
        in_scheduler(killed.interrupt, KILLED)
        wait_until(lambda: in_scheduler(rosters) not in ([], [killed]), "the roster has restarted")
        wait_until(lambda: board.page("red").get().names == ["ann"], "Ann is present")


def test_processes_of_a_watch_have_labels(board: Any) -> None:
    def labels() -> set[str]:
        return {getattr(process, "label", "") for process in PROCESSES.values()}

    with board.page("red", presence="ann") as page:
        next(page)
        kinds = "Python's subscription to", "poller of", "presence of", "presence monitor of"
        wanted = {f"{kind} Board.page" for kind in kinds}
        wait_until(lambda: wanted <= in_scheduler(labels), "the processes have labels")


def test_idle_key_is_not_shown_in_the_handler_of_its_polls(board: Any, package: Any) -> None:
    def files() -> list[str]:
        return [position(process)[1] for process in PROCESSES.values()]

    package.Lobby.guests(1).get()
    assert [file for file in in_scheduler(files) if "watches.py" in file] == []
