"""The sample `assistant`: its size, its README, and a browser that reloads during a crash."""

import os
import re
import shutil
import signal
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from tests.docs.code_blocks import blocks_of
from tests.docs.samples import SAMPLES
from tests.docs.shell import Shell, play
from tests.support.free_ports import free_ports
from tests.web.browser import running_browser

SAMPLE = SAMPLES / "assistant"
TOKENS = 150
POST = "curl -fs --retry 40 --retry-delay 1 --retry-connrefused -X POST"


@pytest.fixture
def shell(tmp_path: Path) -> Iterator[Shell]:
    """Provide a shell in a copy of the sample."""
    for package in ("fastapi", "openai", "uvicorn"):
        pytest.importorskip(package)
    shutil.copytree(SAMPLE, tmp_path, dirs_exist_ok=True, ignore=shutil.ignore_patterns(".*"))
    with closing(Shell(tmp_path)) as started:
        yield started


def test_sample_has_at_most_70_lines() -> None:
    # `llm.py` is the application's existing code, and `fake_model.py` replaces its provider.
    paths = {*SAMPLE.glob("*.py"), *SAMPLE.rglob("*.mpl")}
    paths -= {SAMPLE / "llm.py", SAMPLE / "fake_model.py"}
    lines = [line.strip() for path in paths for line in path.read_text().splitlines()]
    assert len([line for line in lines if line and not line.startswith(("#", '"""'))]) <= 70


@pytest.mark.external
def test_sample_behaves_as_its_readme_shows(shell: Shell) -> None:
    ports = shell.reserve_cluster_ports()
    ports |= dict(zip(("7701", "8080"), map(str, free_ports(2)), strict=True))
    (session,) = [block for block in blocks_of(SAMPLE / "README.md") if block.language == "console"]
    play(shell, session, lambda text: re.sub("|".join(ports), lambda match: ports[match[0]], text))


@pytest.mark.external
def test_browser_that_reloads_during_a_crash_ends_with_the_exact_text(shell: Shell) -> None:
    model, web, node = free_ports(3)
    shell.environment |= {
        "MODEL_URL": f"http://127.0.0.1:{model}",
        "MESH_NODE_NAME": f"flow@127.0.0.1:{node}",
        "MESH_PEERS": f"flow@127.0.0.1:{node}",
        "MESH_CLUSTER_PORT": str(node),
        "MESH_CLUSTER_COOKIE": "0123456789abcdef" * 2,
        "MESH_STORE": "sqlite:store.db",
    }
    url = f"http://127.0.0.1:{web}"
    shell.run(f"python fake_model.py {model} &")
    shell.run("meshc run flow &")
    victim = shell.started[-1]
    shell.run(f"MESH_CONNECT=127.0.0.1:{node} uvicorn api:app --port {web} &")
    with running_browser() as browser:
        question = f"{url}/runs/a?question=refund+{TOKENS}+20"
        assert shell.run(f"{POST} '{question}'") == "null"
        reloading, staying = browser.open(f"{url}/#a"), browser.open(f"{url}/#a")
        staying.wait("!yes.hidden")
        staying.value("yes.click()")
        staying.wait("text.textContent.includes('w3 ')")
        os.killpg(victim.pid, signal.SIGKILL)
        reloading.reload()
        shell.run("meshc run flow &")
        for page in reloading, staying:
            page.wait("state.textContent === 'done'")
            assert page.value("text.textContent") == "".join(f"w{n} " for n in range(TOKENS))
    assert 'data: {"count": ' in shell.run(f"curl -sN {url}/runs/a/events")
