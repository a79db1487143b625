"""The builds and the players of `samples/lobby`, for deployments on local nodes and Kubernetes."""

import json
import shutil
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing, contextmanager
from http.client import HTTPConnection
from pathlib import Path
from typing import Any, Final

import jsonpatch
from websockets.exceptions import ConnectionClosed, InvalidHandshake
from websockets.sync.client import ClientConnection, connect

SAMPLE: Final = Path(__file__).parents[2] / "samples" / "lobby"

ROOMS: Final = [f"room-{number}" for number in range(12)]

FAILURES: Final = ("loses its state", "lose their state", "panic", "dropped")
"""The strings with which a node would log a failed request or a lost state."""

_TIMEOUT = 60
_GOING_AWAY = 1001

Edits = tuple[tuple[str, str], ...]
"""The differences between `rooms.mpl` and another build of it, as pairs of old and new text."""

_FIELDS = "  scores :: Map<String, Int> = %{}\n"
_INIT = "Game { node: Node.self() }"
_TAP = "%{game | scores}"

OPTIONAL_FIELD: Final[Edits] = (
    (_FIELDS, _FIELDS + "  last_player :: String? = None\n"),
    (_TAP, "%{game | scores, last_player: Some(player)}"),
)

REQUIRED_FIELD: Final[Edits] = (
    (_FIELDS, _FIELDS + "  last_player :: String\n"),
    (_INIT, 'Game { node: Node.self(), last_player: "" }'),
    (_TAP, "%{game | scores, last_player: player}"),
)
"""A build that cannot read the states of the sample."""

_TABLE = """struct Table do
  node :: String
  seconds :: Int = 0
  scores :: Map<String, Int> = %{}
  last_player :: String
end

pub struct Page do"""

_INIT_AND_UPGRADE = """Table { node: Node.self(), last_player: "" }
  end

  fn upgrade(old :: Game) do
    Table { node: old.node, seconds: old.seconds, scores: old.scores, last_player: "" }"""

_PAGE_OF_TABLE = """let Table { node, seconds, scores, last_player } = game
    Page { game: Game { node, seconds, scores, last_player: Some(last_player) }, players }"""

UPGRADE: Final[Edits] = (
    OPTIONAL_FIELD[0],
    ("pub struct Page do", _TABLE),
    (_INIT, _INIT_AND_UPGRADE),
    (_TAP, "%{game | scores, last_player: player}"),
    ("Page { game, players }", _PAGE_OF_TABLE),
)
"""A build that adds the same required field to a new type, and converts the old states."""


def write_lobby(directory: Path, edits: Edits = ()) -> Path:
    """Copy the sample into `directory`, and apply `edits`."""
    ignored = shutil.ignore_patterns("*.test.mpl", "target", ".*")
    shutil.copytree(SAMPLE, directory, ignore=ignored, dirs_exist_ok=True)
    text = (directory / "rooms.mpl").read_text()
    for old, new in edits:
        assert text.count(old) == 1, f"rooms.mpl must contain {old!r} once"
        text = text.replace(old, new)
    (directory / "rooms.mpl").write_text(text)
    return directory


