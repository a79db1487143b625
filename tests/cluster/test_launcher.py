"""Tests of `meshc run --nodes` and `MESH_NODES` with real OS processes."""

import json
import os
import re
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from http.client import HTTPConnection
from pathlib import Path
from time import monotonic, sleep

import pytest

from tests.cluster.launchers import TIMEOUT, Launcher, get
from tests.support import forking
from tests.support.free_ports import consecutive_ports
from tests.support.os_processes import is_running

pytestmark = pytest.mark.slow

SERVER = """
@entity service Counter do
  fn init() -> Int = 0

  call Next() :: Int do |n|
    (n + 1, n + 1)
  end
end

fn main() do
  Node.start_from_env().unwrap()
  HTTP.router()
    |> HTTP.on_get("/node", fn _ -> HTTP.response(200, Node.self()) end)
    |> HTTP.on_get("/next", fn _ -> HTTP.response(200, "${Counter.next()}") end)
    |> HTTP.serve(0)
end
"""

WAITER = """
service Guard do
  fn init() -> Int = 0

  terminate do |_|
    println("draining")
    while !File.exists("proceed") do
      Timer.sleep(10)
    end
    println("drained")
  end
end

fn main() do
  Node.start_from_env().unwrap()
  let _ = Guard.start()
  println("ready")
end
"""


Launch = Callable[..., Launcher]


@pytest.fixture
def environment(tmp_path: Path) -> dict[str, str]:
    return {
        "TMPDIR": str(tmp_path),
        "MESH_LOG": "mesh.launcher=debug,mesh.node=debug",
        "MESH_CLUSTER_PORT": str(consecutive_ports(2)[0]),
    }


@pytest.fixture
def launch(tmp_path: Path, environment: dict[str, str]) -> Iterator[Launch]:
    with ExitStack() as stack:

        def start(source: str, **variables: str) -> Launcher:
            (tmp_path / "main.mpl").write_text(source)
            command = [*forking.MESHC, "run", "--nodes", "2", "main.mpl"]
            launcher = Launcher(command, tmp_path, environment | variables)
            stack.enter_context(launcher.process)
            stack.callback(launcher.process.kill)
            return launcher

        yield start


def test_nodes_meet_before_they_register_a_global_name(launch: Launch) -> None:
    launcher = launch("""
fn main() do
  Node.start_from_env().unwrap()
  println("${Node.list().length()} peer, code ${Global.register("leader", self())}")
  Timer.sleep(600000)
end
""")
    assert sorted(launcher.expect(r"1 peer, code (\d)", 2)) == ["0", "1"]


def test_admin_port_covers_all_nodes_and_the_shutdown_has_a_deadline(launch: Launch) -> None:
    source = """
@python("os.system", :here)
fn block(command :: String) -> Int

fn main() do
  let index = Env.get("MESH_NODE_INDEX", "")
  Health.check("first", fn -> index == "1" end)
  HTTP.router()
    |> HTTP.on_get("/", fn _ -> HTTP.response(200, "${block("echo blocked; sleep 600")}") end)
    |> HTTP.serve(0)
end
"""
    launcher = launch(source, MESH_ADMIN="0", MESH_SHUTDOWN_TIMEOUT_MS="200")
    admin = int(launcher.expect(r"launcher\] admin server listening on \S+:(\d+)", 1)[0])
    port = int(launcher.expect(r"HTTP server listening on \S+:(\d+)", 2)[0])
    expected = [("ready", []), ("failing", ["first"])]
    deadline = monotonic() + TIMEOUT
    while True:
        health = json.loads(get(admin, "/readyz")[0])
        if [(node["status"], node["failing"]) for node in health["nodes"]] == expected:
            break
        assert monotonic() < deadline, health
    assert health["status"] == "ready"
    samples = 'mesh_ready{node_index="1"} 1.0\nmesh_ready{node_index="2"} 0.0\n'
    while samples not in (metrics := get(admin, "/metrics")[0]):
        assert monotonic() < deadline, metrics
    with closing(HTTPConnection("127.0.0.1", port, timeout=TIMEOUT)) as connection:
        connection.request("GET", "/")
        launcher.expect("blocked", 1)
        launcher.process.terminate()
        assert launcher.finish() == 128 + signal.SIGTERM
    assert "has not stopped within 0.2 s" in launcher.text
    assert re.search(r'main.mpl", line \d+ in block', launcher.text), launcher.text


