"""Tests of SIGUSR2, which moves a local cluster to a new build, with real OS processes."""

import json
import os
import signal
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from threading import Event

import pytest

from tests.cluster.launchers import Launcher, get
from tests.support import forking
from tests.support.free_ports import consecutive_ports

COUNTERS = """
@sharded service Counter do
  fn init(_key :: String) = 0

  call Next() :: String do |n|
    (n + 1, "old ${n + 1}")
  end
end

fn next(request) = HTTP.response(200, Counter.next(Request.param(request, "key").unwrap()))

fn main() do
  Node.start_from_env().unwrap()
  HTTP.router() |> HTTP.on_get("/:key", next) |> HTTP.serve(0)
end
"""
NEW = COUNTERS.replace("old", "new")
KEYS = [f"/{number}" for number in range(20)]
FINISHED = "all nodes run the new build"
WITHOUT_TRIAL = {"meshrt.cluster.launcher.rolling_restart.CANARY_SECONDS": 0}
RUN = [*forking.meshc_with(WITHOUT_TRIAL), "run", "main.mpl"]


@contextmanager
def cluster(
    command: list[str], directory: Path, nodes: int, **extra: str
) -> Iterator[tuple[Launcher, int]]:
    """Yield a launcher whose nodes serve, and their HTTP port."""
    variables = {
        "TMPDIR": str(directory),
        "MESH_NODES": str(nodes),
        "MESH_LOG": "mesh.launcher=debug",
        "MESH_CLUSTER_PORT": str(consecutive_ports(nodes)[0]),
    }
    launcher = Launcher(command, directory, variables | extra)
    with launcher.process:
        try:
            yield launcher, int(launcher.expect(r"listening on \S+:(\d+)", nodes)[0])
        finally:
            launcher.process.kill()


def test_keys_keep_their_state_and_no_request_fails(tmp_path: Path) -> None:
    source = tmp_path / "main.mpl"
    source.write_text(COUNTERS)
    is_done = Event()
    with cluster(RUN, tmp_path, 2) as (launcher, port):

        def count_on() -> int:
            rounds = 1
            while not is_done.is_set():
                rounds += 1
                counts = [get(port, key)[0].split()[1] for key in KEYS]
                assert counts == [str(rounds)] * len(KEYS)
            return rounds

        assert get(port, *KEYS) == ["old 1"] * len(KEYS)
        source.write_text(NEW)
        with ThreadPoolExecutor() as pool:
            load = pool.submit(count_on)
            try:
                # `pkill` reaches the nodes too.
                for pid in *launcher.pids(), launcher.process.pid:
                    os.kill(pid, signal.SIGUSR2)
                launcher.expect(FINISHED, 1)
            finally:
                is_done.set()
        assert get(port, *KEYS) == [f"new {load.result() + 1}"] * len(KEYS)
        assert "[warning]" not in launcher.text


@pytest.mark.slow
def test_broken_builds_lose_no_state_and_a_later_one_replaces_them(tmp_path: Path) -> None:
    source = tmp_path / "main.mpl"
    source.write_text(COUNTERS)
    with cluster(RUN, tmp_path, 3) as (launcher, port):
        get(port, *KEYS)
        crashing = NEW.replace("Node.start_from_env().unwrap()", 'panic("no settings")')
        for text, line in [
            (NEW.replace("n + 1,", "m + 1,"), "cannot load the new build; .*"),
            (crashing, "so no further node is replaced. .*"),
            (NEW, FINISHED),
        ]:
            source.write_text(text)
            launcher.process.send_signal(signal.SIGUSR2)
            launcher.expect(line, 1)
        assert "undefined variable" in launcher.text
        assert get(port, *KEYS) == ["new 2"] * len(KEYS)


def test_renamed_service_stops_the_restart_until_it_has_its_stored_name(tmp_path: Path) -> None:
    source = tmp_path / "main.mpl"
    source.write_text(COUNTERS)
    renamed = NEW.replace("Counter", "Tally")
    with cluster(RUN, tmp_path, 2) as (launcher, port):
        get(port, *KEYS)
        source.write_text(renamed)
        launcher.process.send_signal(signal.SIGUSR2)
        launcher.expect("(so no further node is replaced|all nodes run).*", 1)
        assert launcher.text.count('write `@stored("Main.Counter")`') == 1, launcher.text
        assert get(port, *KEYS) == ["old 2"] * len(KEYS)
        source.write_text(renamed.replace("@sharded", '@stored("Main.Counter") @sharded'))
        launcher.process.send_signal(signal.SIGUSR2)
        launcher.expect(FINISHED, 1)
        assert get(port, *KEYS) == ["new 3"] * len(KEYS)