class Player:
    """A player that waits for each tap to raise its score. It reconnects and retries like the page.

    Attributes:
        score: The last score that the watch has reported.
        taps: The number of taps that the room has accepted.
        closes: The number of sockets that the server has closed, by close code.
        page: The last value of the watch.
    """

    def __init__(self, room: str, name: str) -> None:
        self.room, self.name = room, name
        self.score = self.taps = 0
        self.closes = Counter[int]()
        self.page: Any = None
        self.hosts: set[str] = set()
        self._target = f"/play?room={room}&player={name}"

    def play(self, address: Callable[[], str], is_over: threading.Event) -> None:
        """Tap until `is_over` is set. `address` returns the `host:port` for each connection.

        Raises `AssertionError` if a call fails, or if the room loses or repeats a tap.
        """
        while not is_over.wait(0.05):
            try:
                socket = connect(
                    f"ws://{address()}{self._target}", proxy=None, open_timeout=_TIMEOUT
                )
            except OSError, InvalidHandshake, ConnectionClosed:
                continue
            with socket:
                try:
                    self._await_score(socket)
                    while not is_over.wait(0.1):
                        self._tap(address)
                        self._await_score(socket)
                except ConnectionClosed as closed:
                    self.closes[closed.rcvd.code if closed.rcvd else 1006] += 1

    def _tap(self, address: Callable[[], str]) -> None:
        deadline = time.monotonic() + _TIMEOUT
        headers = {"Idempotency-Key": str(self.taps)}
        while True:
            try:
                with closing(HTTPConnection(address(), timeout=_TIMEOUT)) as connection:
                    connection.request("POST", self._target, headers=headers)
                    status = connection.getresponse().status
                break
            except OSError as error:
                assert time.monotonic() < deadline, f"{self.room} is unreachable: {error}"
                time.sleep(0.05)
        assert status == 204, f"a tap in {self.room} has the status {status}"
        self.taps += 1

    def _await_score(self, socket: ClientConnection) -> None:
        deadline = time.monotonic() + _TIMEOUT
        while True:
            self.page = jsonpatch.apply_patch(self.page, json.loads(socket.recv(_TIMEOUT)))
            self.hosts.add(self.page["game"]["node"])
            self.score = self.page["game"]["scores"].get(self.name, 0)
            if self.score == self.taps and self.name in self.page["players"]:
                return
            is_pending = self.score <= self.taps and time.monotonic() < deadline
            assert is_pending, f"{self.name} has tapped {self.taps} times: {self.page}"


class Game:
    """Two players in each room."""

    def __init__(self) -> None:
        self.players = [Player(room, name) for room in ROOMS for name in ("ann", "bob")]
        self._loops: list[Future[None]] = []

    @contextmanager
    def playing(self, address: Callable[[], str]) -> Iterator[None]:
        """Let all players tap from before the block until after it."""
        with self.connecting(address):
            self.await_points()
            yield

    @contextmanager
    def connecting(self, address: Callable[[], str]) -> Iterator[None]:
        """Let all players tap as soon as they can connect, and until after the block."""
        is_over = threading.Event()
        with ThreadPoolExecutor(len(self.players)) as pool:
            self._loops = [pool.submit(player.play, address, is_over) for player in self.players]
            try:
                yield
                self.await_points()
            finally:
                is_over.set()
        for loop in self._loops:
            loop.result()

    def await_points(self) -> None:
        """Wait until each player has scored again."""
        deadline = time.monotonic() + 2 * _TIMEOUT
        goals = [player.score + 2 for player in self.players]
        for player, goal, loop in zip(self.players, goals, self._loops, strict=True):
            while player.score < goal:
                assert not loop.done(), f"{player.room}: {loop.exception()!r}"
                assert time.monotonic() < deadline, f"{player.room} does not answer"
                time.sleep(0.05)

    def check_undisturbed(self) -> str:
        """Check that no socket has closed. Return a summary."""
        for player in self.players:
            assert not player.closes, f"{player.room}: {player.closes}"
        points = sum(player.score for player in self.players)
        return f"{len(ROOMS)} rooms kept {points:,} points; no socket closed"

    def check_deployment(self) -> str:
        """Check that all nodes were replaced with the changed build. Return the observations."""
        for player in self.players:
            # A failed watch would close the socket with the code 1011.
            assert player.closes.keys() == {_GOING_AWAY}, f"{player.room}: {player.closes}"
            assert len(player.hosts) > 1, f"{player.room} has not moved"
            assert player.page["game"].get("last_player"), f"{player.room} runs the old build"
        points = sum(player.score for player in self.players)
        closes = sum(player.closes.total() for player in self.players)
        return f"{len(ROOMS)} rooms kept {points:,} points; no call failed; {closes} reconnections"
