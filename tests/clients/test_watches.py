"""Watches for Python programs, Mesh clients, tokens and the command line."""

import asyncio
import logging
import os
import shutil
import subprocess
import sys
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from importlib import import_module
from pathlib import Path
from typing import Any, Final
from urllib.request import urlopen

import pytest

import meshc.importer
from meshc.cli import main
from meshrt.cluster.wire import statuses
from meshrt.python import (
    CallRejected,
    IncompatibleBuild,
    MeshCallError,
    MeshPanic,
    NotConnected,
    PermissionDenied,
    connect,
    disconnect,
    running,
    stop,
)
from tests.clients.bank_nodes import COOKIE
from tests.clients.token_fuzzer import pack, replies, request, token_for
from tests.cluster.mesh_programs import Program, killing_programs
from tests.cluster.store_cluster import wait_until
from tests.support import forking
from tests.support.free_ports import reserved_ports
from tests.support.proxy import Proxy
from tests.support.python_host import python_host

BOARDS: Final = Path(__file__).with_name("boards")
PATIENCE: Final = 60_000
PAGE: Final = ("Main.Board", "watch page", "() -> Main.Page as String")
SHARE: Final = ("Main.Board", "watch share", "(Int) -> Int")

both_attributes = pytest.mark.parametrize("name", ["Board", "Wall"])


class BoardNode(Program):
    """A running node on `port`, which joins the node on `peer`."""

    def __init__(self, folder: Path, port: int, peer: int, project: Path = BOARDS) -> None:
        self.port, self.address = port, f"127.0.0.1:{port}"
        self.name = f"n{port}@{self.address}"
        super().__init__(
            project,
            MESH_NODE_NAME=self.name,
            MESH_PEERS=f"n{peer}@127.0.0.1:{peer}",
            MESH_CLUSTER_COOKIE=COOKIE,
            MESH_STORE=f"sqlite:{folder}/store.db",
            MESH_CORES="1",
        )
        self.match("ready .*")


@pytest.fixture(scope="module")
def nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[BoardNode]]:
    """Two connected nodes. Each test must use keys of its own."""
    folder = tmp_path_factory.mktemp("store")
    with reserved_ports(2) as (first, second):
        started = [BoardNode(folder, first, first), BoardNode(folder, second, first)]
        yield started
        for node in started:
            node.kill()


