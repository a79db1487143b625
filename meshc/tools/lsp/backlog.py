"""The backlog: messages that the server has received, and the requests that need no result.

A request is *obsolete* if the client has cancelled it, or if a newer one supersedes it. That is a
request with the same method for the same document, after a change of that document. A change alone
supersedes nothing, because an editor keeps waiting for completions while the user types.
"""

from collections import deque
from dataclasses import dataclass

from meshc.tools.lsp.protocol import CANCELLED, CONTENT_MODIFIED, ResponseError, nested
from meshc.tools.lsp.transport import Message

_CHANGES = frozenset(f"textDocument/{name}" for name in ("didOpen", "didChange", "didClose"))


@dataclass(slots=True)
class _Entry:
    """A message, with the error response if it is an obsolete request."""

    message: Message
    is_outdated: bool = False
    error: ResponseError | None = None


class Backlog:
    """A queue of messages. The message that `pop` has returned last is the *current* one."""

    def __init__(self) -> None:
        self._entries: deque[_Entry] = deque()
        self._changes: deque[Message] = deque()
        self._current = _Entry({})

    def __bool__(self) -> bool:
        return bool(self._entries or self._changes)

    def add(self, messages: list[Message | None]) -> None:
        """Queue messages, and mark the requests that they make obsolete. None counts as `exit`."""
        for message in messages:
            message = {"method": "exit"} if message is None else message
            method = message.get("method")
            if method == "$/cancelRequest":
                self._cancel(nested(message, "params", "id"))
            elif isinstance(method, str) and method in _CHANGES and "id" not in message:
                for entry in self._about_document_of(message):
                    entry.is_outdated = True
                self._changes.append(message)
            else:
                for entry in self._about_document_of(message):
                    if entry.is_outdated and entry.message.get("method") == method:
                        entry.error = entry.error or ResponseError("superseded", CONTENT_MODIFIED)
                self._entries.append(_Entry(message))

    def pop(self, *, changes_first: bool) -> Message:
        """Remove and return the next message. Document changes go first or last."""
        is_change = bool(self._changes) and (changes_first or not self._entries)
        self._current = _Entry(self._changes.popleft()) if is_change else self._entries.popleft()
        return self._current.message

    def raise_if_obsolete(self) -> None:
        """Raise ResponseError if the current message is an obsolete request."""
        if self._current.error is not None:
            raise self._current.error

    def _cancel(self, number: object) -> None:
        for entry in (self._current, *self._entries):
            if "id" in entry.message and entry.message["id"] == number:
                entry.error = ResponseError("cancelled", CANCELLED)

    def _about_document_of(self, message: Message) -> list[_Entry]:
        uri = _uri(message)
        entries = (self._current, *self._entries) if uri is not None else ()
        return [entry for entry in entries if entry.error is None and _uri(entry.message) == uri]


def _uri(message: Message) -> object:
    return nested(message, "params", "textDocument", "uri")
