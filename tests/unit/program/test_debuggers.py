"""Breakpoints on Mesh source lines, post-mortem debugging and profiling."""

import json
import os
import pstats
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

import pytest

from tests.support import forking
from tests.support.free_ports import free_ports
from tests.support.terminal import Terminal

pytestmark = pytest.mark.slow

SHARE = """\
fn share(cents, people) do
  let whole = cents
  whole / people
end

actor clerk() do
  receive do
    n -> println("${share(100, n)}")
  end
end

fn main() do
  let n = 3
  Debug.break()
  println("${n}")
  send(spawn(clerk), 0)
end
"""


@pytest.fixture
def program(tmp_path: Path) -> Path:
    path = tmp_path / "share.mpl"
    path.write_text(SHARE)
    return path


def run(program: Path, text: str, *options: str) -> subprocess.CompletedProcess[str]:
    return forking.run(
        [sys.executable, "-m", "meshc", "run", *options, program.name],
        cwd=program.parent,
        input=text,
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


def test_pdb_stops_at_debug_break_and_at_a_panic(program: Path) -> None:
    done = run(program, "p n\nc\np cents, people\nup\nc\n", "--pdb")
    stops = [line for line in done.stdout.splitlines() if line.startswith(("> ", "(pdb) > "))]
    assert "share.mpl(15)main()" in stops[0]
    assert "share.mpl(3)share()" in done.stdout and "(100, 0)" in done.stdout
    assert "share.mpl(8)clerk()" in done.stdout
    assert done.stderr == "Mesh panic at share.mpl:3: division by zero\n"


SHADOWED = """\
fn price(cents :: Int, from :: Int) -> Int do
  let cents = cents * 2
  let len = 1
  cents + from + len
end

fn main() do
  let cents = 5
  let cents = cents * 20
  println("${price(cents, 7)}")
end
"""


def test_pdb_commands_use_the_current_binding_of_each_name(program: Path) -> None:
    program.write_text(SHADOWED.replace("= 5", "= 5; Debug.break()"))
    commands = [
        *("b 4, cents == 200", "c", "args", "p cents + len", "p locals()['from']", "p locals()"),
        *("up", "p cents", "down", "ll", "cents = 300", "r", "retval", "c"),
    ]
    done = run(program, "\n".join(commands) + "\n")
    answers = [answer.strip() for answer in done.stdout.split("(pdb)")]
    assert answers[3:7] == [
        "cents = 200\nfrom = 7",
        "201",
        "7",
        "{'cents': 200, 'from': 7, 'len': 1}",
    ]
    assert (answers[8], answers[13:], done.stderr) == ("100", ["308", "308"], "")


MATCHED = """\
fn show(found :: Option<Int>) do
  case found do
    Some(n) ->
      Debug.break()
      println("n is ${n}")
    None -> ()
  end
end

fn main() = show(Some(1))
"""


def test_pdb_rejects_an_assignment_to_a_part_of_a_matched_value(program: Path) -> None:
    program.write_text(MATCHED)
    done = run(program, "!n = 2\n!copy = n + 10\np copy\nc\n")
    assert [answer.strip() for answer in done.stdout.split("(pdb)")][1:] == [
        "*** ValueError: `n` is a part of a matched value, and cannot be changed",
        "",
        "11",
        "n is 1",
    ]


def test_post_mortem_shows_the_current_binding(program: Path) -> None:
    program.write_text(SHADOWED.replace("from + len", "from / (len - 1)"))
    output = run(program, "p cents\nargs\nc\n", "--pdb").stdout
    assert "(pdb) 200\n(pdb) cents = 200\nfrom = 7\n" in output


def test_quitting_pdb_exits_without_a_crash_report(program: Path) -> None:
    done = run(program, "q\n")
    assert (done.stderr, done.returncode) == ("", 1)


OTHERS = """\
service Till do
  fn init(cents :: Int) = cents

  call Peek() :: Int do |cents|
    Debug.break()
    (cents, cents)
  end
end

actor customer(till) do
  println("paid ${Till.peek(till, timeout: 50)}")
end

fn main() do
  spawn(customer, Till.start(7))
  for n in 1..4 do
    Timer.sleep(200)
    println("tick ${n}")
  end
end
"""
# The ticks start only when the test has seen the debugger and has created the file `stopped`.
TICKS_ON_REQUEST = OTHERS.replace("sleep(200)", "sleep(30)").replace(
    "  for n in", '  while !File.exists("stopped") do\n    Timer.sleep(5)\n  end\n  for n in'
)


def keyed(attribute: str) -> str:
    """Return `TICKS_ON_REQUEST` for a key. The stop outlasts its timeouts, which are a second."""
    text = TICKS_ON_REQUEST
    for old, new in (
        ("service Till do", f"{attribute} service Till do\n  cast Open() do |cents| cents end"),
        ("  spawn(customer, Till.start(7))", "  Till.open(7)\n  spawn(customer, 7)"),
        ("timeout: 50", "timeout: 1000"),
        ("sleep(30)", "sleep(500)"),
    ):
        text = text.replace(old, new)
    return text


@pytest.mark.parametrize(
    "text",
    [TICKS_ON_REQUEST, keyed("@sharded"), keyed("@entity")],
    ids=["service", "sharded", "entity"],
)
def test_other_processes_run_while_one_is_stopped_in_pdb(program: Path, text: str) -> None:
    program.write_text(text)
    with forking.Popen(
        [sys.executable, "-m", "meshc", "run", program.name],
        cwd=program.parent,
        env=os.environ | {"MESH_TURN_TIMEOUT_MS": "1000"},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    ) as running:
        assert running.stdin is not None and running.stdout is not None
        try:
            lines = [running.stdout.readline()]
            (program.parent / "stopped").touch()
            while "tick 3" not in lines[-1]:
                lines.append(running.stdout.readline())
                assert lines[-1], lines
            assert ")Till_on_peek()" in lines[0]
            running.stdin.write("p cents\nc\n")
            running.stdin.flush()
            rest = running.stdout.read()
            assert "7\n" in rest and "paid 7\n" in rest
            assert running.wait(30) == 0
        finally:
            running.kill()


def test_pdb_on_a_terminal_completes_names_while_other_processes_run(program: Path) -> None:
    program.write_text(TICKS_ON_REQUEST)
    command = [sys.executable, "-m", "meshc", "run", program.name]
    terminal = Terminal(command, program.parent)
    try:
        terminal.wait_for("(pdb) ")
        (program.parent / "stopped").touch()
        terminal.wait_for("tick 3")
        # Tab completes `cen` to `cents`.
        terminal.type("p cen\t * 10\r")
        terminal.wait_for("70")
        terminal.type("c\r")
        terminal.wait_for("paid 7")
        assert terminal.end() == 0
    finally:
        terminal.close()


def test_interrupt_at_the_prompt_exits_and_restores_the_terminal(program: Path) -> None:
    program.write_text(OTHERS)
    line = f"{sys.executable} -m meshc run {program.name}; stty -a | grep -o ' -\\?icanon'"
    terminal = Terminal(["sh", "-c", f"trap : INT; {line}"], program.parent)
    try:
        terminal.wait_for("(pdb) ")
        terminal.type("\x03")
        # The terminal is back in canonical (line-buffered) mode.
        assert "-" not in terminal.wait_for("icanon").splitlines()[-1]
        terminal.end()
    finally:
        terminal.close()


def test_two_actors_stop_one_after_the_other(program: Path) -> None:
    program.write_text(
        'actor one(n :: Int) do\n  Debug.break()\n  println("${n}")\nend\n\n'
        "fn main() do\n  spawn(one, 1)\n  spawn(one, 2)\nend\n"
    )
    done = run(program, "p n * 10\nc\np n * 10\nc\n")
    found = [line for line in done.stdout.split() if line.isdigit()]
    assert sorted([found[:2], found[2:]]) == [["10", "1"], ["20", "2"]]
    assert (done.stderr, done.returncode) == ("", 0)


def test_pdb_sets_breakpoints_by_mesh_file_and_line(program: Path) -> None:
    done = run(program, "b share.mpl:8\nb share.mpl:3\nb none.mpl:3\nc\np n\nc\np people\nc\n")
    assert "*** 'none.mpl' not found" in done.stdout
    assert "share.mpl(8)clerk()" in done.stdout
    assert "share.mpl(3)share()\n-> whole / people\n(pdb) 0\n" in done.stdout


def test_profile_reports_mesh_functions(program: Path, tmp_path: Path) -> None:
    program.write_text("fn fib(n) do\n  if n < 2 do n else fib(n - 1) + fib(n - 2) end\nend\n")
    with program.open("a") as file:
        file.write('\nfn main() = println("${fib(15)}")\n')
    done = run(program, "", "--profile", "out.prof")
    assert (done.stdout, done.returncode) == ("610\n", 0)
    assert "fib share.mpl:1" in done.stderr.splitlines()[1]
    functions: Any = pstats.Stats(str(tmp_path / "out.prof")).stats  # type: ignore[attr-defined]
    assert functions["share.mpl", 1, "fib"][1] == 1973
    done = run(program, "", "--profile", "no/such/place")
    assert done.returncode == 1 and done.stdout == ""
    assert done.stderr == "error: cannot write 'no/such/place': No such file or directory\n"


class Client:
    """A minimal Debug Adapter Protocol client."""

    def __init__(self, port: int) -> None:
        import socket

        # The connection stays open until its file is closed too.
        with socket.create_connection(("127.0.0.1", port), 30) as connection:
            self._file = connection.makefile("rwb")
        self._count = 0
        self.events: list[dict[str, Any]] = []

    def close(self) -> None:
        self._file.close()

    def send(self, command: str, **arguments: object) -> int:
        self._count += 1
        request = {"seq": self._count, "type": "request", "command": command}
        data = json.dumps({**request, "arguments": arguments}).encode()
        self._file.write(b"Content-Length: %d\r\n\r\n%s" % (len(data), data))
        self._file.flush()
        return self._count

    def call(self, command: str, **arguments: object) -> dict[str, Any]:
        number = self.send(command, **arguments)
        while (message := self._read()).get("request_seq") != number:
            self.events.append(message)
        assert message["success"], message
        return dict(message.get("body") or {})

    def event(self, name: str) -> dict[str, Any]:
        for at, message in enumerate(self.events):
            if message.get("event") == name:
                return dict(self.events.pop(at).get("body") or {})
        while (message := self._read()).get("event") != name:
            self.events.append(message)
        return dict(message.get("body") or {})

    def _read(self) -> dict[str, Any]:
        length = 0
        while (line := self._file.readline().strip()) or not length:
            assert line, "the debugger closed the connection"
            if line.startswith(b"Content-Length:"):
                length = int(line.partition(b":")[2])
        found: dict[str, Any] = json.loads(self._file.read(length))
        return found


@pytest.fixture
def connect() -> Iterator[Callable[[int], Client]]:
    """A function that connects a client to a port. The client is closed after the test."""
    with ExitStack() as clients:
        yield lambda port: clients.enter_context(closing(Client(port)))


def test_dap_client_stops_at_a_breakpoint_and_evaluates_variables(
    connect: Callable[[int], Client], program: Path
) -> None:
    pytest.importorskip("debugpy")
    port = free_ports(1)[0]
    program.write_text(SHARE.replace("  Debug.break()\n", ""))
    command = [sys.executable, "-m", "meshc", "run", "--debug", str(port), str(program)]
    with subprocess.Popen(
        command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    ) as running:
        assert running.stderr is not None and running.stdout is not None
        try:
            assert running.stderr.readline() == f"Waiting for a debugger at 127.0.0.1:{port}\n"
            client = connect(port)
            client.call("initialize", adapterID="test", pathFormat="path")
            client.send("attach", justMyCode=True)
            client.event("initialized")
            client.call("setBreakpoints", source={"path": str(program)}, breakpoints=[{"line": 3}])
            client.call("configurationDone")
            thread = client.event("stopped")["threadId"]
            frames = client.call("stackTrace", threadId=thread)["stackFrames"]
            assert [(frame["name"], frame["line"]) for frame in frames[:2]] == [
                ("share", 3),
                ("clerk", 8),
            ]
            shown = client.call("evaluate", expression="people", frameId=frames[0]["id"])
            assert shown["result"] == "0"
            client.call("continue", threadId=thread)
            client.event("terminated")
            client.send("disconnect")
            assert running.wait(30) == 0
            assert running.stdout.read() == "3\n"
        finally:
            running.kill()


def test_dap_client_sees_the_current_binding_of_each_name(
    connect: Callable[[int], Client], program: Path
) -> None:
    pytest.importorskip("debugpy")
    port = free_ports(1)[0]
    program.write_text(SHADOWED)
    command = [sys.executable, "-m", "meshc", "run", "--debug", str(port), str(program)]
    with subprocess.Popen(
        command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    ) as running:
        assert running.stderr is not None and running.stdout is not None
        try:
            running.stderr.readline()
            client = connect(port)
            client.call("initialize", adapterID="test", pathFormat="path")
            client.send("attach", justMyCode=True)
            client.event("initialized")
            point = {"line": 4, "condition": "cents == 200"}
            client.call("setBreakpoints", source={"path": str(program)}, breakpoints=[point])
            client.call("configurationDone")
            thread = client.event("stopped")["threadId"]
            frames = client.call("stackTrace", threadId=thread)["stackFrames"]
            inner, outer = (frame["id"] for frame in frames[:2])
            scope = client.call("scopes", frameId=inner)["scopes"][0]["variablesReference"]
            listed = client.call("variables", variablesReference=scope)["variables"]
            values = {variable["name"]: variable["value"] for variable in listed}
            assert values == {"cents": "200", "from": "7", "len": "1"}
            for frame, context, text, result in [
                (inner, "hover", "len", "1"),
                (inner, "watch", "cents + len", "201"),
                (outer, "repl", "cents", "100"),
            ]:
                shown = client.call("evaluate", expression=text, frameId=frame, context=context)
                assert shown["result"] == result
            client.call("setVariable", variablesReference=scope, name="cents", value="300")
            client.call("continue", threadId=thread)
            client.event("terminated")
            client.send("disconnect")
            assert running.wait(30) == 0
            assert running.stdout.read() == "308\n"
        finally:
            running.kill()


@pytest.mark.parametrize("own_code", [True, False])
def test_other_processes_run_while_one_is_stopped_by_a_dap_client(
    connect: Callable[[int], Client], program: Path, own_code: bool
) -> None:
    pytest.importorskip("debugpy")
    port = free_ports(1)[0]
    program.write_text(OTHERS.replace("    Debug.break()\n", "").replace(", timeout: 50", ""))
    command = [sys.executable, "-m", "meshc", "run", "--debug", str(port), str(program)]
    with subprocess.Popen(
        command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    ) as running:
        assert running.stderr is not None and running.stdout is not None
        try:
            running.stderr.readline()
            client = connect(port)
            client.call("initialize", adapterID="test", pathFormat="path")
            client.send("attach", justMyCode=own_code)
            client.event("initialized")
            client.call("setBreakpoints", source={"path": str(program)}, breakpoints=[{"line": 5}])
            client.call("configurationDone")
            thread = client.event("stopped")["threadId"]
            assert [running.stdout.readline() for _ in range(3)] == [
                f"tick {n}\n" for n in (1, 2, 3)
            ]
            (frame, *_) = client.call("stackTrace", threadId=thread)["stackFrames"]
            assert frame["line"] == 5
            shown = client.call("evaluate", expression="cents", frameId=frame["id"])
            assert shown["result"] == "7"
            client.call("continue", threadId=thread)
            client.event("terminated")
            client.send("disconnect")
            assert running.wait(30) == 0
            assert running.stdout.read() == "paid 7\n"
        finally:
            running.kill()
