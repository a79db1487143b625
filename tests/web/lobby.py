"""The builds and the players of `samples/lobby`, for deployments on local nodes and Kubernetes."""

from __future__ import annotations

import json
import shutil
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Final

from websockets.exceptions import ConnectionClosed, InvalidHandshake
from websockets.sync.client import ClientConnection, connect

SAMPLE: Final = Path(__file__).parents[2] / "samples" / "lobby"

ROOMS: Final = [f"room-{number}" for number in range(12)]

FAILURES: Final = ("cannot join", "loses its state", "lose their state", "panic", "dropped")
"""The strings with which a node would log a failed request or a lost state."""

_TIMEOUT = 60
_GOING_AWAY = 1001

Edits = tuple[tuple[str, str], ...]
"""The differences between `rooms.mpl` and another build of it, as pairs of old and new text."""

OPTIONAL_FIELD: Final[Edits] = (
    ("end deriving(Json)", "  last_player :: String? = None\nend deriving(Json)"),
    ("%{board | scores}", "%{board | scores, last_player: Some(player)}"),
)

REQUIRED_FIELD: Final[Edits] = (
    ("end deriving(Json)", "  last_player :: String\nend deriving(Json)"),
    ("Board { room: room }", 'Board { room: room, last_player: "" }'),
    ("%{board | scores}", "%{board | scores, last_player: player}"),
)
"""A build that cannot read the states of the sample."""

_TABLE = """end

struct Table do
  room :: String
  seconds :: Int = 0
  scores :: Map<String, Int> = %{}
  last_player :: String
end deriving(Json)"""

_INIT_AND_UPGRADE = """Table { room: room, last_player: "" }
  end

  fn upgrade(old :: Board) do
    Table { room: old.room, seconds: old.seconds, scores: old.scores, last_player: "" }"""

UPGRADE: Final[Edits] = (
    ("end deriving(Json)", _TABLE),
    ("(board :: Board) -> Board", "(board :: Table) -> Table"),
    ("Board { room: room }", _INIT_AND_UPGRADE),
    ("%{board | scores}", "%{board | scores, last_player: player}"),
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
    """A player that waits for each tap to raise its score, and reconnects like the page.

    If the room loses its state, the score does not rise, and the player times out.

    Attributes:
        score: The highest score that the room has published.
        taps: The number of taps that were sent. The last one on a closed socket may be lost.
        closes: The number of sockets that the server has closed, by close code.
        update: The last message of the room.
    """

    def __init__(self, room: str, name: str) -> None:
        self.room, self.name = room, name
        self.score = self.taps = 0
        self.closes = Counter[int]()
        self.update: dict[str, Any] = {}
        self.hosts: set[str] = set()

    def play(self, address: Callable[[], str], is_over: threading.Event) -> None:
        """Tap until `is_over` is set. `address` returns the `host:port` for each connection."""
        while not is_over.wait(0.05):
            url = f"ws://{address()}/play?room={self.room}&player={self.name}"
            try:
                socket = connect(url, proxy=None, open_timeout=_TIMEOUT)
            except (OSError, InvalidHandshake, ConnectionClosed):
                continue
            with socket:
                try:
                    self._await_score(socket, self.score)
                    while not is_over.wait(0.1):
                        self.taps += 1
                        socket.send("tap")
                        self._await_score(socket, self.score + 1)
                except ConnectionClosed as closed:
                    self.closes[closed.rcvd.code if closed.rcvd else 1006] += 1

    def _await_score(self, socket: ClientConnection, goal: int) -> None:
        deadline = time.monotonic() + _TIMEOUT
        score = -1
        while score < goal:
            assert time.monotonic() < deadline, f"{self.name} had {self.score}: {self.update}"
            self.update = json.loads(socket.recv(_TIMEOUT))
            self.hosts.add(self.update["node"])
            score = self.update["board"]["scores"].get(self.name, -1)
        self.score = score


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
        """Check that no socket has closed, as it would after a failed call. Return a summary."""
        for player in self.players:
            assert not player.closes, f"{player.room}: {player.closes}"
        points = sum(player.score for player in self.players)
        return f"{len(ROOMS)} rooms kept {points:,} points; no socket closed"

    def check_deployment(self) -> str:
        """Check that all nodes were replaced with the changed build. Return the observations."""
        for player in self.players:
            # A failed call would crash the socket's owner, which has the code 1011.
            assert player.closes.keys() == {_GOING_AWAY}, f"{player.room}: {player.closes}"
            assert player.taps - player.closes.total() <= player.score <= player.taps
            assert len(player.hosts) > 1, f"{player.room} has not moved"
            assert player.update["board"].get("last_player"), f"{player.room} runs the old build"
        points = sum(player.score for player in self.players)
        closes = sum(player.closes.total() for player in self.players)
        return f"{len(ROOMS)} rooms kept {points:,} points; no call failed; {closes} reconnections"
