"""The renewal of certificates, and the rotation of cookies."""

import signal
from argparse import Namespace
from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

import pytest
import trio

from meshc.cli.node_client import show_replies
from meshrt.cluster.wire.ca_certificates import Authority
from meshrt.cluster.wire.connection import TOOL
from meshrt.cluster.wire.cookie_watcher import CookieWatcher
from meshrt.cluster.wire.cookies import CookieFiles
from meshrt.cluster.wire.dialling import DialFailed, dial
from meshrt.cluster.wire.reauthentication import GRACE_CHECKS
from tests.cluster.connected_nodes import TWO, Node, assert_still_accepts, connect, run
from tests.cluster.mesh_programs import MEMBER, Member, Program
from tests.support.certificates import TestAuthority
from tests.support.free_ports import reserved_ports


def test_both_sides_of_a_handshake_use_renewed_certificates(tmp_path: Path) -> None:
    async def scenario() -> None:
        a, b = map(Node, TWO)
        old = TestAuthority(tmp_path)
        for node, name in ((a, "a"), (b, "b")):
            files = Authority(*old.environment(name).values())
            node.wire = replace(node.wire, certificates=files.renewable(node.lines.append))
        async with trio.open_nursery() as nursery:
            for node in (a, b):
                nursery.start_soon(node.serve)
            await connect(a, b, nursery)
            new = TestAuthority(tmp_path, "new")
            new.environment("a")
            # The new CA has not signed b's certificate yet, so b keeps its old files.
            with pytest.raises(DialFailed, match="CERTIFICATE_VERIFY_FAILED"):
                await dial(a.wire, b.name)
            new.environment("b")
            await connect(a, b, nursery)
            assert a.owner.lost == b.owner.lost == []
            nursery.cancel_scope.cancel()

    run(scenario)


SERVER = """
fn main() do
  HTTP.serve_tls(HTTP.router(), 0, List.get(Env.args(), 0), List.get(Env.args(), 1))
end
"""


@pytest.mark.slow
def test_nodes_and_servers_log_expiry_without_any_connection(
    member: type[Member], program: Callable[..., Program], tmp_path: Path
) -> None:
    authority = TestAuthority(tmp_path, lifetime=timedelta(minutes=-1))
    node = member("a", **authority.environment("a"))
    server = program("server", SERVER, *authority.files("localhost"))
    node.error("certificate CN=a expired at")
    server.error("certificate CN=localhost expired at")
    assert server.end(signal.SIGTERM)[0] == 128 + signal.SIGTERM


def write_secret(path: Path, text: str) -> None:
    path.touch(0o600)
    path.write_text(text)


def write_cookies(path: Path, first: str, second: str | None) -> None:
    write_secret(path, first)
    if second is None:
        path.with_suffix(".also").unlink(missing_ok=True)
    else:
        write_secret(path.with_suffix(".also"), second)


@pytest.mark.slow
def test_nodes_can_connect_at_every_step_of_a_cookie_rotation(tmp_path: Path) -> None:
    async def scenario() -> None:
        a, b = map(Node, TWO)
        files = tmp_path / "a", tmp_path / "b"
        for node, path in zip((a, b), files, strict=True):
            write_secret(path, "old")
            watcher = CookieWatcher(CookieFiles(str(path), "old", print), print)
            node.wire = replace(node.wire, cookie_watcher=watcher)
        async with trio.open_nursery() as nursery:
            for node in (a, b):
                nursery.start_soon(node.serve)
            for first, second in (("old", "new"), ("new", "old"), ("new", None)):
                for path in files:
                    write_cookies(path, first, second)
                    await connect(a, b, nursery)
                    await connect(b, a, nursery)
            write_secret(files[0], "old")
            with pytest.raises(DialFailed, match="authentication failed"):
                await dial(a.wire, b.name)
            assert a.owner.lost == b.owner.lost == []
            nursery.cancel_scope.cancel()

    run(scenario)


def lost_peers(node: Member) -> list[str]:
    """Return the peer of each connection that `node` has lost since `Member.watch`."""
    node.tell("watch", "say", "flushed")
    node.expect("watch: flushed")
    return [line.split()[-1] for line in node.output if line.startswith("watch: nodedown")]


@pytest.mark.slow
def test_cookie_rotation_with_restarts_loses_no_other_connection(
    member: type[Member], tmp_path: Path
) -> None:
    source = tmp_path / "member.mpl"
    from_file = "Node.start(text, Node.read_cookie(target).unwrap())"
    source.write_text(MEMBER.read_text().replace("Node.start(text, target)", from_file))
    nodes: dict[str, Member] = {}

    def start(part: str, port: int) -> None:
        node = member(part, port=port, cookie=str(tmp_path / part), path=source)
        for peer in nodes.values():
            assert node.call("connect", peer.name) == "0"
        nodes[part] = node

    def peers(part: str) -> list[Member]:
        return [node for node in nodes.values() if node.part != part]

    with reserved_ports(3) as reserved:
        ports = dict(zip("abc", reserved, strict=True))
        for part, port in ports.items():
            write_cookies(tmp_path / part, "old", None)
            start(part, port)
        for part, node in nodes.items():
            node.watch(*peers(part))
        expected: dict[str, list[str]] = {part: [] for part in ports}

        for part, *cookies in (("a", "old", "new"), ("b", "new", "old"), ("c", "new", None)):
            stopped = nodes.pop(part)
            assert stopped.end(signal.SIGTERM)[0] == 128 + signal.SIGTERM
            for peer in peers(part):
                peer.expect(f"watch: nodedown {stopped.name}")
                expected[peer.part].append(stopped.name)
            # The node restarts one step ahead of its peers.
            write_cookies(tmp_path / part, *cookies)
            start(part, ports[part])
            nodes[part].watch(*peers(part))
            expected[part] = []
            for peer in peers(part):
                peer.expect(f"watch: nodeup {stopped.name}")
                write_cookies(tmp_path / peer.part, *cookies)
            assert {each: lost_peers(node) for each, node in nodes.items()} == expected

        write_cookies(tmp_path / "d", "old", None)
        outsider = member("d", cookie=str(tmp_path / "d"), path=source)
        for part, node in nodes.items():
            assert outsider.call("connect", node.name) != "0"
            assert set(node.nodes()) == {peer.name for peer in peers(part)}
        assert {each: lost_peers(node) for each, node in nodes.items()} == expected
        # Only the cookie kept the node out.
        write_cookies(tmp_path / "d", "new", None)
        assert outsider.call("connect", nodes["a"].name) == "0"


