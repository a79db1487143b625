"""The page of the README's `game.mpl` in a browser, during a deployment and a rollback."""

import signal
from pathlib import Path
from urllib.request import urlopen

import pytest

from tests.cluster.launchers import TIMEOUT, Launcher
from tests.docs.code_blocks import BLOCKS, ROOT
from tests.support import forking
from tests.support.free_ports import consecutive_ports
from tests.web.browser import running_browser

pytestmark = pytest.mark.external

(GAME,) = (block.text for block in BLOCKS[ROOT / "README.md"] if block.name == "game.mpl")


@pytest.mark.parametrize("attribute", ["@sharded", "@entity"])
def test_page_stays_current_without_a_reload(attribute: str, tmp_path: Path) -> None:
    first = GAME.replace("8080", "0").replace("@sharded", attribute)
    second = first.replace("points + 1", "points + 10")
    source = tmp_path / "game.mpl"
    source.write_text(first)
    meshc = forking.meshc_with({"meshrt.cluster.launcher.rolling_restart.CANARY_SECONDS": 0})
    variables = {
        "TMPDIR": str(tmp_path),
        "MESH_CLUSTER_PORT": str(consecutive_ports(3)[0]),
        "MESH_HTTP_DRAIN_MS": "0",
    }
    launcher = Launcher([*meshc, "run", "--nodes", "3", source.name], tmp_path, variables)
    with launcher.process, running_browser() as browser:
        try:
            url = f"http://127.0.0.1:{launcher.expect(r'listening on .+:([0-9]+)', 3)[0]}"
            page = browser.open(url)
            page.wait("points.textContent == '0'")
            page.value("window.loaded = 'once'")

            def score(total: int) -> None:
                with urlopen(f"{url}/red", b"", TIMEOUT) as response:
                    assert response.read() == b"%d\n" % total
                page.wait(f"points.textContent == '{total}'")

            score(1)
            for count, (program, total) in enumerate([(second, 11), (first, 12)], 1):
                source.write_text(program)
                launcher.process.send_signal(signal.SIGUSR2)
                launcher.expect("all nodes run the new build", count)
                score(total)
            assert page.value("window.loaded") == "once"
        finally:
            launcher.process.kill()
