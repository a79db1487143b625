"""Inputs from a terminal, by prompt_toolkit: an input of several lines is edited, and comes back
from the history, as one."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from prompt_toolkit import PromptSession
from prompt_toolkit.completion import CompleteEvent, Completer, Completion
from prompt_toolkit.document import Document
from prompt_toolkit.history import InMemoryHistory
from prompt_toolkit.input.typeahead import get_typeahead, store_typeahead
from prompt_toolkit.key_binding import KeyBindings, KeyPressEvent
from prompt_toolkit.keys import Keys
from prompt_toolkit.patch_stdout import patch_stdout

from meshc.tools.repl.input import MORE, Complete
from meshc.tools.repl.input.history import History
from meshc.tools.repl.input.interactive import InteractiveInput
from meshc.tools.repl.input_parsing import is_complete
from meshrt.system.stdio import write_out


class Toolkit(InteractiveInput):
    """Reads inputs with history and completion."""

    def __init__(self, history: History, complete: Complete) -> None:
        super().__init__(history)
        self._session: PromptSession[str] = PromptSession(
            history=InMemoryHistory(history.entries),
            completer=_Words(complete),
            complete_while_typing=False,
            multiline=True,
            prompt_continuation=lambda _width, _line, _wrapped: MORE,
            key_bindings=_keys(),
            enable_history_search=True,
        )

    def line(self, prompt: str) -> str:
        """The next lines, up to one that ends an input."""
        try:
            with patch_stdout(raw=True):
                return self._session.prompt(prompt)
        except KeyboardInterrupt:
            typed = self._session.default_buffer.text
            write_out("^C\n" if typed else "^C (use :quit or Ctrl-D to exit)\n")
            raise

    def has_more(self) -> bool:
        """Whether a further line has been typed."""
        keys = get_typeahead(self._session.input)
        store_typeahead(self._session.input, keys)
        return any(press.key == Keys.Enter for press in keys)


def _keys() -> KeyBindings:
    keys = KeyBindings()

    def enter(event: KeyPressEvent) -> None:
        buffer: Any = event.current_buffer
        text = buffer.text
        last = text.rpartition("\n")[2]
        if not text.strip() or ("\n" in text and not last.strip()) or is_complete(text):
            buffer.validate_and_handle()
        else:
            buffer.insert_text("\n")

    keys.add("enter")(enter)

    return keys


class _Words(Completer):
    def __init__(self, complete: Complete) -> None:
        self._complete = complete

    def get_completions(self, document: Document, event: CompleteEvent) -> Iterable[Completion]:
        length, found = self._complete(document.text_before_cursor)
        for word, about in found:
            yield Completion(word, start_position=-length, display_meta=about)
