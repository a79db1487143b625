"""The screenshot of the workflows and their queues in the documentation.

Run `.venv/bin/python -m scripts.screenshot.queues`. It needs Chromium, and replaces
docs/images/workflow-queues.png.
"""

import base64
import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.cluster.mesh_programs import COOKIE, Program, killing_programs
from tests.support import forking
from tests.support.free_ports import reserved_ports
from tests.web.browser import running_browser
from tests.web.dashboard import running_dashboard

IMAGE = Path(__file__).parents[2] / "docs" / "images" / "workflow-queues.png"


@contextmanager
def running_documents(program: Path) -> Iterator[str]:
    """Run a node with a backlog and a paused step, and its dashboard. Yield the dashboard's URL."""
    with tempfile.TemporaryDirectory() as directory, reserved_ports(1) as ports, killing_programs():
        name, store = f"docs@127.0.0.1:{ports[0]}", f"sqlite:{directory}/s.db"
        node = Program(program, name, COOKIE=COOKIE, MESH_STORE=store)
        node.expect("ready")
        for line in "pause mail", "limit extract --concurrency 2":
            command = ["workflows", *line.split()]
            environment = os.environ | {"MESH_STORE": store}
            forking.meshc(command, Path(directory), environment).check_returncode()
        node.write("continue")
        node.expect("done")
        with running_dashboard(name, "--control", "--show-values") as (_, url):
            yield url


def main() -> None:
    """Take the screenshot."""
    # The page shows this path in an error.
    program = Path(__file__).with_name("documents.mpl").relative_to(Path.cwd())
    with running_browser() as browser, running_documents(program) as url:
        page = browser.open(f"{url}&view=workflows")
        page.resize(1100, 1100)
        page.wait("document.querySelector('tbody .pid')")
        row = "document.querySelector('tr:nth-child(4):has(.pid)')"
        bottom = page.value(f"{row}.getBoundingClientRect().bottom")
        clip = {"x": 0, "y": 0, "width": 1100, "height": round(bottom), "scale": 1}
        screenshot = page.command("Page.captureScreenshot", clip=clip)
        IMAGE.write_bytes(base64.b64decode(screenshot["data"]))
    print(f"wrote {IMAGE}")


if __name__ == "__main__":
    main()