def test_paused_node_is_replaced_but_a_computing_node_is_not(launch: Launch) -> None:
    source = """
fn main() do
  println("ready")
  Timer.sleep(0)
  while Env.get("MESH_NODE_INDEX", "") == "1" do
    ()
  end
  Timer.sleep(600000)
end
"""
    launcher = launch(source, MESH_WATCHDOG_MS="3000")
    launcher.expect("ready", 2)
    os.kill(launcher.pids()[1], signal.SIGSTOP)
    launcher.expect("ready", 3)
    assert re.findall(r"(node\d)\S+ was stuck; restarting", launcher.text) == ["node2"]
    assert "most recent call first" in launcher.text


def test_restarted_node_does_not_wait_for_a_node_that_has_finished(launch: Launch) -> None:
    source = """
fn main() do
  Node.start_from_env().unwrap()
  println("ready")
  if Env.get("MESH_NODE_INDEX", "") == "2" do
    exit(0)
  end
end
"""
    launcher = launch(source, MESH_JOIN_TIMEOUT_MS="600000")
    first, second = launcher.pids()
    launcher.expect("ready", 2)
    launcher.expect("left: it stopped", 1)
    # The launcher has reaped the second node once its OS process ID is free.
    with pytest.raises(ProcessLookupError):
        for _ in range(TIMEOUT * 100):
            os.kill(second, 0)
            sleep(0.01)
    os.kill(first, signal.SIGKILL)
    launcher.expect("ready", 3)


def test_unread_output_does_not_block_the_shutdown(launch: Launch) -> None:
    launcher = launch("""
fn main() do
  println("x".repeat(1000000))
  Timer.sleep(600000)
end
""")
    while "xxx" not in launcher.text:
        assert launcher.read(), launcher.text
    launcher.process.terminate()
    assert launcher.process.wait(TIMEOUT) == 128 + signal.SIGTERM


def test_start_up_failure_is_retried_until_the_other_node_finishes(
    launch: Launch, tmp_path: Path
) -> None:
    launcher = launch("""
fn main() do
  if Env.get("MESH_NODE_INDEX", "") == "2" do
    print("no newline")
    exit(3)
  end
  while !File.exists("proceed") do
    Timer.sleep(10)
  end
end
""")
    launcher.expect("during start-up; restarting it in 0.2 s", 1)
    (tmp_path / "proceed").touch()
    assert launcher.finish() == 3
    assert "[node2] no newline\n" in launcher.text
    assert "exited with status 3 " in launcher.text


@pytest.mark.skipif(not os.path.exists("/dev/full"), reason="needs /dev/full")
def test_full_disk_is_reported(tmp_path: Path, environment: dict[str, str]) -> None:
    (tmp_path / "a.mpl").write_text('fn main() = println("")\n')
    with (
        open("/dev/full", "wb") as full,
        forking.Popen(
            [*forking.MESHC, "run", "--nodes", "2", "a.mpl"],
            cwd=tmp_path,
            env=os.environ | environment,
            stdout=full,
            stderr=subprocess.PIPE,
        ) as process,
    ):
        errors = process.communicate(timeout=TIMEOUT)[1]
    assert (process.returncode, errors.count(b"cannot write to standard output")) == (1, 1)


@pytest.mark.parametrize(
    ("arguments", "nodes", "status", "message"),
    [
        (["--nodes", "0"], "", 2, "--nodes: must be `auto` or a number from 1 to 128, not `0`"),
        (["--nodes", "2", "--pdb"], "", 2, "not allowed with argument --nodes"),
        (["--profile", "out"], "2", 2, "Unset MESH_NODES"),
        ([], "many", 1, "MESH_NODES must be `auto` or a number"),
    ],
)
def test_invalid_use_is_reported(
    tmp_path: Path, arguments: list[str], nodes: str, status: int, message: str
) -> None:
    (tmp_path / "a.mpl").write_text('fn main() = println("")\n')
    done = forking.meshc(["run", *arguments, "a.mpl"], tmp_path, os.environ | {"MESH_NODES": nodes})
    assert (done.returncode, done.stdout) == (status, "")
    assert message in done.stderr


def test_built_program_runs_nodes_with_json_logs(
    tmp_path: Path, environment: dict[str, str]
) -> None:
    (tmp_path / "a.mpl").write_text('fn main() = Log.info("hello")\n')
    assert forking.meshc(["build", "a.mpl", "-o", "app"], tmp_path, os.environ).returncode == 0
    variables = os.environ | environment | {"MESH_NODES": "2", "MESH_LOG_FORMAT": "json"}
    # The launcher needs more descriptors than this, and must raise its own limit.
    command = ["sh", "-c", 'ulimit -Sn 20; exec "$0"', str(tmp_path / "app")]
    done = subprocess.run(command, env=variables, capture_output=True, timeout=TIMEOUT, check=True)
    lines = [json.loads(line) for line in done.stderr.splitlines()]
    nodes = sorted(line["node"][:5] for line in lines if line["message"] == "hello")
    assert nodes == ["node1", "node2"]


