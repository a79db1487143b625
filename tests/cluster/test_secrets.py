"""The cookie never appears in a program's output or log."""

from collections.abc import Callable

import pytest

from tests.cluster.mesh_programs import Member, Program

pytestmark = pytest.mark.slow

COOKIE = "hunter2hunter2"

TEXT = """
fn begin(name :: String) -> Int = Node.start(name, Env.get("SECRET", ""))

actor starter(name :: String) do
  println("twice: ${begin(name)}")
  panic("after the start")
end

fn main() do
  println("start: ${begin("a@127.0.0.1:0")}")
  println("${Process.info(Process.self())}")
  let child = spawn(starter, "b@127.0.0.1:0")
  println("${Process.info(child)}")
  println("wrong: ${Node.connect("nobody@127.0.0.1:1")}")
  case Node.start_from_env() do
    Ok(status) -> println("${status}")
    Err(text) -> println(text)
  end
  while Process.alive(child) do
    Timer.sleep(1)
  end
  panic("the end")
end
"""


def test_cookie_is_absent_from_crash_reports_and_process_info(
    program: Callable[..., Program],
) -> None:
    a = program(
        "secret",
        TEXT,
        SECRET=COOKIE,
        MESH_CRASH="full",
        MESH_CLUSTER_COOKIE=COOKIE,
        MESH_DISCOVERY_SEED="localhost",
    )
    status, _, errors = a.end()
    output = "\n".join(a.output)
    assert status == 101
    assert "start: 0" in output
    assert "this node is already started" in output
    for line in ("the end", "after the start", "already started", "cannot connect to nobody"):
        assert line in errors
    assert COOKIE not in output + errors


def test_cookie_mismatch_logs_neither_cookie(member: type[Member]) -> None:
    a, b = member("a", cookie=COOKIE), member("b", cookie=COOKIE[::-1])
    assert a.call("connect", b.name) == "-3"
    assert b.call("connect", a.name) == "-3"
    for node in (a, b):
        node.error("cookie mismatch")
        printed = "\n".join(node.output + node.errors)
        assert COOKIE not in printed and COOKIE[::-1] not in printed
