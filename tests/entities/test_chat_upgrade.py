"""The chat sample changes the type of its state and rolls back, on three nodes with PostgreSQL.

No client repeats a request. Only the watcher reconnects, when its node closes the socket.
"""

import os
import random
import signal
import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, suppress
from pathlib import Path

import jsonpatch
import pytest
from websockets.exceptions import ConnectionClosedOK
from websockets.sync.client import connect

from tests.cluster.mesh_programs import TIMEOUT, Program, describe_all, killing_programs
from tests.cluster.store_cluster import wait_until
from tests.entities import chat_builds
from tests.entities.rolling_update import enlist, start
from tests.support import forking
from tests.support.conda_forge import Missing
from tests.support.postgres.server import temporary_server
from tests.support.proxy import Balancer
from tests.web.chat import PAGE_SIZE, SAMPLE, Chat, Message

pytestmark = pytest.mark.external

MESSAGES = 50_000
NODES = 3


class Users:
    """Clients that check each answer against the history from before the first deployment."""

    def __init__(self, port: int, history: list[Message]) -> None:
        self.port = port
        self.history = history
        self.said: list[str] = []
        self.watched: list[Message] = []
        self.counts: Counter[str] = Counter()
        self.stop = threading.Event()
        self._random = random.Random(0)

    def write(self, chat: Chat) -> None:
        text = f"New message {len(self.said)}"
        assert chat.say(text, user="writer") == (204, "")
        self.said.append(text)
        assert chat.page()[0]["text"] == text

    def scroll_back(self, chat: Chat) -> None:
        stop = self._random.randrange(len(self.history))
        expected = self.history[max(stop - PAGE_SIZE, 0) : stop]
        assert chat.page(before=self.history[stop]["id"]) == expected[::-1]

    def search(self, chat: Chat) -> None:
        text = f"of author {self._random.randrange(100)}."
        expected = [message for message in self.history if text in message["text"]]
        assert chat.page(text=text) == expected[::-1][:PAGE_SIZE]

    def query_view(self, chat: Chat) -> None:
        at_least = len(self.history) + len(self.said)
        (lobby,) = chat.get("rooms")
        assert at_least <= int(lobby["messages"]) <= len(self.history) + len(self.said) + 1

    def repeat(self, action, pause: float) -> None:
        with closing(Chat(self.port)) as chat:
            while not self.stop.wait(pause):
                action(chat)
                self.counts[action.__name__] += 1

    def watch(self) -> None:
        while not self.stop.is_set():
            url = f"ws://127.0.0.1:{self.port}/api/live"
            with (
                suppress(ConnectionClosedOK),
                connect(url, proxy=None, open_timeout=TIMEOUT) as socket,
            ):
                value = None
                while not self.stop.is_set():
                    with suppress(TimeoutError):
                        if (patch := socket.recv(0.2)) != '"waiting"':
                            value = jsonpatch.apply_patch(value, patch)
                            self._check_watched(value["messages"])

    def _check_watched(self, messages: list[Message]) -> None:
        newest = messages[0]["id"]
        assert not self.watched or newest >= self.watched[0]["id"]
        old = [message for message in messages if message["id"] < MESSAGES]
        new = [f"New message {number}" for number in range(newest + 1 - MESSAGES)][-PAGE_SIZE:]
        assert [message["text"] for message in messages[: len(new)]] == new[::-1]
        assert old == self.history[len(self.history) - PAGE_SIZE + len(new) :][::-1]
        self.watched = messages
        self.counts["watch"] += 1


@pytest.fixture
def store():
    pytest.importorskip("psycopg")
    with ExitStack() as resources:
        try:
            server = resources.enter_context(temporary_server())
        except Missing as reason:
            pytest.skip(f"no PostgreSQL: {reason}")
        resources.enter_context(killing_programs())
        yield server.url


def test_no_read_fails_in_a_change_of_the_state_type_and_a_rollback(store, tmp_path: Path) -> None:
    prepared, changed = chat_builds.prepared(tmp_path), chat_builds.changed(tmp_path)

    def meshc(*arguments: object) -> tuple[int, str]:
        done = forking.meshc(
            list(map(str, arguments)), tmp_path, os.environ | {"MESH_STORE": store}
        )
        return done.returncode, done.stdout + done.stderr

    for old, new in (SAMPLE, prepared), (prepared, changed):
        status, report = meshc("compat", old, new)
        assert status == 0, report
    filler = Program(chat_builds.filler(tmp_path), str(MESSAGES), MESH_STORE=store)
    filler.expect("filled", 5 * TIMEOUT)
    assert filler.end()[0] == 0

    with closing(Balancer()) as balancer, ThreadPoolExecutor(5) as pool:
        running = [enlist(start(store, 0, SAMPLE, PORT="0"), 0, balancer) for _ in range(NODES)]
        with closing(Chat(balancer.port)) as chat:
            # The gaps of an erased user must survive both conversions.
            chat.erase("user 7")
            wait_until(lambda: chat.get("messages")["erased"], "the user is erased")
            users = Users(balancer.port, chat.history())
        assert len({message["text"] for message in users.history}) == MESSAGES * 99 // 100

        pauses = {
            users.write: 0.05,
            users.scroll_back: 0.05,
            users.search: 0.5,
            users.query_view: 0.05,
        }
        clients = [pool.submit(users.repeat, *each) for each in pauses.items()]
        clients.append(pool.submit(users.watch))

        def wait_for_clients(condition, description: str) -> None:
            wait_until(lambda: condition() or any(each.done() for each in clients), description)
            for client in clients:
                assert not client.done(), f"{client.result()}\n{describe_all()}"

        def let_each_client_work() -> None:
            goal = users.counts + Counter(["watch", *(action.__name__ for action in pauses)] * 2)
            wait_for_clients(lambda: users.counts >= goal, "each client makes progress")

        def deploy(build: Path) -> None:
            for _ in range(NODES):
                running.append(enlist(start(store, 0, build, PORT="0"), 0, balancer))
                let_each_client_work()
                program, port = running.pop(0)
                balancer.remove(port)
                assert program.end(signal.SIGTERM)[0] == 128 + signal.SIGTERM, describe_all()
                let_each_client_work()

        try:
            deploy(prepared)
            deploy(changed)
            # The store really has the new type, which only the prepared build can read.
            status, report = meshc("compat", SAMPLE)
            assert (status, "changed from Rooms.Archive to Rooms.History" in report) == (1, True), (
                report
            )
            deploy(prepared)
            # The writer has converted the state back, so the opposite `upgrade` can go.
            _, report = meshc("compat", SAMPLE)
            assert "0 breaking" in report, report
            deploy(SAMPLE)
        finally:
            users.stop.set()
        for client in clients:
            client.result()

        # A node that starts alone can only have the history from the store.
        for program, _ in running:
            program.kill()
    with closing(Balancer()) as balancer, closing(Chat(balancer.port)) as chat:
        enlist(start(store, 0, SAMPLE, PORT="0"), 0, balancer)
        history = chat.history()
    old, new = history[: len(users.history)], history[len(users.history) :]
    assert old == users.history
    assert [(each["id"], each["text"]) for each in new] == list(enumerate(users.said, MESSAGES))
    status, report = meshc("store", "verify", SAMPLE)
    assert status == 0, report
    print(f"{len(history):,} messages; no failure in {dict(users.counts)}")
