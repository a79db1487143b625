"""What lives of an actor or a service on a running node, for those who look at its name.

A thread asks the node, so that no request waits for a network. Whoever wants to know waits for a
moment at most, and only if the node has answered before; otherwise the next one to ask will know.
"""

from __future__ import annotations

import os
from threading import Condition, Thread
from time import monotonic
from typing import Any, Final

from meshrt.node.admin_client import AdminRequestError, ask_about
from meshrt.node.wire.cookies import NoCookie, cookie_from, read_cookie

_PATIENCE: Final = 0.07  # Seconds that a request may wait.
_FRESH: Final = 1.0  # How old an answer may be without another question.
_STALE: Final = 5.0  # How old it may be at all.
_TIMEOUT: Final = 2.0  # Seconds that the node has for its answer.


class LiveNodeInfo:
    """What the node `name` says of its processes. `cookie_file` may be empty: then the environment
    has the cookie."""

    def __init__(self, name: str, cookie_file: str) -> None:
        self.name = name
        self._cookie_file = cookie_file
        self._changed = Condition()
        self._known: dict[str, dict[str, int]] | None = None
        self._asked_at = self._answered_at = 0.0
        self._wanted = True
        self._is_over = False
        Thread(target=self._live, name="life", daemon=True).start()

    def close(self) -> None:
        """Ask no more."""
        with self._changed:
            self._is_over = True
            self._changed.notify_all()

    def of(self, module: str, name: str) -> str | None:
        """A line about the processes of a definition; None if nothing is known in time."""
        now = monotonic()
        with self._changed:
            if now - self._answered_at > _FRESH:
                self._wanted = True
                self._changed.notify_all()
                if self._known is not None:
                    self._changed.wait_for(lambda: self._asked_at >= now, _PATIENCE)
            if self._known is None or now - self._answered_at > _STALE:
                return None
            found = self._known.get(f"{module}.{name}", {"live": 0, "mailbox": 0, "restarts": 0})
        return (
            f"On `{self.name}`: {found['live']} living, longest mailbox {found['mailbox']}, "
            f"restarts {found['restarts']}"
        )

    def _live(self) -> None:
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._wanted or self._is_over)
                if self._is_over:
                    return
                self._wanted = False
            asked_at = monotonic()
            known = self._ask()
            with self._changed:
                self._known = known
                self._asked_at, self._answered_at = asked_at, monotonic()
                self._changed.notify_all()

    def _ask(self) -> dict[str, Any] | None:
        try:
            cookie = (
                read_cookie(self._cookie_file) if self._cookie_file else cookie_from(os.environ)
            )
            if cookie is None:
                return None
            return ask_about("processes", "definitions", 1, self.name, cookie, _TIMEOUT)
        except (AdminRequestError, NoCookie):
            return None
