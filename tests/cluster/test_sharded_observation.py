"""The metrics, traces, logs and process listings of sharded services."""

from __future__ import annotations

import json
import os
import signal
from contextlib import closing
from pathlib import Path

import pytest

from meshc.tools.dashboard.observe_client import query_processes
from tests.cluster.mesh_programs import COOKIE, TIMEOUT
from tests.cluster.observed_rooms import ROOMS, RoomNode, node_names
from tests.cluster.store_cluster import wait_until
from tests.support.forking import meshc
from tests.support.trace_collector import Collector, attributes, outline

PROGRAM = """\
@sharded service Room do
  fn init(_name :: String) = 0

  call Label() :: String do |count|
    Log.info("asked")
    (count, Process.info(self()).get("label"))
  end

  call Split(by :: Int) :: Int do |count|
    (count, count / by)
  end
end

fn main() do
  println(Room.label("red"))
  let _ = Room.monitor("blue", "gone")
  println(Process.info(self()).get("monitors"))
  Service.attempt(fn -> Room.split("red", 0) end).is_err()
end
"""


def test_process_info_logs_and_crash_reports_name_the_key(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(PROGRAM)
    done = meshc(["run", "main.mpl"], tmp_path, {**os.environ, "MESH_LOG_FORMAT": "json"})
    assert done.stdout.splitlines() == ['Room("red")', 'Room("blue")'], done.stderr
    line, crash = map(json.loads, done.stderr.splitlines())
    assert (line["process"], line["process_key"], crash["process_key"]) == ("Room", "red", "red")
    done = meshc(["run", "main.mpl"], tmp_path, {**os.environ, "MESH_CRASH": "stack"})
    assert 'service Room("red")' in done.stderr


def test_metrics_follow_a_move(tmp_path: Path) -> None:
    with node_names() as names:
        a = RoomNode(names[0])
        a.perform("gauge")
        a.perform("hold", tmp_path / "released")
        a.perform("score")
        listing = query_processes("mailbox", 200, a.name, COOKIE, TIMEOUT)["processes"]
        assert ['Room("room 7")'] in [process["names"] for process in listing]
        before = a.metrics()
        assert before["keys Main.Room"] == before["mesh_processes Main.Room"] == ROOMS
        assert before["node_state Main.Room host"] == before["node_state Main.Match caller"] == 1
        assert before["mesh_dead_letters_total key_refused"] == 1

        b = RoomNode(names[1], a)
        b.wait_for_keys_from(a)
        moving = b.metrics()[f"keys_in_transit Main.Room {a.name}"]
        a.perform("leave")
        wait_until(lambda: b.metrics()["waiting_requests Main.Room"] == moving, "the casts wait")

        (tmp_path / "released").touch()
        wait_until(lambda: b.metrics()["keys Main.Room"] == moving, "the rooms have moved")
        sender, receiver = a.metrics(), b.metrics()
        assert sender["keys Main.Room"] == ROOMS - moving
        assert sender["moves_total Main.Room out"] == receiver["moves_total Main.Room in"] == moving
        assert receiver["waiting_requests Main.Room"] == 0
        assert receiver[f"keys_in_transit Main.Room {a.name}"] == 0
        lost = sender["lost_states_total Main.Gauge unsendable"]
        assert lost == ROOMS - sender["keys Main.Gauge"] > 0
        assert "moves_total Main.Gauge out" not in sender
        assert sender["lost_states_total Main.Room unsendable"] == 0
        assert sender["rounds_total"] > before["rounds_total"]


@pytest.mark.slow
def test_metrics_name_only_the_node_that_stalls_a_round() -> None:
    with node_names() as names:
        a = RoomNode(names[0])
        b = RoomNode(names[1], a)
        c = RoomNode(names[2], a, b)
        wait_until(
            lambda: all(node.metrics()["level_ratio"] == 1 for node in (a, b, c)), "all join"
        )
        c.process.send_signal(signal.SIGSTOP)
        b.process.send_signal(signal.SIGTERM)

        def awaited() -> list[str]:
            return [name for name in a.metrics() if name.startswith("awaited ")]

        wait_until(lambda: awaited() == [f"awaited {c.name}"], "the round stalls")
        assert a.metrics()["settled"] == 0
        assert b.metrics()["node_state Main.Room leaving"] == 1


@pytest.mark.slow
def test_trace_follows_requests_that_move_with_their_keys(tmp_path: Path) -> None:
    with closing(Collector()) as collector, node_names() as names:
        environment = {
            "OTEL_EXPORTER_OTLP_ENDPOINT": collector.url,
            "OTEL_BSP_SCHEDULE_DELAY": "50",
        }
        a = RoomNode(names[0], OTEL_SERVICE_NAME="a", **environment)
        a.perform("hold", tmp_path / "released")
        a.perform("leave", trace_id=1)
        a.perform("wait", trace_id=2)
        wait_until(
            lambda: a.metrics()["mesh_mailbox_messages Main.Room"] == 2 * ROOMS, "all is queued"
        )
        b = RoomNode(names[1], a, OTEL_SERVICE_NAME="b", **environment)
        b.wait_for_keys_from(a)
        moved = int(b.metrics()[f"keys_in_transit Main.Room {a.name}"])
        stayed = ROOMS - moved
        a.perform("leave", trace_id=3)
        (tmp_path / "released").touch()
        a.perform("join", trace_id=4)

        def lines(trace_id: int, count: int) -> list[str]:
            return outline(collector.trace(trace_id, 1 + count))[1:]

        cast = ["  Room.leave CONSUMER a", "    Room.leave CONSUMER b"]
        assert lines(1, ROOMS + moved) == cast[:1] * stayed + cast * moved
        call = ["  Job INTERNAL a", "    Room.join CLIENT a", "      Room.join SERVER a"]
        moved_call = [*call, "        Room.join SERVER b"]
        assert lines(2, 3 * ROOMS + moved) == call * stayed + moved_call * moved
        assert lines(3, ROOMS) == cast[:1] * stayed + ["  Room.leave CONSUMER b"] * moved
        local, remote = (["  Room.join CLIENT a", f"    Room.join SERVER {node}"] for node in "ab")
        assert lines(4, 2 * ROOMS) == local * stayed + remote * moved

        spans = [attributes(span) for _, span in collector.spans if span.name.startswith("Room.")]
        assert {span["mesh.key"] for span in spans} == {f"room {n}" for n in range(ROOMS)}
        assert sum("mesh.requeued" in span for span in spans) == 2 * moved
