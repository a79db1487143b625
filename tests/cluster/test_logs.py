"""The log of a running node: the JSON format, restarts, and nodes that join and leave."""

import json
import signal
from collections.abc import Callable
from typing import Any

import pytest

from tests.cluster.mesh_programs import COOKIE, Member, Program

pytestmark = pytest.mark.slow

SHOP = """\
@python("logging.getLogger('library').warning(text)", :here) fn library_warning(text :: String)
@python("warnings.warn(text)", :here) fn python_warning(text :: String)

actor till() do
  receive do
    n -> println("${10 / n}")
  end
end

supervisor Shop do
  strategy: one_for_one
  max_restarts: 1
  max_seconds: 3600
  child till do
    start: fn -> spawn(till) end
  end
end

fn main() do
  Node.start("shop@127.0.0.1:0", Env.get("COOKIE", ""))
  Node.connect(Env.get("PEER", ""))
  Log.info("sold", json { level: "gold", item: "tea" })
  library_warning("slow\\nquery at postgres://ann:secret@db")
  python_warning("deprecated")
  let shop = spawn(Shop)
  for _ in 0..2 do
    let child = Supervisor.child(shop, "till")
    send(child, 0)
    while Process.alive(child) do
      Timer.sleep(1)
    end
  end
  println(Node.self())
end
"""


def without_duplicates(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    assert len(dict(pairs)) == len(pairs), pairs
    return dict(pairs)


def test_every_line_is_one_json_object(
    member: type[Member], program: Callable[..., Program]
) -> None:
    peer = member("peer", MESH_LOG="info")
    settings = {"MESH_LOG": "info", "MESH_LOG_FORMAT": "json", "MESH_CRASH": "full"}
    shop = program("shop", SHOP, COOKIE=COOKIE, PEER=peer.name, **settings)
    name = shop.first_line()
    assert peer.error_line() == f"mesh node: {name} joined"
    shop.error("gave up")
    peer.kill()
    shop.error("left: ")
    errors = shop.end(signal.SIGTERM)[2]
    records = [
        json.loads(line, object_pairs_hook=without_duplicates) for line in errors.splitlines()
    ]

    def find(logger: str, level: str, text: str) -> dict[str, Any]:
        wanted = [each for each in records if (each["logger"], each["level"]) == (logger, level)]
        found = [each for each in wanted if text in each["message"]]
        assert found, errors
        return found[0]

    sold = find("mesh.app", "info", "sold")
    assert sold == {
        "time": sold["time"],
        "level": "info",
        "message": "sold",
        "logger": "mesh.app",
        "node": name,
        "pid": "<0.1>",
        "process": "main",
        "file": str(shop.path),
        "line": 22,
        "item": "tea",
        "level_": "gold",
    }
    assert find("library", "warning", "slow")["message"] == "slow\nquery at postgres://***@db"
    find("py.warnings", "warning", "UserWarning: deprecated")
    find("mesh.crash", "error", "division by zero")
    find("mesh.supervisor", "info", "supervisor Shop restarts till: till <0.")
    find("mesh.supervisor", "error", "supervisor Shop gave up")
    find("mesh.node", "info", f"{peer.name} joined")
    find("mesh.node", "warning", f"lost {peer.name}")
    find("mesh.node", "info", f"{peer.name} left: the connection was lost")
