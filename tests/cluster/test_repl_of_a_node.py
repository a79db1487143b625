"""`meshc repl --node`: a node that allows remote REPL sessions evaluates and logs each input."""

from __future__ import annotations

import signal
import subprocess
import sys
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import COOKIE, Program
from tests.support import forking
from tests.support.free_ports import reserved_ports

pytestmark = pytest.mark.slow

MODULE = "pub fn price(id :: Int) -> Int = id * 3\n"
MAIN = """\
from Prices import price

actor clerk() do
  receive do
    _ -> clerk()
  end
end

fn main() do
  let _ = Node.start("shop@127.0.0.1:PORT", "COOKIE")
  let _ = Process.register("clerk", spawn(clerk))
  println("up ${price(1)}")
end
"""


def shop(directory: Path, port: int, **environment: str) -> Program:
    (directory / "prices.mpl").write_text(MODULE)
    (directory / "main.mpl").write_text(MAIN.replace("PORT", str(port)).replace("COOKIE", COOKIE))
    program = Program(directory, **environment)
    program.expect("up 3")
    return program


def ask(text: str, directory: Path, port: int, cookie: str) -> subprocess.CompletedProcess[str]:
    return forking.run(
        [
            *(sys.executable, "-m", "meshc", "repl", "--cookie", cookie),
            *("--node", f"shop@127.0.0.1:{port}"),
        ],
        input=text,
        cwd=directory,
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


def test_inputs_are_evaluated_and_logged_on_the_node(tmp_path: Path) -> None:
    with reserved_ports(1) as (port,):
        program = shop(tmp_path, port, MESH_REPL="allow")
        text = 'Node.self()\nlet n = Prices.price(5)\nn + 1\nprintln("hi")\n:ps\n1 / 0\n'
        done = ask(text, tmp_path, port, COOKIE)
        lines = done.stdout.splitlines()
        assert lines[:4] == [
            f'"shop@127.0.0.1:{port}" :: String',
            "Defined: n :: Int",
            "16 :: Int",
            "hi",
        ]
        assert any(" clerk " in line and "main.mpl:" in line for line in lines)
        assert lines[-1] == "Mesh panic at <repl>:1: division by zero"
        assert done.returncode == 1
        log = program.end(signal.SIGTERM)[2]
        assert all(repr(line + "\n") in log for line in text.splitlines() if line[0] != ":")
        assert "opened by" in log and log.rstrip().endswith("closed")


def test_connect_command_switches_between_local_and_remote_sessions(tmp_path: Path) -> None:
    with reserved_ports(1) as (port,):
        program = shop(tmp_path, port, MESH_REPL="allow")
        node = f"shop@127.0.0.1:{port}"
        text = f"""\
let n = 1
:connect {node}
Node.self()
let clerk = Process.whereis("clerk")
let n = Prices.price(5)
:trace 2
send(clerk, "tea")
n
:connect
n
:connect nobody@127.0.0.1:{port}
n
"""
        done = forking.run(
            [sys.executable, "-m", "meshc", "repl", "--cookie", COOKIE],
            input=text,
            cwd=tmp_path,
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )
        assert done.stdout.splitlines() == [
            "Defined: n :: Int",
            f"Connected to {node}. Type `:connect` to switch back.",
            f'"{node}" :: String',
            "Defined: clerk :: Pid",
            "Defined: n :: Int",
            "<0.2> is traced.",
            '<0.2> received "tea"',
            "15 :: Int",
            "Switched back to the original session.",
            "1 :: Int",
            "1 :: Int",
        ]
        assert done.stderr.startswith("Error: ") and done.returncode == 1
        log = program.end(signal.SIGTERM)[2]
        assert ": closed\n" in log


def test_session_requires_mesh_repl_allow_and_the_cookie(tmp_path: Path) -> None:
    with reserved_ports(1) as (port,):
        program = shop(tmp_path, port)
        done = ask("1\n", tmp_path, port, COOKIE)
        assert (done.stdout, done.returncode) == ("", 1)
        assert "started with MESH_REPL=allow" in done.stderr
        done = ask("1\n", tmp_path, port, "another cookie")
        assert (done.stdout, done.returncode) == ("", 1)
        assert "do the cookies differ?" in done.stderr
        assert "Mesh repl" not in program.end(signal.SIGTERM)[2]
