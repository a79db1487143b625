"""`meshc observe`: listing a node's processes and supervisors, and tracing one process."""

import signal
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from meshc.cli.commands.observe import crop_to_screen, overview_lines
from meshc.tools.dashboard.observe_client import decode
from meshc.tools.dashboard.replies import Overview
from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Program, killing_programs
from tests.cluster.observe_command import command, observe, observed
from tests.support.free_ports import reserved_ports
from tests.support.terminal import Terminal

pytestmark = pytest.mark.slow

MAIN = """\
service Till do
  fn init(cents :: Int) = cents

  call Peek(more :: Int) :: Int do |cents|
    (cents, cents + more)
  end

  cast Jam() do |cents|
    cents / 0
  end
end

supervisor Shop do
  max_restarts: 9

  child till do
    start: fn -> Till.start(5) end
  end
end

actor clerk() do
  receive do
    "go" -> clerk()
  end
end

actor baker(bread :: Int) do
  baker(bread + 1)
end

fn main() do
  let _ = Node.start("shop@127.0.0.1:PORT", "COOKIE")
  let shop = spawn(Shop)
  let jammed = Supervisor.child(shop, "till")
  Process.monitor(jammed)
  Till.jam(jammed)
  receive do
    (:down, _, _, _) -> ()
  end
  let clerk = spawn(clerk)
  let _ = Process.register("clerk", clerk)
  send(clerk, "one")
  send(clerk, "two")
  let _ = spawn(baker, 0)
  println("up ${Till.peek(Supervisor.child(shop, "till"), 1)}")
  while true do
    case IO.read_line() do
      Ok("peek") -> println("${Till.peek(Supervisor.child(shop, "till"), 2)}")
      Ok(text) -> do
        send(clerk, text)
        println("sent")
      end
      Err(_) -> ()
    end
  end
end
"""


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Program, str]]:
    """Provide a running program and its node name. Tests must not change the clerk's mailbox."""
    yield from run_shop(tmp_path_factory)


@pytest.fixture
def private_shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Program, str]]:
    """Provide a program like `shop` that no other test uses."""
    yield from run_shop(tmp_path_factory)


def run_shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Program, str]]:
    path = tmp_path_factory.mktemp("shop") / "main.mpl"
    with reserved_ports(1) as (port,), killing_programs():
        path.write_text(MAIN.replace("PORT", str(port)).replace("COOKIE", COOKIE))
        program = Program(path, MESH_REPL="allow")
        program.expect("up 6")
        yield program, f"shop@127.0.0.1:{port}"


def busiest_processes(node: str) -> Any:
    """Wait until a process has used 2% of a core, and return the two busiest processes.

    The figures cover only the last second, in which the OS may not have run the node at all.
    """
    deadline = time.monotonic() + TIMEOUT
    while True:
        processes = observed(node, "--by", "time", "--limit", "2")["processes"]
        if any(process["time"] > 0.02 for process in processes):
            return processes
        assert time.monotonic() < deadline, processes


def test_processes_are_sorted_by_mailbox_cpu_time_or_restarts(shop: tuple[Program, str]) -> None:
    _, node = shop
    found = observed(node)
    assert found["target"] == node
    first = found["processes"][0]
    assert (first["definition"], first["names"], first["mailbox"]) == ("Main.clerk", ["clerk"], 2)
    assert (first["status"], first["line"]) == ("receiving", 22)
    assert first["file"].endswith("main.mpl")
    busy, second = busiest_processes(node)
    assert busy["definition"] == "Main.baker" and second["time"] < busy["time"]
    # The unit is one core.
    assert busy["time"] < 1.5
    (restarted,) = observed(node, "--by", "restarts", "--limit", "1")["processes"]
    assert (restarted["definition"], restarted["restarts"]) == ("Main.Till", 1)


def test_human_readable_output(shop: tuple[Program, str]) -> None:
    _, node = shop
    done = observe(node)
    assert (done.stderr, done.returncode) == ("", 0)
    lines = done.stdout.splitlines()
    assert lines[0].startswith(f"{node}: ") and " processes, " in lines[0]
    assert lines[1].split() == [
        *("pid", "process", "status", "mailbox", "time", "restarts", "location"),
    ]
    words = lines[2].split()
    assert words[1:5] == ["clerk", "(clerk)", "receiving", "2"] and "main.mpl:22" in words[-1]
    assert any(" baker " in line and "%" in line for line in lines)
    tree = lines[lines.index("") + 1 :]
    assert tree[0].startswith("Shop <0.")
    assert tree[0].endswith("> (one_for_one, at most 9 restarts in 5 seconds)")
    assert tree[1].startswith("└─ till <0.") and tree[1].endswith("> (permanent, 1 restart)")


