"""A headless Chromium, controlled through the DevTools protocol."""

import json
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count
from typing import Any

import pytest
from websockets.sync.client import ClientConnection, connect

from tests.support.pipes import drain

TIMEOUT = 40.0
"""The timeout in seconds for every wait. A passing test never reaches it."""

NAMES = ("chromium", "chromium-browser", "google-chrome", "chrome")

FLAGS = (
    *("--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync"),
    *("--disable-background-networking", "--disable-component-update", "--disable-dev-shm-usage"),
)

# A promise that resolves when a condition is true. The condition is evaluated again after every DOM
# mutation and resize.
WAIT_SCRIPT = """new Promise(resolve => {
  const finish = () => { observer.disconnect(); removeEventListener("resize", look); resolve(true) }
  const look = () => { if (%s) finish() }
  const observer = new MutationObserver(look)
  observer.observe(document, {subtree: true, childList: true, characterData: true, \
attributes: true})
  addEventListener("resize", look)
  look()
})"""


class Page:
    """A browser tab."""

    def __init__(self, browser: Browser, url: str) -> None:
        self._browser = browser
        target = browser.command("Target.createTarget", url="about:blank", newWindow=True)
        attached = browser.command("Target.attachToTarget", flatten=True, **target)
        self._session: str = attached["sessionId"]
        self.command("Page.enable")
        self.command("Page.navigate", url=url)
        self.loaded()

    def command(self, method: str, **parameters: Any) -> Any:
        """Send a DevTools command to this tab and return its result."""
        return self._browser.command(method, self._session, **parameters)

    def event(self, method: str) -> Any:
        """Wait for a DevTools event of this tab, and return its parameters."""
        return self._browser.event(method, self._session)

    def loaded(self) -> None:
        """Wait for the next page load event."""
        self.event("Page.loadEventFired")

    def wait_for_path(self, path: str) -> None:
        """Wait until a navigation has loaded the page at `path`."""
        self.loaded()
        while self.value("location.pathname") != path:
            self.loaded()

    def reload(self) -> None:
        """Reload the page and wait until it has loaded."""
        self.command("Page.reload")
        self.loaded()

    def value(self, script: str) -> Any:
        """Evaluate JavaScript and return its value, awaiting it if it is a promise."""
        response = self.command(
            "Runtime.evaluate", expression=script, awaitPromise=True, returnByValue=True
        )
        assert "exceptionDetails" not in response, response["exceptionDetails"]
        return response["result"].get("value")

    def wait(self, condition: str) -> None:
        """Wait until a JavaScript condition is true in the page."""
        try:
            self.value(WAIT_SCRIPT % condition)
        except TimeoutError:
            raise AssertionError(f"timed out waiting for: {condition}") from None

    def type(self, selector: str, text: str) -> None:
        """Type `text` into a field and press Enter."""
        self.value(f"document.querySelector({json.dumps(selector)}).focus()")
        self.command("Input.insertText", text=text)
        key = {"key": "Enter", "code": "Enter", "windowsVirtualKeyCode": 13, "text": "\r"}
        for kind in ("keyDown", "keyUp"):
            self.command("Input.dispatchKeyEvent", type=kind, **key)

    def drag(self, start: tuple[int, int], end: tuple[int, int]) -> None:
        """Press the mouse button at one point of the window, and release it at another."""
        for kind, (x, y) in ("mousePressed", start), ("mouseMoved", end), ("mouseReleased", end):
            button = {"button": "left", "clickCount": 1}
            self.command("Input.dispatchMouseEvent", type=kind, x=x, y=y, **button)

    def resize(self, width: int, height: int) -> None:
        """Emulate a mobile screen of the given size."""
        size = {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": True}
        self.command("Emulation.setDeviceMetricsOverride", **size)


class Browser:
    """A DevTools connection to a running browser."""

    def __init__(self, connection: ClientConnection) -> None:
        self._connection = connection
        self._numbers = count(1)
        self._events: list[dict[str, Any]] = []

    def open(self, url: str) -> Page:
        """Open `url` in a new tab and wait until it has loaded."""
        return Page(self, url)

    def command(self, method: str, session: str = "", **parameters: Any) -> Any:
        """Send a DevTools command and return its result."""
        number = next(self._numbers)
        command = {"id": number, "method": method, "params": parameters}
        self._connection.send(json.dumps(command | ({"sessionId": session} if session else {})))
        while True:
            message = self._next()
            if message.get("id") == number:
                assert "error" not in message, f"{method}: {message['error']}"
                return message["result"]
            self._events.append(message)

    def event(self, method: str, session: str) -> Any:
        """Consume an event, waiting for it if necessary, and return its parameters."""
        while True:
            for at, message in enumerate(self._events):
                if (message.get("method"), message.get("sessionId")) == (method, session):
                    del self._events[at]
                    return message["params"]
            self._events.append(self._next())

    def _next(self) -> dict[str, Any]:
        message: dict[str, Any] = json.loads(self._connection.recv(TIMEOUT))
        return message


def devtools_url(process: subprocess.Popen[str]) -> str:
    """Return the DevTools URL that a starting browser prints to stderr."""
    assert process.stderr is not None
    output = ""
    for line in process.stderr:
        output += line
        if found := re.match("DevTools listening on (.+)", line):
            # Drain the remaining output, so that a full pipe cannot block the browser.
            drain(process.stderr)
            return found[1]
    raise AssertionError(f"the browser failed to start:\n{output}")


@contextmanager
def running_browser() -> Iterator[Browser]:
    """Run a browser with an empty profile. Skip the test if no browser is installed."""
    program = next(filter(None, map(shutil.which, NAMES)), None)
    if program is None:
        pytest.skip(f"no browser on PATH; tried {', '.join(NAMES)}")
    # Chromium's sandbox does not work as root.
    sandbox = ["--no-sandbox"] if hasattr(os, "geteuid") and os.geteuid() == 0 else []
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as profile:
        process = subprocess.Popen(
            [program, *FLAGS, *sandbox, "--remote-debugging-port=0", f"--user-data-dir={profile}"],
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            text=True,
        )
        try:
            with connect(devtools_url(process), max_size=None, compression=None) as connection:
                browser = Browser(connection)
                yield browser
                browser.command("Browser.close")
            process.wait(TIMEOUT)
        finally:
            process.kill()
            process.wait()
