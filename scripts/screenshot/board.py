"""The screenshot of `samples/board` in the documentation.

Run `.venv/bin/python -m scripts.screenshot.board`. It needs Chromium, and replaces
docs/images/board.png.
"""

import base64
import json
import tempfile
from pathlib import Path

from tests.cluster.mesh_programs import Program, killing_programs
from tests.web.browser import running_browser
from tests.web.http_client import port_of

ROOT = Path(__file__).parents[2]
IMAGE = ROOT / "docs" / "images" / "board.png"

# The page derives a card's colour from its id.
CARDS = [
    ("d", "Write the release notes", 40, 36),
    ("i", "Record a demo with two browsers", 64, 196),
    ("a", "Deploy on Friday.\nNo card gets lost.", 290, 70),
    ("c", "Ask Bob to review the dark theme", 310, 232),
    ("b", "Kill a node during the demo?", 530, 44),
    ("e", "Order cake for the launch", 756, 110),
]


def main() -> None:
    """Take the screenshot."""
    with tempfile.TemporaryDirectory() as folder, killing_programs(), running_browser() as browser:
        server = Program(ROOT / "samples/board", PORT="0", MESH_STORE=f"sqlite:{folder}/store.db")
        url = f"http://127.0.0.1:{port_of(server)}/?board=Launch+plan"
        *_, page = [browser.open(f"{url}&user={user}") for user in ("Bob", "Cy", "Ann")]
        size = {"width": 1000, "height": 480, "deviceScaleFactor": 2, "mobile": False}
        page.command("Emulation.setDeviceMetricsOverride", **size)
        for card_id, text, x, y in CARDS:
            card = json.dumps({"id": card_id, "is_new": True, "text": text, "x": x, "y": y})
            route = "'/cards' + location.search"
            page.value(f"import('/watch.js').then(script => script.post({route}, {card}))")
        page.wait(f"cards.children.length == {len(CARDS)} && users.children.length == 3")
        page.value("cards.children[4].classList.add('dragged')")
        page.value("Promise.all(document.getAnimations().map(animation => animation.finished))")
        IMAGE.write_bytes(base64.b64decode(page.command("Page.captureScreenshot")["data"]))
    print(f"wrote {IMAGE}")


if __name__ == "__main__":
    main()
