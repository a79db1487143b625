"""The smoke tests of an installed Mesh, for Windows and macOS as well as Linux.

    python -m pytest --noconftest -oaddopts= tests/platforms/smoke.py

They import nothing from the other tests, which need Linux. Windows cannot run a node, so there
`SMOKE_NODE` is the address of a running `bank`, and `MESH_CLUSTER_COOKIE` is its cookie.
"""

import json
import os
import secrets
import signal
import socket
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import quote

import pytest

PROGRAMS = Path(__file__).parent / "programs"
IS_WINDOWS = os.environ.get("EMULATED_PLATFORM", sys.platform) == "win32"
TIMEOUT = 400

PYTEST = (
    "-m",
    "pytest",
    "--noconftest",
    "-oaddopts=",
    "-pno:cacheprovider",
    "tests/platforms/smoke.py",
)
"""The arguments for Python that run this file from the root of the checkout."""

on_windows = pytest.mark.skipif(not IS_WINDOWS, reason="only Windows lacks this")
on_posix = pytest.mark.skipif(IS_WINDOWS, reason="Windows lacks this")

HELLO = 'fn main() do\n  println("Grüße, 世界")\nend\n'


@pytest.fixture(autouse=True)
def directory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Run in a directory whose name needs quoting in a URI, and is not in code page 1252."""
    (tmp_path / "a 界").mkdir()
    monkeypatch.chdir(tmp_path / "a 界")
    monkeypatch.delenv("MESH_CONNECT", raising=False)


def write(name: str, text: str) -> None:
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_bytes(text.encode())


def python(*arguments: str | Path, stdin: str = "", status: int = 0) -> tuple[str, str]:
    """Run Python, and return its standard output and standard error without translation."""
    done = subprocess.run(
        [sys.executable, *arguments], input=stdin.encode(), capture_output=True, timeout=TIMEOUT
    )
    output, errors = done.stdout.decode(), done.stderr.decode()
    assert done.returncode == status, output + errors
    assert "Traceback" not in errors and "internal compiler error" not in errors, errors
    return output, errors


def meshc(*arguments: str | Path, stdin: str = "", status: int = 0) -> tuple[str, str]:
    return python("-m", "meshc", *arguments, stdin=stdin, status=status)


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


@contextmanager
def running_bank(cookie: str, store: Path) -> Iterator[str]:
    """Run two nodes of `bank` under the launcher, and yield the address of the first."""
    port = free_port()
    while port > 65000 or not is_free(port + 1):
        port = free_port()
    settings = {"MESH_CLUSTER_COOKIE": cookie, "MESH_CLUSTER_PORT": str(port)}
    with subprocess.Popen(
        [sys.executable, "-m", "meshc", "run", "--nodes", "2", PROGRAMS / "bank"],
        env=os.environ | settings | {"MESH_STORE": f"sqlite:{store}"},
    ) as launcher:
        try:
            yield f"127.0.0.1:{port}"
        finally:
            launcher.terminate()
            status = launcher.wait(TIMEOUT)
    assert status == 128 + signal.SIGTERM


def is_free(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) != 0


# ---------------------------------------------------------------- all systems


def test_new_project_is_checked_run_and_built() -> None:
    meshc("init", "shop")
    assert b"\r" not in Path("shop/main.mpl").read_bytes() + Path("shop/mesh.toml").read_bytes()
    write("shop/text/greeting.mpl", 'pub fn hello() = "Grüße, 世界"\r\n')
    write("shop/main.mpl", "from Text.Greeting import hello\r\nfn main() = println(hello())\r\n")
    meshc("check", "shop")
    assert meshc("run", "shop/main.mpl") == ("Grüße, 世界\n", "")
    meshc("build", "shop")
    assert python("shop/shop") == python("shop/target/shop") == ("Grüße, 世界\n", "")
    meshc("stubs", "shop")
    assert Path("shop/text/greeting.pyi").exists()


def test_diagnostics_and_documents_are_utf_8() -> None:
    write("bad.mpl", 'fn main() = "世界" + 1\n')
    assert '"世界" + 1' in meshc("check", "bad.mpl", status=1)[1]
    assert "E0001" in meshc("explain", "E0001")[0]
    assert "List.map" in meshc("doc", "List.map")[0]


def test_formatter_replaces_crlf() -> None:
    untidy = HELLO.replace("\n", "\r\n").replace("  ", "")
    write("hello.mpl", untidy)
    meshc("fmt", ".")
    assert Path("hello.mpl").read_bytes() == HELLO.encode()
    assert meshc("fmt", "-", stdin=untidy)[0] == HELLO


@pytest.mark.skipif(IS_WINDOWS and os.name != "nt", reason="the emulation has no drives")
def test_language_server_finds_a_definition_in_another_file() -> None:
    write("text/greeting.mpl", 'pub fn hello() = "世界"\r\n')
    write("main.mpl", "")
    # This is the spelling of VS Code, which has `c%3A` for the drive `C:`.
    path = Path("main.mpl").absolute().as_posix().removeprefix("/")
    document = {"uri": f"file:///{quote(path[0].lower() + path[1:] if ':' in path else path)}"}
    text = "from Text.Greeting import hello\r\nfn main() = println(hello())\r\n"
    position = {"textDocument": document, "position": {"line": 1, "character": 21}}
    opened = {"textDocument": {**document, "version": 1, "text": text}}
    messages = [
        {"id": 1, "method": "initialize", "params": {"capabilities": {}}},
        {"method": "textDocument/didOpen", "params": opened},
        {"id": 2, "method": "textDocument/definition", "params": position},
        {"id": 3, "method": "shutdown"},
        {"method": "exit"},
    ]
    frames = (f"Content-Length: {len(body)}\r\n\r\n{body}" for body in map(json.dumps, messages))
    output, _ = meshc("lsp", stdin="".join(frames))
    bodies = (frame.partition("\r\n\r\n")[2] for frame in output.split("Content-Length: ")[1:])
    (reply,) = (message for message in map(json.loads, bodies) if message.get("id") == 2)
    assert [place["uri"] for place in reply["result"]] == [
        Path("text/greeting.mpl").absolute().as_uri()
    ]


def test_local_program_uses_processes_files_and_sockets() -> None:
    arguments = PROGRAMS / "local.mpl", "--", sys.executable, str(free_port())
    output, errors = meshc("run", *arguments, stdin="世界\r\n")
    assert output == (PROGRAMS / "local.out").read_text(encoding="utf-8"), errors
    assert "first attempt" in errors and "listening" in errors


def test_interrupt_runs_the_terminate_block() -> None:
    assert meshc("run", PROGRAMS / "interrupted.mpl", status=130)[0] == "stopped\n"


def test_endless_computation_is_preempted() -> None:
    assert meshc("run", PROGRAMS / "computing.mpl")[0] == "done\n"


def test_endless_recursion_is_a_panic() -> None:
    assert "stack overflow" in meshc("run", PROGRAMS / "endless.mpl", status=101)[1]


def test_closed_pipe_stops_a_program_quietly() -> None:
    write("yes.mpl", 'fn main() do\n  println("y")\n  main()\nend\n')
    pipe = subprocess.PIPE
    command = [sys.executable, "-m", "meshc", "run", "yes.mpl"]
    with subprocess.Popen(command, stdout=pipe, stderr=pipe) as program:
        assert program.stdout.readline() == b"y\n"
        program.stdout.close()
        assert (program.stderr.read(), program.wait(TIMEOUT)) == (b"", 1)


def test_python_declaration_is_checked_against_its_package() -> None:
    assert "fn sqrt" in meshc("python", "math.sqrt")[0]


def test_clients_call_a_node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    if not IS_WINDOWS:
        monkeypatch.setenv("MESH_CLUSTER_COOKIE", secrets.token_hex())
        with running_bank(os.environ["MESH_CLUSTER_COOKIE"], tmp_path / "store.db") as address:
            call_bank(address, monkeypatch)
    elif address := os.environ.get("SMOKE_NODE"):
        call_bank(address, monkeypatch)
    else:
        pytest.skip("SMOKE_NODE is not set")


def call_bank(address: str, monkeypatch: pytest.MonkeyPatch) -> None:
    write("cookie", os.environ["MESH_CLUSTER_COOKIE"] + "\r\n")
    os.chmod("cookie", 0o600)
    with monkeypatch.context() as patch:
        patch.delenv("MESH_CLUSTER_COOKIE")
        patch.setenv("MESH_CLUSTER_COOKIE_FILE", "cookie")
        patch.setenv("MESH_CONNECT", address)
        for name in ("HOME", "USERPROFILE"):
            patch.setenv(name, os.getcwd())
        owner = secrets.token_hex(4)
        assert python(PROGRAMS / "client.py", owner)[0].split() == ["500", "507", "True"]
        call = "call", "--project", PROGRAMS / "bank", "Account.change", owner, "1"
        assert meshc(*call)[0].strip() == "508"
        meshc("cluster", "status", f"node1@{address}")


# ---------------------------------------------------------------- features that need POSIX


@on_posix
def test_tests_and_simulations_pass() -> None:
    assert "2 passed" in meshc("test", PROGRAMS / "bank", "--sim-seeds", "2")[0]


@on_posix
def test_workers_are_other_os_processes(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_CORES", "2")
    assert meshc("run", PROGRAMS / "workers.mpl")[0] == "true\ntrue\ntrue\n"


@on_windows
@pytest.mark.parametrize(
    ("feature", "arguments", "status"),
    [
        ("`meshc test`", ["test"], 1),
        ("`meshc run --watch`", ["run", "--watch", "node.mpl"], 1),
        ("a node", ["run", "node.mpl"], 101),
        ("the store of entities and workflows", ["run", "entity.mpl"], 1),
        ("the Python worker process of `worker_pid`", ["run", PROGRAMS / "workers.mpl"], 101),
        ("`HTTP.static`", ["run", "static.mpl"], 101),
    ],
)
def test_posix_feature_recommends_wsl(feature: str, arguments: list[str], status: int) -> None:
    write("node.mpl", 'fn main() = println("${Node.start("a@127.0.0.1:0", "secret")}")\n')
    write("static.mpl", 'fn main() = HTTP.serve(HTTP.static(HTTP.router(), "/", "."), 0)\n')
    # `main` never calls the entity, whose timers must not be lost in silence.
    entity = "@entity service Lamp do\n  fn init(_key :: String) = 0\nend\n"
    write("entity.mpl", f"{entity}fn main() = Timer.sleep({TIMEOUT * 1000})\n")
    output, errors = meshc(*arguments, status=status)
    assert (output, errors.count("WSL")) == ("", 1)
    assert f"{feature} needs Linux or macOS" in errors


@on_windows
def test_pytest_fails_only_the_tests_that_need_posix() -> None:
    write("a.test.mpl", 'test("a") do\n  assert(true)\nend\n')
    write("test_b.py", "def test_local(mesh): mesh.Inbox()\ndef test_node(mesh_client): pass\n")
    options = "-p meshc.pytest_plugin.hooks --disable-plugin-autoload -p no:cacheprovider -rN"
    output, _ = python("-m", "pytest", *options.split(), status=1)
    assert "1 failed, 1 passed, 1 error" in output
    assert output.count("run it in WSL") == 2
