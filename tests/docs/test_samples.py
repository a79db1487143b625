"""Tests that each sample prints the output shown in its header comment."""

import re
import subprocess
from contextlib import closing
from pathlib import Path

import pytest

from tests.docs.samples import SAMPLES, command, documented_output
from tests.docs.shell import Shell
from tests.support import forking
from tests.support.free_ports import free_ports

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("sample", "runs"),
    [
        ("arguments.mpl", [[], ["Ada", "Grace"]]),
        ("hello.mpl", [[]]),
        ("ping_pong.mpl", [[]]),
        ("shapes.mpl", [[]]),
    ],
)
def test_local_sample_prints_the_documented_output(sample: str, runs: list[list[str]]) -> None:
    outputs = documented_output(sample)
    assert len(outputs) == len(runs)
    for arguments, output in zip(runs, outputs, strict=True):
        done = forking.run(
            command(sample, *arguments), capture_output=True, text=True, timeout=60, check=False
        )
        assert (done.stdout, done.stderr, done.returncode) == (output, "", 0)


def test_two_node_sample_prints_the_documented_output(tmp_path: Path) -> None:
    (output,) = documented_output("two_nodes.mpl")
    with closing(Shell(tmp_path)) as shell:
        ports = shell.reserve_cluster_ports()

        def here(text: str) -> str:
            return re.sub("|".join(ports), lambda found: ports[found[0]], text)

        del shell.environment["MESH_LOG"]
        (tmp_path / "main.mpl").write_text((SAMPLES / "two_nodes.mpl").read_text())
        launcher = shell.start("meshc run --nodes 2 main.mpl")
        shell.started.append(launcher)
        printed, _ = launcher.communicate(timeout=60)
    assert printed == here(output)
    assert launcher.returncode == 0


def test_cluster_samples_print_the_documented_output() -> None:
    worker_port, client_port = map(str, free_ports(2))
    (worker_output,) = documented_output("cluster/worker.mpl")
    (client_output,) = documented_output("cluster/client.mpl")
    worker = forking.Popen(
        command("cluster/worker.mpl", worker_port),
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )
    try:
        assert worker.stdout is not None
        ready = worker.stdout.readline()
        client = forking.run(
            command("cluster/client.mpl", worker_port, client_port),
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )
        rest, errors = worker.communicate(timeout=30)
    finally:
        worker.kill()
        worker.wait()
    assert client.stdout == client_output.replace("4101", worker_port)
    assert client.returncode == 0
    assert ready + rest == worker_output.replace("4101", worker_port)
    assert worker.returncode == 0
    assert re.search(r"worker\.mpl:\d+: division by zero", errors)
