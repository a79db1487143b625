"""A headless Chromium, told what to do by its DevTools protocol."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count
from typing import Any

import pytest
from websockets.sync.client import ClientConnection, connect

PATIENCE = 40.0
"""Seconds to wait for anything; a passing test never waits so long."""

NAMES = ("chromium", "chromium-browser", "google-chrome", "chrome")

QUIET = (
    *("--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync"),
    *("--disable-background-networking", "--disable-component-update", "--disable-dev-shm-usage"),
)

# Resolves when a condition holds; it is looked at whenever something in the page, or its size, has
# changed.
WAITING = """new Promise(resolve => {
  const look = () => { if (%s) { observer.disconnect(); resolve(true) } }
  const observer = new MutationObserver(look)
  observer.observe(document, {subtree: true, childList: true, characterData: true, \
attributes: true})
  addEventListener("resize", look)
  look()
})"""


class Page:
    """A tab."""

    def __init__(self, browser: Browser, url: str) -> None:
        self._browser = browser
        target = browser.ask("Target.createTarget", url="about:blank", newWindow=True)
        attached = browser.ask("Target.attachToTarget", flatten=True, **target)
        self._session: str = attached["sessionId"]
        self.ask("Page.enable")
        self.ask("Page.navigate", url=url)
        self.loaded()

    def ask(self, method: str, **parameters: Any) -> Any:
        """The result of a command of the protocol."""
        return self._browser.ask(method, self._session, **parameters)

    def loaded(self) -> None:
        """Wait until the page has come that was asked for."""
        self._browser.event("Page.loadEventFired", self._session)

    def wait_for_path(self, path: str) -> None:
        """Wait until a navigation has loaded the page at `path`."""
        self.loaded()
        while self.value("location.pathname") != path:
            self.loaded()

    def reload(self) -> None:
        """Load the page again."""
        self.ask("Page.reload")
        self.loaded()

    def value(self, script: str) -> Any:
        """What a script gives; it may be a promise."""
        answer = self.ask(
            "Runtime.evaluate", expression=script, awaitPromise=True, returnByValue=True
        )
        assert "exceptionDetails" not in answer, answer["exceptionDetails"]
        return answer["result"].get("value")

    def wait(self, condition: str) -> None:
        """Wait until a condition holds in the page."""
        try:
            self.value(WAITING % condition)
        except TimeoutError:
            raise AssertionError(f"it never came to: {condition}") from None

    def type(self, selector: str, text: str) -> None:
        """Write into a field, and press Enter."""
        self.value(f"document.querySelector({json.dumps(selector)}).focus()")
        self.ask("Input.insertText", text=text)
        key = {"key": "Enter", "code": "Enter", "windowsVirtualKeyCode": 13, "text": "\r"}
        for kind in ("keyDown", "keyUp"):
            self.ask("Input.dispatchKeyEvent", type=kind, **key)

    def resize(self, width: int, height: int) -> None:
        """Lay the page out for a screen of that size."""
        size = {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": True}
        self.ask("Emulation.setDeviceMetricsOverride", **size)


class Browser:
    """A running browser. `open` gives pages of it."""

    def __init__(self, connection: ClientConnection) -> None:
        self._connection = connection
        self._numbers = count(1)
        self._events: list[dict[str, Any]] = []

    def open(self, url: str) -> Page:
        """A new page, when it has loaded."""
        return Page(self, url)

    def ask(self, method: str, session: str = "", **parameters: Any) -> Any:
        """The result of a command of the protocol."""
        number = next(self._numbers)
        command = {"id": number, "method": method, "params": parameters}
        self._connection.send(json.dumps(command | ({"sessionId": session} if session else {})))
        while True:
            message = self._next()
            if message.get("id") == number:
                assert "error" not in message, f"{method}: {message['error']}"
                return message["result"]
            self._events.append(message)

    def event(self, method: str, session: str) -> None:
        """Wait for an event, unless it has come already."""
        while True:
            for at, message in enumerate(self._events):
                if (message.get("method"), message.get("sessionId")) == (method, session):
                    del self._events[at]
                    return
            self._events.append(self._next())

    def _next(self) -> dict[str, Any]:
        message: dict[str, Any] = json.loads(self._connection.recv(PATIENCE))
        return message


def address_of(process: subprocess.Popen[str]) -> str:
    """Where a browser that has just been started takes commands."""
    assert process.stderr is not None
    said = ""
    for line in process.stderr:
        said += line
        if found := re.match("DevTools listening on (.+)", line):
            # What else it has to say must not fill the pipe.
            threading.Thread(target=process.stderr.read, daemon=True).start()
            return found[1]
    raise AssertionError(f"the browser does not start:\n{said}")


@contextmanager
def running_browser() -> Iterator[Browser]:
    """A browser with nothing in its memory. The test is skipped where none is installed."""
    program = next(filter(None, map(shutil.which, NAMES)), None)
    if program is None:
        pytest.skip(f"no browser on the path: none of {', '.join(NAMES)}")
    # As root, Chromium does not start with its sandbox.
    sandbox = ["--no-sandbox"] if hasattr(os, "geteuid") and os.geteuid() == 0 else []
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as profile:
        process = subprocess.Popen(
            [program, *QUIET, *sandbox, "--remote-debugging-port=0", f"--user-data-dir={profile}"],
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            text=True,
        )
        try:
            with connect(address_of(process), max_size=None, compression=None) as connection:
                browser = Browser(connection)
                yield browser
                browser.ask("Browser.close")
            process.wait(PATIENCE)
        finally:
            process.kill()
            process.wait()
