"""The screenshots of the dashboard in the documentation.

Run `.venv/bin/python -m scripts.screenshot` on an idle machine. It needs Chromium, and takes about
90 seconds. It runs five nodes under load, kills one, and replaces docs/images/dashboard*.png.
"""

import base64
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.cluster.mesh_programs import COOKIE, Program, killing_programs
from tests.support.free_ports import reserved_ports
from tests.web.browser import Page, running_browser
from tests.web.dashboard import running_dashboard

IMAGES = Path(__file__).parents[2] / "docs" / "images"
SHOPPERS = (12, 9, 7, 5, 3)
WIDTH = 1200


@contextmanager
def running_shop() -> Iterator[tuple[list[Program], str]]:
    """Run the nodes and `meshc observe --web`. Yield the nodes and the dashboard's URL."""
    with (
        tempfile.TemporaryDirectory() as directory,
        reserved_ports(2 * len(SHOPPERS)) as ports,
        killing_programs(),
    ):
        names: list[str] = []
        nodes = []
        for number, shoppers in enumerate(SHOPPERS, 1):
            name = f"shop-{number}@127.0.0.1:{ports[number - 1]}"
            node = Program(
                Path(__file__).with_name("shop.mpl"),
                *(name, str(ports[-number]), str(shoppers), *names),
                COOKIE=COOKIE,
                MESH_STORE=f"sqlite:{directory}/store.db",
            )
            node.expect("ready")
            names.append(name)
            nodes.append(node)
        with running_dashboard(names[0]) as (_, url):
            yield nodes, url


def capture(page: Page, last: str, name: str) -> None:
    """Write the page down to the element with the selector `last` to the image `name`."""
    bottom = page.value(f"document.querySelector('{last}').getBoundingClientRect().bottom")
    clip = {"x": 0, "y": 0, "width": WIDTH, "height": round(bottom) + 13, "scale": 1}
    image = page.command("Page.captureScreenshot", clip=clip)["data"]
    (IMAGES / name).write_bytes(base64.b64decode(image))
    print(f"wrote {IMAGES / name}")


def main() -> None:
    """Take the screenshots."""
    with running_browser() as browser, running_shop() as (nodes, url):
        page = browser.open(url)
        size = {"width": WIDTH, "height": 1200, "deviceScaleFactor": 1, "mobile": False}
        page.command("Emulation.setDeviceMetricsOverride", **size)
        page.command("Emulation.setScrollbarsHidden", hidden=True)
        # The charts show one minute.
        time.sleep(30)
        nodes[1].write("backlog")
        nodes[0].write("errors")
        time.sleep(20)
        nodes[2].write("crash")
        nodes[4].write("leak")
        time.sleep(6)
        nodes[3].kill()
        time.sleep(9)
        page.wait("document.querySelector('.node.down')")
        capture(page, ".overview", "dashboard.png")
        page.value("location.hash += '&view=http'")
        page.wait("document.querySelector('.method')")
        capture(page, ".card:has(table)", "dashboard-http.png")


if __name__ == "__main__":
    main()
