"""The work that the language server spends on cancelled, superseded and repeated requests."""

import gc
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import Any, cast

import pytest

from meshc.tools.ide import workspace
from meshc.tools.lsp import dispatch, session
from meshc.tools.lsp.protocol import CANCELLED, CONTENT_MODIFIED
from meshc.tools.lsp.transport import Message, Transport

pytestmark = pytest.mark.slow

MODULES = 6
BASE = "pub fn double(n :: Int) = n * 2\n"
METHODS = list(dispatch._HANDLERS)
WHOLE_PROJECT = ["textDocument/references", "textDocument/rename", "workspace/symbol"]


class Client:
    """A transport with scripted input, which counts the work of the server in this process.

    Attributes:
        batches: The input. The next batch arrives when the server waits.
        during: Input that arrives as soon as the server does the named kind of work.
        work: The number of handlers, type checks and name tables since the last batch arrived.
    """

    def __init__(self, folder: Path) -> None:
        self.uri = (folder / "base.mpl").as_uri()
        self.batches: list[list[Message]] = []
        self.during: dict[str, list[Message]] = {}
        self.work: Counter[str] = Counter()
        self.responses: dict[int, Message] = {}
        self._inbox: list[Message | None] = []
        self._during: dict[str, list[Message]] = {}

    def counted(self, name: str, function: Callable[..., Any]) -> Callable[..., Any]:
        def wrapper(*arguments: Any) -> Any:
            self.work[name] += 1
            self._inbox += self._during.pop(name, [])
            return function(*arguments)

        return wrapper

    def receive(self) -> list[Message | None]:
        self.work.clear()
        self._inbox += self.batches.pop(0)
        if not self.batches:
            self._during = self.during
        return self.waiting()

    def waiting(self) -> list[Message | None]:
        messages, self._inbox = self._inbox, []
        return messages

    def has_more(self) -> bool:
        return bool(self._inbox)

    def send(self, message: Message) -> None:
        if "id" in message:
            assert message["id"] not in self.responses
            self.responses[message["id"]] = message

    def run(self, *messages: Message) -> None:
        """Open a document and let the server check the project. Then send `messages` at once."""
        document = {"uri": self.uri, "version": 1, "text": BASE}
        opening = {"method": "textDocument/didOpen", "params": {"textDocument": document}}
        self.batches = [[{"id": -1, "method": "initialize"}, opening], [*messages]]
        session._Session(cast(Transport, self)).run()

    def request(self, number: int, method: str = "textDocument/hover", column: int = 8) -> Message:
        position = {"line": 0, "character": column}
        span = {"start": {"line": 0, "character": 26}, "end": {"line": 0, "character": 31}}
        params = {"textDocument": {"uri": self.uri}, "position": position, "range": span}
        others = {"context": {}, "query": "", "newName": "twice"}
        return {"id": number, "method": method, "params": params | others}

    def change(self, text: str = BASE) -> Message:
        params = {"textDocument": {"uri": self.uri}, "contentChanges": [{"text": text}]}
        return {"method": "textDocument/didChange", "params": params}

    def errors(self) -> dict[int, int]:
        return {n: sent["error"]["code"] for n, sent in self.responses.items() if "error" in sent}


def cancel(number: object) -> Message:
    return {"method": "$/cancelRequest", "params": {"id": number}}


EXIT = {"method": "exit"}


