"""`meshc observe` and its dashboard's routes on two nodes, one of which leaks memory."""

import json
import signal
import subprocess
import time
from collections.abc import Callable
from http.client import HTTPConnection
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest

from tests.cluster.mesh_programs import COOKIE, Program, killing_programs
from tests.cluster.observe_command import command, observe, observed
from tests.support import forking
from tests.support.free_ports import reserved_ports

pytestmark = pytest.mark.slow

MAIN = """\
struct Entry do
  text :: String
end

service Hoard do
  fn init() -> List<Option<Entry>> = []

  cast Keep(text :: String) do |all|
    all.append(Some(Entry { text: text }))
  end

  call Count() :: Int do |all|
    (all, all.length())
  end
end

actor cache(entries :: Map<Int, String>) do
  receive do
    "never" -> cache(entries)
  end
end

actor fragile(note :: String) do
  receive do
    n -> println("${note.length() / n}")
  end
end

fn main() do
  let _ = Node.start(Env.get("NAME", ""), "COOKIE")
  let peer = Env.get("PEER", "")
  if peer != "" do
    let _ = Node.connect(peer)
    let hoards = for _ in 0..3 do Hoard.start() end
    let _ = Global.register("hoard", hoards.get(1))
    let slow = spawn(cache, Map.from_list(for i in 0..400 do (i, "${i % 10}".repeat(10000)) end))
    for i in 0..1000 do
      Hoard.keep(hoards.get(1), "${i % 10}".repeat(20000))
      send(slow, "${i % 10}".repeat(2000))
    end
    let _ = Hoard.count(hoards.get(1))
  end
  send(spawn(fragile, "hunter2"), 0)
  println("up")
end
""".replace("COOKIE", COOKIE)


def test_leak_crash_and_lost_node_are_found(tmp_path: Path) -> None:
    path = tmp_path / "main.mpl"
    path.write_text(MAIN)
    with reserved_ports(2) as ports, killing_programs():
        first, second = (f"n{port}@127.0.0.1:{port}" for port in ports)
        Program(path, NAME=first, MESH_CRASH="full", MESH_REPL="allow").expect("up")
        leaking = Program(path, NAME=second, PEER=first, MESH_CRASH="full")
        leaking.expect("up")
        check_terminal(first, second)
        with forking.Popen(
            command(first, "--web"), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
        ) as tool:
            try:
                assert tool.stdout is not None
                check_dashboard(tool.stdout.readline().strip(), leaking)
            finally:
                tool.send_signal(signal.SIGINT)
            assert (tool.communicate(timeout=60), tool.returncode) == (("", ""), 130)


def check_terminal(first: str, second: str) -> None:
    hoard, cache, *_ = observed(second, "--by", "memory")["processes"]
    assert (hoard["definition"], hoard["names"]) == ("Main.Hoard", ["hoard"])
    assert hoard["memory"] == {"state": pytest.approx(20e6, rel=0.1), "mailbox": 0}
    assert cache["memory"] == pytest.approx({"state": 4e6, "mailbox": 2e6}, rel=0.1)
    # The other node resolves the global name.
    lines = [
        " ".join(line.split()) for line in observe(first, "--once", "hoard").stdout.splitlines()
    ]
    assert f"node: {second}" in lines and "mailbox size: 0 B" in lines
    assert any(line.startswith("state size: 19.") and line.endswith(" MiB") for line in lines)


def check_dashboard(url: str, leaking: Program) -> None:
    parts = urlsplit(url)
    headers = {"Authorization": f"Bearer {parts.fragment.removeprefix('token=')}"}

    def get(path: str) -> Any:
        connection = HTTPConnection(parts.netloc, timeout=60)
        try:
            connection.request("GET", path, headers=headers)
            body = connection.getresponse().read().decode()
        finally:
            connection.close()
        assert COOKIE not in body
        return json.loads(body)

    def nodes_when(condition: Callable[[Any], object]) -> Any:
        deadline = time.monotonic() + 60
        while len(nodes := get("/api/cluster")["nodes"]) < 2 or not condition(nodes):
            assert time.monotonic() < deadline, nodes
            time.sleep(0.1)
        return nodes

    first, second = nodes_when(lambda nodes: all(node["crashes"] for node in nodes))
    assert [peer["name"] for peer in first["peers"]] == [second["name"]]
    assert second["samples"][0]["values"]["process_cpu_seconds_total"] > 0
    # Only the first node has MESH_REPL=allow.
    assert "hunter2" in first["crashes"][0]["text"]
    assert "hunter2" not in json.dumps(second) and "by zero" in second["crashes"][0]["summary"]
    node = f"node={second['name']}"
    cache = get(f"/api/processes?{node}&by=memory")["processes"][1]
    found = get(f"/api/process?{node}&process={cache['pid']}")
    assert ([call["function"] for call in found["stack"]], found["messages"]) == (["cache"], None)
    assert "no such process" in get(f"/api/process?{node}&process=<other.1.1>")["error"]
    leaking.kill()
    _, lost = nodes_when(lambda nodes: nodes[1]["state"] == "down")
    assert lost["error"] and lost["crashes"]


@pytest.mark.parametrize("options", [["--port", "80"], ["--web", "--json"], ["p", "--web"]])
def test_conflicting_options_are_rejected(options: list[str]) -> None:
    done = observe("n@127.0.0.1:1", *options)
    assert done.returncode == 2 and "--web" in done.stderr
