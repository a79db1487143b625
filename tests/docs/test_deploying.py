"""Tests that run the recipes of the page on deployment, and the certificates of that on clusters.

`/opt`, `/srv` and `/etc` are mapped into a temporary folder, and two loopback addresses
simulate two machines. Dependencies come from the test environment.
"""

import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import sysconfig
import time
from collections.abc import Iterator
from configparser import RawConfigParser
from contextlib import contextmanager
from pathlib import Path
from urllib.error import URLError

import pytest

from tests.docs.code_blocks import BLOCKS, ROOT, TIMEOUT
from tests.support.free_ports import reserved_ports
from tests.support.urls import read_url

PAGE = ROOT / "docs" / "topics" / "deployment.md"
CHAPTER = BLOCKS[PAGE]
PROJECT = ("meshc", "meshrt", "docs", "pyproject.toml", "README.md", "LICENSE")

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="the recipes are for Linux")


def blocks(language: str) -> list[str]:
    return [block.text for block in CHAPTER if block.language == language]


class Machine:
    """A folder that simulates a machine's root, with a checkout in `mesh` and the app in `shop`."""

    def __init__(self, root: Path, port: int = 0) -> None:
        self.root = root
        self.port = port
        self.environment = os.environ | {
            "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
            "PYTHONPATH": sysconfig.get_path("purelib"),
            "PIP_DISABLE_PIP_VERSION_CHECK": "1",
        }
        leave_out = shutil.ignore_patterns("__pycache__")
        for name in PROJECT:
            target = root / "mesh" / name
            if (ROOT / name).is_dir():
                shutil.copytree(ROOT / name, target, ignore=leave_out)
            else:
                shutil.copy(ROOT / name, target)
        (root / "shop").mkdir()
        (program,) = (block.text for block in CHAPTER if block.name == "main.mpl")
        (root / "shop" / "main.mpl").write_text(program)

    def here(self, text: str) -> str:
        """Rewrite a recipe's paths, user, port and addresses for this simulated machine."""
        text = re.sub(r"(?<![\w./])/(?=opt/|srv/|etc/shop)", f"{self.root}/", text)
        text = text.replace("chown shop", f"chown {os.getuid()}").replace("4370", str(self.port))
        return text.replace("shop-nodes.internal", "127.0.0.2").replace("10.77.0.", "127.0.0.")

    def run(self, script: str) -> None:
        done = subprocess.run(
            ["sh", "-e", "-c", self.here(script)],
            cwd=self.root,
            env=self.environment,
            capture_output=True,
            text=True,
            timeout=5 * TIMEOUT,
            check=False,
        )
        if "No matching distribution" in done.stderr:
            pytest.skip("the build dependencies cannot be downloaded")
        assert done.returncode == 0, done.stdout + done.stderr

    @contextmanager
    def running(self, command: list[str], **settings: str) -> Iterator[subprocess.Popen[str]]:
        """Run a program during the block. Then send SIGTERM and check the documented exit
        status.
        """
        process = subprocess.Popen(
            command,
            cwd=self.root,
            env=self.environment | settings,
            stderr=subprocess.PIPE,
            text=True,
        )
        try:
            yield process
            process.send_signal(signal.SIGTERM)
            process.communicate(timeout=TIMEOUT)
            assert process.returncode == 143
        finally:
            process.kill()
            process.communicate()


def health(port: int, others: int) -> dict[str, object]:
    """Poll `/health` until the node reports `others` peers, and return the last response."""
    until = time.monotonic() + TIMEOUT
    while True:
        try:
            body = read_url(f"http://127.0.0.1:{port}/health", TIMEOUT)
            printed: dict[str, object] = json.loads(body)
        except URLError:
            printed = {}
        if printed.get("others") == others or time.monotonic() > until:
            return printed
        time.sleep(0.05)


def read_until(process: subprocess.Popen[str], pattern: str) -> str:
    """Return the next line of stderr that matches `pattern`."""
    assert process.stderr is not None
    for line in process.stderr:
        if re.search(pattern, line):
            return line
    raise AssertionError(f"the program exited without printing {pattern}")


def test_first_chapter_installs_like_the_systemd_recipe() -> None:
    """An installation is slow, so the recipe's test runs these commands for both chapters."""
    first_chapter = BLOCKS[ROOT / "docs" / "guide" / "01-installation.md"]
    (commands,) = (block.text for block in first_chapter if block.language == "sh")
    create, activate, install = commands.replace("mesh-env", "/opt/mesh").splitlines()
    assert activate == ". /opt/mesh/bin/activate"
    assert blocks("sh")[0].splitlines() == [create, f"/opt/mesh/bin/{install}"]


@pytest.mark.external
@pytest.mark.skipif(shutil.which("openssl") is None, reason="openssl is needed for the cookie")
def test_systemd_recipe_forms_a_two_node_cluster(tmp_path: Path) -> None:
    install, cookie = blocks("sh")
    clusters = BLOCKS[PAGE.with_name("clusters.md")]
    (certificates,) = (block.text for block in clusters if "openssl req" in block.text)
    (unit,) = blocks("ini")
    healthy = blocks("text")[0]
    (refused,) = re.findall(r"`(TLS error.*?)`", PAGE.with_name("clusters.md").read_text())
    with reserved_ports(3) as (port, first, second):
        machine = Machine(tmp_path, port)
        machine.run(install)
        machine.run(
            "mkdir -p /srv/shop /etc/shop\n/opt/mesh/bin/meshc build shop -o /srv/shop/shop"
        )
        machine.run(cookie)

        service = tmp_path / "shop.service"
        service.write_text(machine.here(unit))
        if shutil.which("systemd-analyze"):
            checked = subprocess.run(
                ["systemd-analyze", "verify", service], capture_output=True, text=True, check=False
            )
            assert (checked.returncode, checked.stderr) == (0, "")
        parsed = RawConfigParser()
        parsed.read(service)
        settings = parsed["Service"]
        lines = shlex.split(settings["Environment"])
        lines += Path(settings["EnvironmentFile"].removeprefix("-")).read_text().splitlines()
        one = dict(line.split("=", 1) for line in lines)
        one |= {"HOSTNAME": "vm", "MESH_CLUSTER_PORT": str(port), "PORT": str(first)}
        one["MESH_DISCOVERY_INTERVAL_MS"] = "200"
        # A node whose peer rejects it would wait for the whole timeout.
        one["MESH_JOIN_TIMEOUT_MS"] = "0"
        other = one | {"MESH_NODE_HOST": "127.0.0.2", "PORT": str(second)}
        other["MESH_DISCOVERY_SEED"] = "127.0.0.1"
        start = [settings["ExecStart"]]

        with machine.running(start, **one), machine.running(start, **other):
            assert health(first, 1) == json.loads(machine.here(healthy))

        machine.run(certificates)
        for name, file in [("CA", "ca.pem"), ("CERT", "node1.pem"), ("KEY", "node1.key")]:
            one[f"MESH_TLS_{name}"] = file
        with machine.running(start, **other), machine.running(start, **one) as with_certificate:
            expected = re.escape(f"handshake with discovery@127.0.0.2:{port} failed: {refused}")
            read_until(with_certificate, expected)
            assert health(first, 0)["others"] == 0