def test_recent_messages_of_a_process_are_shown(private_shop: tuple[Program, str]) -> None:
    program, node = private_shop
    found = observed(node, "clerk")
    assert found["process"]["mailbox"] == "2"
    assert found["messages"] == ['"one"', '"two"']
    program.error("Mesh observe: a client is inspecting the messages of <0")
    program.write("three")
    program.expect("sent")
    pid = found["process"]["pid"]
    assert observed(node, pid)["messages"] == ['"one"', '"two"', '"three"']
    assert 'last messages:\n  "one"\n' in observe(node, "clerk").stdout


def test_service_calls_are_shown_as_messages(shop: tuple[Program, str]) -> None:
    program, node = shop
    (till,) = observed(node, "--by", "restarts", "--limit", "1")["processes"]
    assert observed(node, till["pid"])["messages"] == []
    program.write("peek")
    program.expect("7")
    assert observed(node, till["pid"])["messages"] == ["Main.Till.peek(2)"]


def test_output_refreshes_on_a_terminal_until_interrupted(
    shop: tuple[Program, str], tmp_path: Path
) -> None:
    _, node = shop
    terminal = Terminal(command(node), tmp_path)
    try:
        for _ in range(3):
            terminal.wait_for("clerk (clerk)")
        terminal.type("\x03")
        assert terminal.end() == 130
    finally:
        terminal.close()


def test_errors_are_reported_in_one_line(tmp_path: Path) -> None:
    with reserved_ports(1) as (port,), killing_programs():
        node = f"shop@127.0.0.1:{port}"
        done = observe(node)
        assert (done.stdout, done.returncode) == ("", 1)
        assert done.stderr.startswith("meshc observe: node is unreachable")
        path = tmp_path / "main.mpl"
        path.write_text(MAIN.replace("PORT", str(port)).replace("COOKIE", COOKIE))
        program = Program(path)
        program.expect("up 6")
        done = observe(node, "clerk")
        assert "started with MESH_REPL=allow" in done.stdout and '"one"' not in done.stdout
        done = observe(node, "absent")
        assert done.stderr == f"meshc observe: {node}: no such process absent\n"
        assert done.returncode == 1
        assert "Mesh observe" not in program.end(signal.SIGTERM)[2]


def test_small_screen_truncates_the_process_list_first() -> None:
    process = {
        "pid": "<0.1>",
        "names": [],
        "definition": "Main.a",
        "label": "",
        "status": "receiving",
        "mailbox": 0,
        "time": None,
        "restarts": 0,
        "file": "",
        "line": 0,
    }
    child = {"name": "b", "pid": None, "restart": "permanent", "restarts": 0}
    tree = {
        "name": "S",
        "pid": "<0.2>",
        "strategy": "one_for_one",
        "limit": "3",
        "children": [child],
        "left_out": 7,
    }
    found = {"total": 30, "runnable": 0, "processes": [process] * 30, "supervisors": [tree]}
    lines = crop_to_screen(overview_lines(decode(Overview, found, "n@h"), "n@h"), 20, 15)
    assert len(lines) == 14 and max(map(len, lines)) == 20
    assert lines[-3:] == ["S <0.2> (one_for_one", "├─ b not running (pe", "└─ … 7 more"]


def test_tree_indents_the_children_of_nested_supervisors() -> None:
    def child(name: str, restarts: int = 0) -> dict[str, object]:
        return {"name": name, "pid": "<0.1>", "restart": "permanent", "restarts": restarts}

    def supervisor(name: str, *children: object, left_out: int = 0) -> dict[str, object]:
        rules = {"strategy": "one_for_all", "limit": "3", "left_out": left_out}
        return child(name) | rules | {"children": list(children)}

    tree = supervisor(
        "Shop",
        supervisor("tills", child("first", 1), child("second", 2)),
        supervisor("carts", child("cart"), left_out=4),
    )
    found = {"total": 0, "runnable": 0, "processes": [], "supervisors": [tree]}
    assert overview_lines(decode(Overview, found, "n@h"), "n@h")[-7:] == [
        "Shop <0.1> (one_for_all, at most 3)",
        "├─ tills <0.1> (permanent, one_for_all, at most 3)",
        "│  ├─ first <0.1> (permanent, 1 restart)",
        "│  └─ second <0.1> (permanent, 2 restarts)",
        "└─ carts <0.1> (permanent, one_for_all, at most 3)",
        "   ├─ cart <0.1> (permanent)",
        "   └─ … 4 more",
    ]
