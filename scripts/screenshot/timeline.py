"""The screenshot of a run's timeline in the documentation.

Run `.venv/bin/python -m scripts.screenshot.timeline`. It needs Chromium, and replaces
docs/images/workflow-timeline.png.
"""

import base64
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.cluster.mesh_programs import COOKIE
from tests.support.free_ports import reserved_ports
from tests.web.browser import running_browser
from tests.web.dashboard import running_dashboard

IMAGE = Path(__file__).parents[2] / "docs" / "images" / "workflow-timeline.png"

# The run starts on a node whose clock is a day behind, so that its wait is long.
_MESHC = """\
import runpy, sys, time
now, offset = time.time, 93_000 * (sys.argv[-1] == "yesterday")
time.time = lambda: now() - offset
runpy.run_module("meshc", run_name="__main__")
"""


@contextmanager
def running_orders(program: Path) -> Iterator[str]:
    """Run a node yesterday and today, and then `meshc observe --web`. Yield the dashboard's URL."""
    with tempfile.TemporaryDirectory() as directory, reserved_ports(1) as ports:
        name = f"shop@127.0.0.1:{ports[0]}"
        settings = {"COOKIE": COOKIE, "MESH_STORE": f"sqlite:{directory}/s.db"}
        for day in "yesterday", "today":
            command = [sys.executable, "-c", _MESHC, "run", str(program), "--", name, day]
            with subprocess.Popen(
                command, stdout=subprocess.PIPE, env=os.environ | settings
            ) as node:
                try:
                    assert node.stdout is not None and node.stdout.readline() == b"ready\n"
                    if day == "today":
                        with running_dashboard(name, "--show-values") as (_, url):
                            yield url
                finally:
                    node.terminate()


def main() -> None:
    """Take the screenshot."""
    with (
        running_browser() as browser,
        running_orders(Path(__file__).with_name("orders.mpl")) as url,
    ):
        page = browser.open(f"{url}&view=workflows&of=Main.checkout&run=order-17")
        page.resize(1100, 900)
        page.wait("document.querySelector('.badge.failed')")
        bottom = page.value("document.querySelector('.timeline').getBoundingClientRect().bottom")
        clip = {"x": 0, "y": 0, "width": 1100, "height": round(bottom) + 30, "scale": 1}
        screenshot = page.command("Page.captureScreenshot", clip=clip)
        IMAGE.write_bytes(base64.b64decode(screenshot["data"]))
    print(f"wrote {IMAGE}")


if __name__ == "__main__":
    main()