def test_nodes_share_a_port_and_entities_and_survive_a_kill(
    launch: Launch, tmp_path: Path, environment: dict[str, str]
) -> None:
    admin = consecutive_ports(3)
    # No stall of a node may cost it its lease.
    launcher = launch(SERVER, MESH_ADMIN=str(admin[0]), MESH_LEASE_MS="60000")
    (port,) = {*map(int, launcher.expect(r"HTTP server listening on \S+:(\d+)", 2))}
    launcher.expect("joined", 2)
    for node_port in admin[1:]:
        assert "\nmesh_ready " in get(node_port, "/metrics")[0]
    target = f"node1@127.0.0.1:{environment['MESH_CLUSTER_PORT']}"
    arguments = ["cluster", "status", "--timeout-ms", "60000", target]
    assert "node2@" in forking.meshc(arguments, tmp_path, os.environ | environment).stdout

    nodes: set[str] = set()
    counts: list[int] = []
    deadline = monotonic() + TIMEOUT
    with ThreadPoolExecutor(4) as clients:
        while len(nodes) < 2 and monotonic() < deadline:
            for node, count in clients.map(lambda _: get(port, "/node", "/next"), range(8)):
                nodes.add(node)
                counts.append(int(count))
    assert len(nodes) == 2
    assert sorted(counts) == list(range(1, len(counts) + 1))

    for pid in launcher.pids():
        os.kill(pid, signal.SIGKILL)
    launcher.expect("was killed by SIGKILL; restarting it in 0.1 s", 2)
    assert get(port, "/node")[0] in nodes


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGHUP])
def test_nodes_drain_even_if_they_also_receive_the_signal_directly(
    launch: Launch, tmp_path: Path, number: int
) -> None:
    if number == signal.SIGHUP and signal.getsignal(number) == signal.SIG_IGN:
        pytest.skip("the launcher would inherit the effect of nohup")
    launcher = launch(WAITER)
    launcher.expect("ready", 2)
    launcher.process.send_signal(number)
    launcher.expect("draining", 2)
    os.kill(launcher.pids()[0], signal.SIGTERM)
    (tmp_path / "proceed").touch()
    assert launcher.finish() == 128 + number
    assert launcher.text.count("drained") == 2
    assert not list(tmp_path.glob("*/*.cookie"))


def wait_for_exit(pid: int) -> None:
    # Python from conda-forge lacks `os.pidfd_open`.
    deadline = monotonic() + TIMEOUT
    while is_running(pid):
        assert monotonic() < deadline
        sleep(0.01)


@pytest.mark.skipif(sys.platform != "linux", reason="needs Linux")
def test_no_process_outlives_a_killed_node_or_launcher(launch: Launch) -> None:
    launcher = launch("""
fn main() do
  let _ = Command.run("sh", ["-c", "echo child $$ > /proc/$PPID/fd/1; exec sleep 600"])
end
""")
    nodes = launcher.pids()
    launcher.expect(r"child \d+", 2)
    children = [int(launcher.expect(rf"node{n}\] child (\d+)", 1)[0]) for n in (1, 2)]
    os.kill(nodes[0], signal.SIGKILL)
    wait_for_exit(children[0])
    os.kill(nodes[1], signal.SIGSTOP)
    launcher.process.kill()
    wait_for_exit(children[1])
    wait_for_exit(nodes[1])


def test_nodes_of_two_machines_form_one_cluster(launch: Launch) -> None:
    source = """
fn main() do
  Node.start_from_env().unwrap()
  while Node.list().length() < 3 do
    Timer.sleep(10)
  end
  println("complete")
end
"""
    seeded = {"MESH_CLUSTER_COOKIE": "secret", "MESH_DISCOVERY_SEED": "127.0.0.1"}
    first = launch(source, MESH_NODE_HOST="127.0.0.1", **seeded)
    first.expect("joined", 2)
    second = launch(source, MESH_NODE_HOST="127.0.0.2", **seeded)
    first.expect("complete", 2)
    second.expect("complete", 2)


def test_default_log_shows_a_failure_and_the_recovery_but_no_routine(launch: Launch) -> None:
    source = """
@python("os.getpid") fn getpid() -> Int

fn main() do
  Node.start_from_env().unwrap()
  println("ready ${getpid()}")
end
"""
    launcher = launch(source, MESH_LOG="", MESH_JOIN_TIMEOUT_MS="600000")
    pids = launcher.expect(r"ready (\d+)", 2)
    assert len(launcher.text.splitlines()) == 2
    os.kill(int(pids[0]), signal.SIGKILL)
    for line in ("left: the connection was lost", r"started .* \(OS process \d+\)", "joined"):
        launcher.expect(line, 1)
