"""The users of a board: random cards and edits, and watchers that check what they receive."""

import json
import selectors
import socket
import string
from collections.abc import Sequence
from contextlib import ExitStack, closing
from http.client import HTTPConnection
from random import Random
from time import monotonic, perf_counter
from typing import Any, NamedTuple, TypedDict
from uuid import uuid4

import jsonpatch
from websockets.client import ClientProtocol
from websockets.frames import Frame, Opcode
from websockets.uri import parse_uri

from scripts.benchmarks.remote.sides import Failed

# The seconds that a server may take to respond.
_TIMEOUT = 60.0


class Card(TypedDict):
    id: str
    text: str
    x: int
    y: int


class Edit(NamedTuple):
    """The seconds until the last watcher had an edit, and the bytes that each watcher received."""

    latency: float
    size: float


def _text(random: Random) -> str:
    """Return 1 to 60 words. Most texts are short."""
    count = min(60, 1 + int(random.expovariate(1 / 8)))
    words = (random.choices(string.ascii_lowercase, k=random.randint(2, 9)) for _ in range(count))
    return " ".join(map("".join, words))


def _card(random: Random) -> Card:
    x, y = random.randrange(4000), random.randrange(3000)
    return Card(id=random.randbytes(8).hex(), text=_text(random), x=x, y=y)


def _edited(card: Card, random: Random) -> Card:
    """Return the card at another position, or with another text."""
    card, new = card.copy(), _card(random)
    if random.random() < 0.7:
        card["x"], card["y"] = new["x"], new["y"]
    else:
        card["text"] = new["text"]
    return card


class Watcher:
    """A WebSocket to a board, with the `page` that its patches have produced.

    Its methods raise `Failed` if the server closes the connection, and `OSError` after a timeout.
    """

    def __init__(self, port: int, room: str, name: str) -> None:
        self.name = name
        self.page: Any = {"cards": {}, "names": []}
        self.socket = socket.create_connection(("127.0.0.1", port), _TIMEOUT)
        self._protocol = ClientProtocol(
            parse_uri(f"ws://127.0.0.1:{port}/boards/{room}?name={name}"), max_size=None
        )
        self._patches: list[bytes] = []
        self._protocol.send_request(self._protocol.connect())
        self._flush()

    def _flush(self) -> None:
        for data in self._protocol.data_to_send():
            self.socket.sendall(data)

    def read(self) -> None:
        """Wait for data, answer its pings, and keep its patches for `apply`."""
        data = self.socket.recv(1 << 16)
        self._protocol.receive_data(data)
        if not data or self._protocol.close_expected():
            reason = self._protocol.handshake_exc or self._protocol.close_rcvd
            raise Failed(f"the server has closed the connection of a watcher: {reason}")
        for event in self._protocol.events_received():
            # The empty patch is a heartbeat.
            if isinstance(event, Frame) and event.opcode is Opcode.TEXT and event.data != b"[]":
                self._patches.append(bytes(event.data))
        self._flush()

    def wait(self) -> None:
        """Wait until a patch has arrived."""
        deadline = monotonic() + _TIMEOUT
        while not self._patches:
            # Heartbeats keep the socket from timing out.
            if monotonic() > deadline:
                raise Failed("a watcher has received no patch")
            self.read()

    def apply(self) -> int:
        """Apply the patches that have arrived, and return their size in bytes."""
        patches, self._patches = self._patches, []
        for patch in patches:
            self.page = jsonpatch.apply_patch(self.page, json.loads(patch), in_place=True)
        return sum(map(len, patches))