JOIN_STATUS = """
from meshrt.process.observe.health import JOIN_STATUS, NotReady

def refuse():
    JOIN_STATUS.value = lambda: NotReady("it cannot read postgres://a:canary@b", is_final=True)
"""
PLAIN = """
@python("joining.refuse", :here)
fn refuse() -> ()

fn main() do
  # refuse()
  HTTP.router() |> HTTP.serve(0)
end
"""


def test_rollback_replaces_a_node_that_cannot_become_ready(tmp_path: Path) -> None:
    source = tmp_path / "main.mpl"
    source.write_text(PLAIN)
    (tmp_path / "joining.py").write_text(JOIN_STATUS)
    with cluster(RUN, tmp_path, 2, MESH_ADMIN="0", MESH_WATCHDOG_MS="0") as (launcher, _):
        admin = int(launcher.expect(r"launcher\] admin server listening on \S+:(\d+)", 1)[0])
        source.write_text(PLAIN.replace("# ", ""))
        launcher.process.send_signal(signal.SIGUSR2)
        launcher.expect("node1.* cannot become ready, .* It cannot read postgres:.*", 1)
        node, _ = json.loads(get(admin, "/healthz")[0])["nodes"]
        assert node["reason"] == "it cannot read postgres://***@b"
        source.write_text(PLAIN)
        launcher.process.send_signal(signal.SIGUSR2)
        launcher.expect(FINISHED, 1)
        assert launcher.expect(r"replacing (node\d).*", 3) == ["node1", "node1", "node2"]
        assert "[warning]" not in launcher.text


GREETING = 'fn main() = println("old build")\n'
SIGNALLED = """
import os, signal, sys
from pathlib import Path
from meshc.cli import main
from meshc.cli.commands import run

def load_and_deploy(*arguments, load=run.load_program, **options):
    program, run.load_program = load(*arguments, **options), load
    Path("main.mpl").write_text(Path("main.mpl").read_text().replace("old", "new"))
    os.kill(os.getpid(), signal.SIGUSR2)
    return program

run.load_program = load_and_deploy
sys.exit(main(["run", "--nodes", "1", "main.mpl"]))
"""


def test_signal_during_compilation_makes_the_launcher_start_the_new_build(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(GREETING)
    variables = {"TMPDIR": str(tmp_path), "MESH_CLUSTER_PORT": str(consecutive_ports(1)[0])}
    launcher = Launcher([sys.executable, "-c", SIGNALLED], tmp_path, variables)
    with launcher.process:
        assert launcher.finish() == 0
    assert launcher.text.endswith("[node1] new build\n")


SIGNALLING_IMPORT = """
import os, signal, sys

def on_event(event, arguments):
    if event == "import" and arguments[0] == "meshrt.program.startup":
        os.kill(os.getpid(), signal.SIGUSR2)

os.kill(os.getpid(), signal.SIGUSR2)
sys.addaudithook(on_event)
"""


@pytest.mark.slow
def test_executable_survives_the_signal_while_python_starts(tmp_path: Path) -> None:
    (tmp_path / "app.mpl").write_text(GREETING)
    assert forking.meshc(["build", "app.mpl"], tmp_path, os.environ).returncode == 0
    (tmp_path / "sitecustomize.py").write_text(SIGNALLING_IMPORT)
    variables = {
        "TMPDIR": str(tmp_path),
        "PYTHONPATH": str(tmp_path),
        "MESH_LOG": "info",
        "MESH_NODES": "1",
        "MESH_CLUSTER_PORT": str(consecutive_ports(1)[0]),
    }
    launcher = Launcher([str(tmp_path / "app")], tmp_path, variables)
    with launcher.process:
        assert launcher.finish() == 0
    assert "SIGUSR2 has arrived during start-up" in launcher.text


@pytest.mark.slow
def test_executable_is_read_again(tmp_path: Path) -> None:
    executable = tmp_path / "app"

    def build(text: str) -> None:
        (tmp_path / "app.mpl").write_text(text)
        assert forking.meshc(["build", "app.mpl"], tmp_path, os.environ).returncode == 0

    build(COUNTERS)
    with cluster([str(executable)], tmp_path, 2) as (launcher, port):
        get(port, *KEYS)
        executable.write_bytes(executable.read_bytes()[:1000])
        launcher.process.send_signal(signal.SIGUSR2)
        launcher.expect("cannot load the new build; .*", 1)
        # The archive's files now have other offsets.
        build(NEW.replace("new", "much newer"))
        launcher.process.send_signal(signal.SIGUSR2)
        launcher.expect(FINISHED, 1)
        assert get(port, *KEYS) == ["much newer 2"] * len(KEYS)
        assert "Traceback" not in launcher.text