@pytest.fixture
def client(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Client:
    (tmp_path / "mesh.toml").write_text('[package]\nname = "many"\nversion = "0.1.0"\n')
    (tmp_path / "base.mpl").write_text(BASE)
    (tmp_path / "main.mpl").write_text("fn main() = ()\n")
    for number in range(MODULES):
        (tmp_path / f"user{number}.mpl").write_text("import Base\npub fn f(n) = Base.double(n)\n")
    client = Client(tmp_path)
    for module, name in (
        (workspace, "infer"),
        (workspace, "names_of"),
        (session, "dispatch_request"),
    ):
        monkeypatch.setattr(module, name, client.counted(name, getattr(module, name)))
    # The server would turn off the collector of pytest's process.
    for name in ("collect", "freeze", "disable"):
        monkeypatch.setattr(gc, name, lambda: None)
    return client


def test_cancelled_requests_of_every_kind_are_not_started(client: Client) -> None:
    requests = [client.request(number, method) for number, method in enumerate(METHODS)]
    client.run(*requests, *map(cancel, range(len(METHODS))), client.request(99), EXIT)
    assert client.errors() == dict.fromkeys(range(len(METHODS)), CANCELLED)
    assert client.work["dispatch_request"] == 1


@pytest.mark.parametrize("method", WHOLE_PROJECT)
def test_cancelled_search_stops_after_the_current_module(client: Client, method: str) -> None:
    client.during = {"names_of": [cancel(1), client.request(2), EXIT]}
    client.run(client.request(1, method))
    assert client.errors() == {1: CANCELLED}
    assert client.work["names_of"] <= 2


@pytest.mark.parametrize("method", [*WHOLE_PROJECT, "textDocument/codeLens"])
def test_cancelled_check_stops_and_the_next_request_continues_it(
    client: Client, method: str
) -> None:
    client.during = {"infer": [cancel(1), client.request(2, "textDocument/references"), EXIT]}
    client.run(client.change(BASE.replace("Int", "Float")), client.request(1, method))
    assert client.errors() == {1: CANCELLED}
    assert len(client.responses[2]["result"]) == 1 + MODULES
    assert client.work["infer"] == 1 + MODULES


@pytest.mark.parametrize("method", [*WHOLE_PROJECT, "textDocument/codeLens"])
def test_hover_does_not_wait_for_the_check_of_a_cancelled_request(
    client: Client, method: str
) -> None:
    client.during = {"infer": [cancel(1), client.request(2), EXIT]}
    client.run(client.change(BASE.replace("Int", "Float")), client.request(1, method))
    assert "Float" in client.responses[2]["result"]["contents"]["value"]
    assert client.work["infer"] == 1


def test_cancelled_code_action_stops_its_trial_compilation(client: Client) -> None:
    client.during = {"infer": [cancel(1), EXIT]}
    client.run(client.request(1, "textDocument/codeAction"))
    assert client.errors() == {1: CANCELLED}
    assert client.work["infer"] == 1


def test_only_the_newest_request_of_each_kind_runs_while_the_user_types(client: Client) -> None:
    kinds = [method for method in METHODS if method.startswith("textDocument/")]
    old = [client.request(number, method) for number, method in enumerate(kinds)]
    new = [client.request(100 + number, method) for number, method in enumerate(kinds)]
    client.run(*old, client.change(), *new, EXIT)
    assert client.errors() == dict.fromkeys(range(len(kinds)), CONTENT_MODIFIED)
    assert client.work["dispatch_request"] == len(kinds)


def test_running_request_is_superseded(client: Client) -> None:
    newer = client.request(2, "textDocument/references")
    client.during = {"names_of": [client.change(), newer, EXIT]}
    client.run(client.request(1, "textDocument/references"))
    assert client.errors() == {1: CONTENT_MODIFIED}


def test_neither_a_change_nor_a_newer_request_alone_supersedes(client: Client) -> None:
    completion = client.request(1, "textDocument/completion")
    client.run(completion, client.change(), client.request(2), client.request(3, column=14), EXIT)
    assert client.errors() == {}
    assert client.work["dispatch_request"] == 3


def test_equal_requests_share_a_result_until_the_project_changes(client: Client) -> None:
    reload = {"method": "workspace/didChangeWatchedFiles"}
    client.run(*map(client.request, range(5)), reload, client.request(5), EXIT)
    assert all("double" in str(client.responses[number]["result"]) for number in range(6))
    assert client.work["dispatch_request"] == 2


def test_cancellation_of_an_unknown_or_invalid_id_is_ignored(client: Client) -> None:
    client.run(cancel(1), cancel([]), cancel(None), client.request(1), EXIT)
    assert client.errors() == {}
