"""The screenshot of `samples/chat` in the documentation.

Run `.venv/bin/python -m scripts.screenshot.chat`. It needs Chromium, and replaces
docs/images/chat.png.
"""

import base64
import tempfile
from contextlib import closing
from pathlib import Path

from tests.cluster.mesh_programs import Program, killing_programs
from tests.web.browser import Page, running_browser
from tests.web.chat import SAMPLE, Chat
from tests.web.http_client import port_of

IMAGE = Path(__file__).parents[2] / "docs" / "images" / "chat.png"
HEIGHT = 540

MESSAGES = [
    ("lobby", "Ann", "Good morning!"),
    ("support", "Cy", "The queue is empty."),
    ("release", "Ann", "Is the new build ready to deploy?"),
    ("release", "Bob", "Yes. All its changes are safe, so we can roll back at any time."),
    ("release", "Ann", "Then I’ll deploy it at noon."),
    ("release", "Cy", "I’ll watch the dashboard. Who orders the cake?"),
]

# The layout of the two screenshots, side by side.
FRAME = """<body style="margin: 0; display: flex; gap: 16px">
<style>img { height: %dpx; border: 1px solid #ccc; border-radius: 14px }</style>"""


def capture(page: Page, width: int, height: int) -> str:
    """Return a PNG of the page at a size in CSS pixels, in Base64."""
    size = {"width": width, "height": height, "deviceScaleFactor": 1.5, "mobile": False}
    page.command("Emulation.setDeviceMetricsOverride", **size)
    return str(page.command("Page.captureScreenshot")["data"])


def main() -> None:
    """Take the screenshot."""
    with tempfile.TemporaryDirectory() as folder, killing_programs(), running_browser() as browser:
        port = port_of(Program(SAMPLE, PORT="0", MESH_STORE=f"sqlite:{folder}/store.db"))
        with closing(Chat(port)) as chat:
            for room, user, text in MESSAGES:
                chat.say(text, room=room, user=user)
        page = browser.open(f"http://127.0.0.1:{port}/?room=release")
        page.type("#welcome input", "Ann")
        page.wait("lines.children.length == 4 && rooms.children.length == 3 && me.textContent")
        desktop = capture(page, 760, HEIGHT)

        dark = {"name": "prefers-color-scheme", "value": "dark"}
        page.command("Emulation.setEmulatedMedia", features=[dark])
        page.type("#search input", "deploy")
        page.wait("lines.children.length == 2")
        phone = capture(page, 360, HEIGHT)

        images = "".join(f'<img src="data:image/png;base64,{data}">' for data in (desktop, phone))
        frame = browser.open("data:text/html,")
        frame.value(f"document.write({FRAME % HEIGHT + images!r})")
        frame.value("Promise.all([...document.images].map(image => image.decode()))")
        frame.command("Emulation.setScrollbarsHidden", hidden=True)
        IMAGE.write_bytes(base64.b64decode(capture(frame, 760 + 360 + 20, HEIGHT + 2)))
    print(f"wrote {IMAGE}")


if __name__ == "__main__":
    main()