class Board:
    """A new board with `size` random cards. Its methods raise `Failed` or `OSError`."""

    def __init__(self, port: int, room: str, size: int) -> None:
        self.watchers: list[Watcher] = []
        self._port, self._room = port, room
        self._random = Random(room)
        self._cards = {card["id"]: card for card in (_card(self._random) for _ in range(size))}
        with closing(self._connect()) as connection:
            self._send(connection, "PUT", {"cards": self._cards})
            _expect_success(connection)

    def _connect(self) -> HTTPConnection:
        return HTTPConnection("127.0.0.1", self._port, _TIMEOUT)

    def _send(self, connection: HTTPConnection, method: str, body: object) -> None:
        fields = {"Content-Type": "application/json", "Idempotency-Key": uuid4().hex}
        connection.request(method, f"/boards/{self._room}", json.dumps(body).encode(), fields)

    def join(self, count: int) -> None:
        """Connect watchers, and wait until each has all cards and all names."""
        # On a busy machine, the first watchers must answer pings before the last has joined.
        with closing(Crowd()) as crowd:
            for _ in range(count):
                name = f"user-{self._random.randrange(10**6)}"
                self.watchers.append(Watcher(self._port, self._room, name))
                self.watchers[-1].wait()
                crowd.add(self.watchers[-1:])
        for watcher in self.watchers:
            while len(watcher.page["names"]) < len(self.watchers):
                watcher.wait()
                watcher.apply()
        self.check()

    def check(self) -> None:
        """Raise `Failed` unless each watcher has exactly the cards and the names of the board."""
        names = sorted(watcher.name for watcher in self.watchers)
        for watcher in self.watchers:
            watcher.apply()
            if watcher.page["cards"] != self._cards or sorted(watcher.page["names"]) != names:
                raise Failed(f"a watcher of {self._room} has a wrong page")

    def edit(self, count: int, seed: int) -> list[Edit]:
        """Move or rewrite `count` random cards. Each edit waits for all watchers of the last.

        `seed` determines the new positions and texts, so that boards can get the same ones.
        """
        contents, ids = Random(seed), [*self._cards]
        edits: list[Edit] = []
        with closing(self._connect()) as connection:
            connection.connect()
            while len(edits) < count:
                old = self._cards[self._random.choice(ids)]
                card = _edited(old, contents)
                # Mesh sends nothing for an edit that changes nothing.
                if card != old:
                    edits.append(self._put(connection, card))
        return edits

    def edit_together(self, writers: int, count: int, seed: int) -> None:
        """Let each of `writers` connections edit `count` random cards, one after the other.

        The writers have different cards, so the order of their requests does not matter.
        """
        contents, ids = Random(seed), [*self._cards]
        shares = [ids[first::writers] for first in range(writers)]
        with ExitStack() as stack:
            connections = [stack.enter_context(closing(self._connect())) for _ in shares]
            for number in range(count):
                for connection, share in zip(connections, shares, strict=True):
                    card = _edited(self._cards[self._random.choice(share)], contents)
                    self._cards[card["id"]] = card
                    if number:
                        _expect_success(connection)
                    self._send(connection, "POST", card)
            for connection in connections:
                _expect_success(connection)

    def _put(self, connection: HTTPConnection, card: Card) -> Edit:
        self._cards[card["id"]] = card
        start = perf_counter()
        self._send(connection, "POST", card)
        for watcher in self.watchers:
            watcher.wait()
        latency = perf_counter() - start
        _expect_success(connection)
        size = sum(watcher.apply() for watcher in self.watchers)
        if any(watcher.page["cards"][card["id"]] != card for watcher in self.watchers):
            raise Failed(f"a watcher of {self._room} has received a wrong edit")
        return Edit(latency, size / len(self.watchers))

    def close(self) -> None:
        """Disconnect the watchers."""
        for watcher in self.watchers:
            watcher.socket.close()


def _expect_success(connection: HTTPConnection) -> None:
    response = connection.getresponse()
    body = response.read()
    if response.status != 204:
        raise Failed(f"a request has failed with status {response.status}: {body!r}")


class Crowd:
    """Idle watchers, which only answer pings."""

    def __init__(self) -> None:
        self._selector = selectors.DefaultSelector()

    def add(self, watchers: Sequence[Watcher]) -> None:
        """Add connected watchers, and answer the pings that the others have received."""
        for watcher in watchers:
            self._selector.register(watcher.socket, selectors.EVENT_READ, watcher)
        self._read(0)

    def _read(self, timeout: float) -> None:
        for key, _ in self._selector.select(timeout):
            key.data.read()

    def idle(self, seconds: float) -> None:
        """Answer pings for `seconds`."""
        deadline = monotonic() + seconds
        while (remaining := deadline - monotonic()) > 0:
            self._read(remaining)

    def close(self) -> None:
        """Stop reading."""
        self._selector.close()