def test_removing_a_cookie_disconnects_a_tool(tmp_path: Path) -> None:
    async def scenario() -> None:
        watcher = CookieWatcher(CookieFiles(str(tmp_path / "cookie"), "secret", print), print)
        tool, node = Node(TWO[0]), Node(TWO[1], cookie_watcher=watcher)
        tool.wire = replace(tool.wire, identity=replace(tool.wire.identity, flags=TOOL))
        tool.listener.close()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(node.serve)
            await assert_still_accepts(node, tool, nursery)
            write_secret(tmp_path / "cookie", "new")
            for _ in range(GRACE_CHECKS + 1):
                watcher.check()
            await tool.owner.until(lambda: bool(tool.owner.lost))
            nursery.cancel_scope.cancel()

    run(scenario)


DAMAGES: dict[str, Callable[[Path], object]] = {
    "empty": lambda path: path.write_text(""),
    "half-written": lambda path: path.write_text("ne"),
    "public": lambda path: path.chmod(0o666),
    "dangling": lambda path: (path.unlink(), path.symlink_to("missing")),
    "unmounted": lambda path: [each.unlink() for each in path.parent.iterdir()],
}


@pytest.mark.parametrize("damage", DAMAGES)
@pytest.mark.parametrize("name", ["cookie", "cookie.also"])
def test_unusable_file_removes_no_cookie(tmp_path: Path, name: str, damage: str) -> None:
    lines: list[str] = []
    files = CookieFiles(str(tmp_path / "cookie"), "at startup", lines.append)
    write_cookies(tmp_path / "cookie", "old", "new")
    assert files.read() == ("old", "new")
    write_cookies(tmp_path / "cookie", "new", "old")
    DAMAGES[damage](tmp_path / name)
    assert sorted(files.read()) == sorted(files.read()) == ["new", "old"]
    assert [line.partition(":")[0] for line in lines] == ["keeping the previous cookie"]


FROM_FILE = """
fn main() do
  case Node.read_cookie(Env.get("MESH_CLUSTER_COOKIE_FILE", "")) do
    Ok(cookie) -> Node.start("a@127.0.0.1:0", cookie)
    Err(text) -> panic(text)
  end
  println(Node.self())
end
"""
FROM_ENVIRONMENT = "fn main() do\n  Node.start_from_env()\n  println(Node.self())\nend\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    "source",
    [
        pytest.param(FROM_ENVIRONMENT, id="start_from_env"),
        pytest.param(FROM_FILE, id="read_cookie", marks=pytest.mark.slow),
    ],
)
def test_node_follows_its_cookie_file(
    member: type[Member], program: Callable[..., Program], tmp_path: Path, port: int, source: str
) -> None:
    write_secret(tmp_path / "cookie", "old")
    a = program(
        "a",
        source,
        MESH_CLUSTER_COOKIE_FILE=str(tmp_path / "cookie"),
        MESH_DISCOVERY_SEED="127.0.0.1",
        MESH_NODE_HOST="127.0.0.1",
        MESH_CLUSTER_PORT=str(port),
    )
    b = member("b", cookie="new")
    name = a.first_line()
    write_secret(tmp_path / "cookie.also", "new")
    assert b.call("connect", name) == "0"


@pytest.mark.parametrize("as_option", [True, False])
def test_polling_command_follows_its_cookie_file(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, as_option: bool
) -> None:
    path = tmp_path / "cookie"
    write_secret(path, "old")
    monkeypatch.setattr(signal, "signal", lambda *_arguments: None)
    monkeypatch.delenv("MESH_CLUSTER_COOKIE", raising=False)
    monkeypatch.setenv("MESH_CLUSTER_COOKIE_FILE", "" if as_option else str(path))
    file = str(path) if as_option else None
    options = Namespace(target="a@h:1", cookie=None, cookie_file=file, timeout_ms=1, json=True)
    used: list[str] = []
    contents = ["", "new"]

    def ask(cookie: str, _timeout: float) -> str:
        used.append(cookie)
        if not contents:
            raise EOFError
        path.write_text(contents.pop(0))
        return ""

    with pytest.raises(EOFError):
        show_replies("cluster", options, ask, 0)
    assert used == ["old", "old", "new"]