@pytest.fixture(scope="module")
def package(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    with python_host(tmp_path_factory.mktemp("client")):
        yield meshc.importer.install(BOARDS)


@pytest.fixture(autouse=True)
def _disconnect(package: Any) -> Iterator[None]:
    yield
    disconnect()
    stop()


@pytest.fixture
def boards(package: Any, nodes: list[BoardNode]) -> Any:
    """The package, in a client of the first node."""
    connect(nodes[0].address, cookie=COOKIE, timeout=PATIENCE)
    return package


@pytest.fixture(params=["client", "host"])
def anywhere(request: pytest.FixtureRequest, package: Any, tmp_path: Path) -> Iterator[Any]:
    """The package, in a client or in a program that runs the keys itself."""
    if request.param == "client":
        yield request.getfixturevalue("boards")
        return
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("MESH_STORE", f"sqlite:{tmp_path}/store.db")
        with running():
            yield package


@contextmanager
def limited(watch: Any) -> Iterator[Any]:
    """Subscribe, and close the watch after a minute, so that a test cannot hang."""
    timer = threading.Timer(PATIENCE / 1000, watch.close)
    timer.start()
    try:
        with watch:
            yield watch
    finally:
        timer.cancel()


def until(watch: Any, **fields: object) -> Any:
    """Read up to the page with these fields."""
    return next(p for p in watch if all(getattr(p, k) == v for k, v in fields.items()))


def changed_project(folder: Path, *edits: tuple[str, str]) -> Path:
    """Return a copy of the project with replacements in its source."""
    path, text = shutil.copytree(BOARDS, folder / "changed"), (BOARDS / "main.mpl").read_text()
    for old, new in edits:
        assert old in text
        text = text.replace(old, new)
    (path / "main.mpl").write_text(text)
    return path


@both_attributes
def test_python_gets_and_follows_a_watch_with_presence(anywhere: Any, name: str) -> None:
    board = getattr(anywhere, name)
    board.put("follow", "a", "milk")
    assert board.page("follow", presence="unseen").get() == anywhere.Page({"a": "milk"}, [])
    assert board.share(key="follow", parts=5).get(timeout=PATIENCE) == 25
    with limited(board.page("follow", presence="ann")) as ann:
        first = next(ann)
        assert first == anywhere.Page({"a": "milk"}, ["ann"]) and ann.is_connected
        with board.page("follow", presence="bob"):
            until(ann, names=["ann", "bob"])
        until(ann, names=["ann"])
        board.put("follow", "b", "tea")
        assert next(ann).cards == {"a": "milk", "b": "tea"}
        assert first.cards == {"a": "milk"}
        unreferenced = board.page("follow", presence="cy")
        next(unreferenced)
        until(ann, names=["ann", "cy"])
        del unreferenced
        until(ann, names=["ann"])
    assert [*ann] == [] and not ann.is_connected


@both_attributes
def test_key_that_is_too_long_is_rejected(anywhere: Any, name: str) -> None:
    watch = getattr(anywhere, name).page("k" * 5000)
    for read in watch.get, watch.__next__:
        with pytest.raises(CallRejected, match="has 5000 bytes"):
            read()


def test_single_instances_have_watches_and_none_can_be_a_presence(anywhere: Any) -> None:
    assert anywhere.Total.value().get() == 2
    with limited(anywhere.Lobby.guests(presence_=4, presence=None)) as lobby:
        assert next(lobby) == (5, [None])
    with pytest.raises(TypeError, match="expected Int"):
        anywhere.Lobby.guests(1, presence="ann")


def test_cancelled_async_read_loses_no_value(anywhere: Any) -> None:
    board = import_module("boards.aio").Board

    async def follow() -> None:
        assert await board.share("async", 4).get() == 25
        async with board.share("async", 4) as share:
            assert await anext(share) == 25
            with pytest.raises(TimeoutError):
                await asyncio.wait_for(anext(share), 0.01)
            await board.put("async", "a", "")
            assert await anext(share) == 33
            asyncio.get_running_loop().call_soon(share.close)
            assert [value async for value in share] == []

    asyncio.run(asyncio.wait_for(follow(), PATIENCE / 1000))


@both_attributes
def test_panic_of_the_watch_is_an_exception(anywhere: Any, name: str) -> None:
    board = getattr(anywhere, name)
    with limited(board.share("panic", 1)) as share:
        assert next(share) == 100
        board.put("panic", "a", "")
        with pytest.raises(MeshCallError, match=rf"{name}\.share has failed: .*division by zero"):
            next(share)
    with pytest.raises(MeshCallError, match="division by zero"):
        board.share("panic", 1).get()
    for read in next, lambda watch: watch.get():
        with pytest.raises(MeshPanic, match="5000 bytes"):
            read(board.page("k" * 5000))
    with pytest.raises(MeshPanic, match="the presence for"):
        next(board.page("panic", presence="p" * 5000))


@both_attributes
def test_program_that_is_not_connected_cannot_subscribe(package: Any, name: str) -> None:
    with limited(getattr(package, name).page("alone")) as page, pytest.raises(NotConnected):
        next(page)


def test_subscription_ends_with_its_client_or_its_runtime(anywhere: Any) -> None:
    with limited(anywhere.Board.page("ending")) as page:
        next(page)
        disconnect()
        stop()
        with pytest.raises((NotConnected, MeshPanic), match=r"has (ended|stopped)"):
            next(page)


@both_attributes
def test_subscription_and_its_presence_continue_on_another_gateway(
    package: Any, nodes: list[BoardNode], name: str
) -> None:
    board = getattr(package, name)
    with closing(Proxy(nodes[0].port)) as proxy:
        connect(f"127.0.0.1:{proxy.port}", cookie=COOKIE, timeout=PATIENCE)
        with limited(board.page("moving", presence="ann")) as page:
            sizes = [len(next(page).cards)]
            for number in range(4):
                proxy.target = nodes[(number + 1) % 2].port
                board.put("moving", f"{number}", "")
                proxy.disconnect()
                wait_until(lambda: board.page("moving").get().names == ["ann"], "ann is back")
                while sizes[-1] <= number:
                    sizes.append(len(next(page).cards))
            assert sizes == sorted(sizes)
            disconnect()
            connect(nodes[1].address, cookie=COOKIE, timeout=PATIENCE)
            with limited(board.page("moving")) as other:
                until(other, names=[])


def test_token_allows_only_the_watches_of_its_grants(package: Any, nodes: list[BoardNode]) -> None:
    connect(nodes[0].address, token=token_for("Board.page", "Wall"), timeout=PATIENCE)
    for board in package.Board, package.Wall:
        with limited(board.page("token", presence="ann")) as page:
            assert next(page).names == board.page("token").get().names == ["ann"]
    assert package.Wall.share("token", 1).get() == 100
    for read in next, lambda watch: watch.get():
        with pytest.raises(PermissionDenied, match=r"does not allow `Board\.share`"):
            read(package.Board.share("token", 1))


def test_token_cannot_send_polls_or_ill_typed_values(boards: Any, nodes: list[BoardNode]) -> None:
    poll = pack([[pack([]), False, [0, 0], False, None, None, []]])
    wall = ("Main.Wall", *PAGE[1:])
    calls = [
        request(0, "service.call", "hostile", PAGE, pack([])),
        request(0, "service.cast", "hostile", PAGE, pack([])),
        request(0, "entity.call", wall[0], b"shostile", *wall[1:], pack([]), None, None),
        request(0, "service.call", "hostile", PAGE, poll),
    ]
    ill_typed = [
        request(0, "watch.get", SHARE, "hostile", pack(["one"])),
        request(0, "watch.subscribe", SHARE, "hostile", pack([1, 2]), None),
        request(0, "watch.subscribe", PAGE, "hostile", pack([]), pack(1)),
    ]
    malformed = [
        request(0, "watch.get", SHARE, "hostile", pack(["x" * (128 << 10)])),
        request(0, "watch.subscribe", PAGE, "hostile", pack([]), pack("x" * (4 << 10))),
        request(0, "watch.subscribe", SHARE, "hostile", pack([1]), pack("ann")),
        request(0, "watch.subscribe", PAGE, 1.5, pack([]), None),
        request(0, "watch.next", "one", False),
    ]
    wrong_keys = [
        request(0, "watch.subscribe", watch, key, pack([]), None)
        for watch in (PAGE, wall)
        for key in (1, True, None)
    ]
    for sent, status, text in (
        (calls, statuses.INCOMPATIBLE, "that a token can use"),
        (ill_typed, statuses.FORBIDDEN, "cannot accept the values"),
        (malformed, statuses.INCOMPATIBLE, "cannot read the request"),
        (wrong_keys, statuses.REFUSED, "must have the type String"),
    ):
        received = replies(nodes[0].address, token_for("Board", "Wall"), *sent)
        assert [(r.status, text in str(r.value)) for r in received] == [(status, True)] * len(sent)
    assert "hostile" not in boards.Board.keys()  # noqa: SIM118


def test_arguments_from_a_client_with_the_cookie_must_be_a_tuple(nodes: list[BoardNode]) -> None:
    (reply,) = replies(nodes[0].address, COOKIE, request(0, "watch.get", SHARE, "a", pack("x")))
    assert "cannot read the request" in str(reply.value)


def test_token_cannot_fill_the_presence_of_a_key(package: Any, nodes: list[BoardNode]) -> None:
    connect(nodes[0].address, token=token_for("Board", name="crowd"), timeout=PATIENCE)
    pages = [package.Board.page("crowd", presence="p" * 4000).__enter__() for _ in range(98)]
    wait_until(lambda: len(package.Board.page("crowd").get().names) == 98, "all have joined")
    with pytest.raises(MeshCallError, match="the presence of the token `crowd` would exceed"):
        next(package.Board.page("crowd", presence="p" * 4000))
    pages.pop().close()
    wait_until(lambda: len(package.Board.page("crowd").get().names) == 97, "one has left")
    with limited(package.Board.page("crowd", presence="p" * 4000)) as page:
        assert len(next(page).names) == 98


def test_token_is_charged_only_for_the_size_of_its_values(
    package: Any, nodes: list[BoardNode]
) -> None:
    connect(nodes[0].address, token=token_for("Board", name="many"), timeout=PATIENCE)
    shares = [package.Board.share("many", parts).__enter__() for parts in range(1, 41)]
    with limited(package.Board.share("many", 100)) as last:
        assert next(last) == 1
    assert [next(share) for share in shares] == [100 // parts for parts in range(1, 41)]


def test_command_line_grants_and_reads_a_watch(
    nodes: list[BoardNode], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("MESH_CONNECT", nodes[0].address)
    monkeypatch.setenv("MESH_CLUSTER_COOKIE", COOKIE)
    monkeypatch.chdir(BOARDS)
    for line, status, printed in (
        ("call Wall.page shell", 0, '{"cards":{},"names":[]}'),
        ("call Board.share shell 4", 0, "25\n"),
        ("call Lobby.guests 1", 0, "[2,"),
        ("call Total.value", 0, "2\n"),
        ("call Board.share shell 0", 1, "division by zero"),
        ("call Board.share shell 1 --id a", 2, "--id does not apply to the watch"),
        ("call", 0, "Board.share(key :: String, parts :: Int) -> Int"),
        ("token --name web --allow Board.page,Wall.share", 0, "expires"),
    ):
        assert main(line.split()) == status, line
        assert printed in "".join(capsys.readouterr()), line


@pytest.mark.slow
def test_subscription_waits_for_a_build_with_the_watch(
    package: Any, tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    older = changed_project(tmp_path, ("watch Share", "watch Part"))
    with reserved_ports(1) as (port,), killing_programs(), ThreadPoolExecutor() as pool:
        node = BoardNode(tmp_path, port, port, older)
        connect(node.address, token=token_for("Board"), timeout=PATIENCE)
        with pytest.raises(IncompatibleBuild, match=r"has no watch share\(Int\) -> Int in Board"):
            package.Board.share("red", 4).get()
        with limited(package.Board.share("red", 4)) as share, caplog.at_level(logging.WARNING):
            value = pool.submit(next, share)
            wait_until(lambda: "to Board.share is waiting" in caplog.text, "the client warns")
            node.kill()
            BoardNode(tmp_path, port, port)
            assert value.result() == 25


@pytest.mark.slow
def test_forked_child_subscribes_again(boards: Any, nodes: list[BoardNode], tmp_path: Path) -> None:
    script = f"""if True:
        import os, meshc.importer
        Board = meshc.importer.install({str(BOARDS)!r}).Board
        page = Board.page("fork", presence="ann")
        next(page)
        if os.fork() == 0:
            print(next(page).names, flush=True)
            os._exit(0)
        os.wait()
    """
    settings = {"MESH_CONNECT": nodes[0].address, "MESH_CLUSTER_COOKIE": COOKIE}
    command = [sys.executable, "-W", "ignore", "-c", script]
    printed = subprocess.check_output(command, env=os.environ | settings, text=True, timeout=60)
    assert printed == "['ann', 'ann']\n"


@pytest.mark.slow
@both_attributes
def test_mesh_client_gets_subscribes_and_serves(
    boards: Any, nodes: list[BoardNode], tmp_path: Path, name: str
) -> None:
    body = """
      Node.start_client_from_env().unwrap()
      Watch.subscribe(NAME.page("mesh", as: "ann"), fn page -> "${page.names} ${page.cards}" end)
      println(receive do text -> text end)
      NAME.put("mesh", "a", "milk")
      println(receive do text -> text end)
      println("${Watch.get(NAME.share("mesh", 3))}")
      Watch.unsubscribe(NAME.page("mesh"))
      let router = HTTP.on_get(HTTP.router(), "/", fn r -> HTTP.watch(r, NAME.page("mesh")) end)
      let _ = Job.async(fn -> HTTP.serve(router, PORT) end)
      Watch.subscribe(NAME.share("mesh", 2), fn share -> "${share}" end)
      while true do
        println(receive do text -> text end)
      end
    """
    with reserved_ports(1) as (port,), killing_programs():
        body = body.replace("NAME", name).replace("PORT", str(port))
        project = changed_project(tmp_path, ("Node.start_from_env().unwrap()", body))
        client = Program(project, MESH_CONNECT=nodes[0].address, MESH_CLUSTER_COOKIE=COOKIE)
        for line in "[ann] %{}", "[ann] %{a => milk}", "50", "100":
            assert client.line() == line
        with limited(getattr(boards, name).page("mesh")) as page:
            until(page, names=[])
        with urlopen(f"http://127.0.0.1:{port}/", timeout=60) as events:
            assert b'"cards":{"a":"milk"}' in events.readline()
        getattr(boards, name).put("mesh", "b", "tea")
        client.error(rf"a subscriber of {name}\.share crashes: .*division by zero")
        assert client.end()[0] == 101


@pytest.mark.slow
def test_stubs_declare_the_handle_and_the_presence(tmp_path: Path) -> None:
    done = forking.meshc(["stubs", str(BOARDS), "-o", "out"], tmp_path, dict(os.environ))
    assert done.returncode == 0, done.stderr
    for stub, handle in ("__init__", "WatchHandle"), ("aio", "AsyncWatchHandle"):
        text = (tmp_path / f"out/boards/{stub}.pyi").read_text()
        assert f"    def page(key: str, *, presence: str=...) -> {handle}[Page]" in text
        assert f"    def share(key: str, parts: int) -> {handle}[int]" in text
        assert f"    def value() -> {handle}[int]" in text
