"""The metrics, traces, logs and process listings of sharded services."""

import json
import os
import re
import signal
import sys
from contextlib import closing
from pathlib import Path

import pytest

from meshc.tools.dashboard.observe_client import (
    NoSuchProcess,
    query_definitions,
    query_process,
    query_processes,
    query_snapshot,
)
from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Program
from tests.cluster.observed_rooms import ROOMS, RoomNode, block_rooms, node_names, older_node
from tests.cluster.store_cluster import wait_until
from tests.support import forking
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


LINKED = """\
fn linked_dice() = Process.register("dice", Process.spawn_link(fn -> Timer.sleep(600000) end))

@sharded service Game do
  fn init(_name :: String) = linked_dice()
  fn resume(_status) = linked_dice()

  call Status() :: Int do |status|
    (status, status)
  end
end

fn main() do
  let _ = Node.start(Env.args().get(0), Env.args().get(1))
  Game.status("a")
  println("ready")
end
"""


def repl(node: str, text: str, directory: Path) -> str:
    """Return the output of a REPL session on `node` whose input is `text`."""
    command = [sys.executable, "-m", "meshc", "repl", "--node", node, "--cookie", COOKIE]
    done = forking.run(
        command, input=text, cwd=directory, capture_output=True, text=True, timeout=60, check=False
    )
    return str(done.stdout + done.stderr)


def test_process_info_logs_and_crash_reports_name_the_key(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(PROGRAM)
    environment = {**os.environ, "MESH_CRASH": "stack"}
    done = meshc(["run", "main.mpl"], tmp_path, {**environment, "MESH_LOG_FORMAT": "json"})
    assert done.stdout.splitlines() == ['Room("red")', 'Room("blue")'], done.stderr
    line, crash = map(json.loads, done.stderr.splitlines())
    assert (line["process"], line["process_key"], crash["process_key"]) == ("Room", "red", "red")
    assert line["pid"] == crash["pid"] and line["pid"].startswith('<Room("red").')
    assert crash["outcome"] == "the key continues with its previous state"
    done = meshc(["run", "main.mpl"], tmp_path, environment)
    assert re.search(r'process: <Room\("red"\)\.\d+>, service Room\("red"\)', done.stderr)
    assert "  outcome: the key continues with its previous state" in done.stderr


def test_crash_report_of_init_does_not_say_that_the_key_continues(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(PROGRAM.replace("String) = 0", "String) = 1 / [].length()"))
    errors = meshc(["run", "main.mpl"], tmp_path, {**os.environ, "MESH_CRASH": "stack"}).stderr
    assert 'service Room("red")' in errors and "continues" not in errors


def test_observe_finds_a_key_that_has_arrived_without_a_process() -> None:
    with node_names() as names:
        a = RoomNode(names[0])
        a.perform("join")
        pids = {
            row.names[0]: row.pid
            for row in query_processes("mailbox", 200, a.name, COOKIE, TIMEOUT).processes
            if row.definition == "Main.Room"
        }
        b = RoomNode(names[1], a)
        wait_until(lambda: b.metrics().get("mesh_ready") == 1, "the new node has its share")
        processes = b.metrics().get("mesh_processes Main.Room", 0)
        assert b.metrics()["keys Main.Room"] > processes
        assert a.metrics()["move_estimate_seconds"] > 0
        listing = query_processes("mailbox", 200, b.name, COOKIE, TIMEOUT)
        rows = [row for row in listing.processes if row.definition == "Main.Room"]
        assert len(rows) == b.metrics()["keys Main.Room"]
        statistics = query_definitions(b.name, COOKIE, TIMEOUT)
        assert statistics["Main.Room"].live == len(rows)
        assert listing.total == len(listing.processes)
        assert len(query_processes("mailbox", 3, b.name, COOKIE, TIMEOUT).processes) == 3
        for row, text in (rows[0], rows[0].pid), (rows[1], rows[1].names[0]):
            (label,) = row.names
            found = query_process(text, a.name, COOKIE, TIMEOUT)
            assert (found.node, found.process["label"]) == (b.name, label)
            assert found.process["pid"] == row.pid == pids[label]
        earlier_pid = rows[0].pid.replace(">", "0>")
        assert b.metrics().get("mesh_processes Main.Room", 0) == processes, "a lookup wakes no key"
        assert query_process('Room("absent")', b.name, COOKIE, TIMEOUT).key.status == "not running"
        for text in earlier_pid, 'Hall("room 1")':
            with pytest.raises(NoSuchProcess):
                query_process(text, b.name, COOKIE, TIMEOUT)


def test_metrics_observe_and_the_repl_show_blocked_keys(tmp_path: Path) -> None:
    with node_names() as names:
        older = older_node(names[0])
        b = RoomNode(names[1], names[0], MESH_REPL="allow")
        block_rooms(older, b.name)
        wait_until(lambda: b.metrics()["blocked_keys Main.Room"] == ROOMS, "the rooms are blocked")
        assert "cannot read" in (query_snapshot(b.name, COOKIE, TIMEOUT).not_ready or "")
        listing = query_processes("mailbox", 200, b.name, COOKIE, TIMEOUT).processes
        assert [row.status for row in listing].count("blocked") == ROOMS
        found = query_process('Room("room 1")', b.name, COOKIE, TIMEOUT)
        assert (found.process["status"], found.messages) == ("blocked", None)

        output = repl(b.name, ':ps\n:links Room("room 1")\n:kill Room("room 1")\n', tmp_path)
        assert output.count(" blocked ") == ROOMS
        assert 'Room("room 1") is blocked, so it has no process' in output
        assert f"Killed {found.process['pid']}" in output
        assert b.metrics()["blocked_keys Main.Room"] == ROOMS - 1


def test_repl_traces_a_key_and_its_linked_process_by_their_pids(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(LINKED)
    with node_names() as names:
        Program(tmp_path / "main.mpl", names[0], COOKIE, MESH_REPL="allow").expect("ready")
        lines = (":links dice", ':trace Game("a")', ":kill dice", "Timer.sleep(1)")
        output = repl(names[0], "\n".join(lines) + "\n", tmp_path)
    assert len(re.findall(r'<Game\("a"\)\.\d+>( is traced\.)?$', output, re.MULTILINE)) == 2, output
    assert "> received (the runtime's request to resume)" in output


def test_metrics_follow_a_move(tmp_path: Path) -> None:
    with node_names() as names:
        a = RoomNode(names[0])
        a.perform("gauge")
        a.perform("hold", tmp_path / "released")
        a.perform("score")
        listing = query_processes("mailbox", 200, a.name, COOKIE, TIMEOUT).processes
        assert ('Room("room 7")',) in [process.names for process in listing]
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


@pytest.mark.slow
def test_spans_of_later_replies_and_of_panics_are_finished() -> None:
    with closing(Collector()) as collector, node_names() as names:
        environment = {
            "OTEL_EXPORTER_OTLP_ENDPOINT": collector.url,
            "OTEL_BSP_SCHEDULE_DELAY": "50",
        }
        a = RoomNode(names[0], OTEL_SERVICE_NAME="a", **environment)
        a.perform("crash", trace_id=1)
        collector.trace(1, 5)
        failed = [span.name for _, span in collector.spans if span.status.message]
        assert sorted(failed) == ["Desk.wait"] * 2 + ["Room.split"] * 2

        a.perform("queue", trace_id=2)
        a.perform("queued")
        b = RoomNode(names[1], a, OTEL_SERVICE_NAME="b", **environment)
        wait_until(lambda: b.metrics().get("mesh_ready") == 1, "the new node has its share")
        a.perform("serve")
        call = ["  Job INTERNAL a", "    Desk.wait CLIENT a", "      Desk.wait SERVER a"]
        assert outline(collector.trace(2, 1 + 3 * ROOMS))[1:] == call * ROOMS
        waits = [span for _, span in collector.spans if span.name == "Desk.wait"][2:]
        assert not any(span.status.message for span in waits)
        moved = sum("mesh.requeued" in attributes(span) for span in waits)
        assert moved == b.metrics()["keys Main.Desk"] > 0
