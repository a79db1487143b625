"""Line editor for terminals, built on prompt_toolkit.

The user edits a multi-line input, and recalls it from the history, as a whole. On a dumb
terminal (`TERM=dumb`), prompt_toolkit garbles pasted text and misses Ctrl-D, so the terminal
driver's own line editing is used there.
"""

import os
import select
import sys
import termios
from collections.abc import Iterable
from functools import cached_property

from prompt_toolkit import PromptSession
from prompt_toolkit.completion import CompleteEvent, Completer, Completion
from prompt_toolkit.document import Document
from prompt_toolkit.history import InMemoryHistory
from prompt_toolkit.input.typeahead import get_typeahead, store_typeahead
from prompt_toolkit.key_binding import KeyBindings, KeyPressEvent
from prompt_toolkit.keys import Keys
from prompt_toolkit.patch_stdout import patch_stdout
from prompt_toolkit.utils import is_dumb_terminal

from meshc.tools.repl.input import MORE, PROMPT, Complete
from meshc.tools.repl.input.history import History
from meshc.tools.repl.input_parsing import is_complete, is_continuation
from meshrt.system.stdio import write_out

_EXIT_HINT = "(use :quit or Ctrl-D to exit)"


class InteractiveInput:
    """An input source for terminals, with history and completion."""

    interactive = True

    def __init__(self, history: History, complete: Complete) -> None:
        self._history = history
        self._ahead = ""
        self._is_at_eof = False
        self._complete = complete

    @cached_property
    def _session(self) -> PromptSession[str]:
        return PromptSession(
            history=InMemoryHistory(self._history.entries),
            completer=_WordCompleter(self._complete),
            complete_while_typing=False,
            multiline=True,
            prompt_continuation=lambda _width, _line, _wrapped: MORE,
            key_bindings=_key_bindings(),
            enable_history_search=True,
        )

    def read(self) -> str:
        """Return the next input, including typed-ahead or pasted lines that continue it."""
        if self._is_at_eof:
            raise EOFError
        text = self._ahead or self._prompt(PROMPT)
        self._ahead = ""
        while text.strip():
            complete = is_complete(text)
            if (complete or _ends_with_blank_line(text)) and not self._has_typeahead():
                break
            try:
                line = self._prompt(MORE)
            except EOFError:
                if not complete:
                    raise
                self._is_at_eof = True
                break
            if complete and not is_continuation(text + "\n", line):
                self._ahead = line
                break
            text += "\n" + line
        self._history.add(text)
        return text

    def close(self) -> None:
        """Save the history."""
        self._history.save()

    def _prompt(self, prompt: str) -> str:
        """Return the text that the user submits. Raises the same errors as `Lines.read`."""
        if is_dumb_terminal():
            return _read_plain_line(prompt)
        try:
            with patch_stdout(raw=True):
                return self._session.prompt(prompt)
        except KeyboardInterrupt:
            typed = self._session.default_buffer.text
            write_out("^C\n" if typed else f"^C {_EXIT_HINT}\n")
            raise

    def _has_typeahead(self) -> bool:
        """Return whether the user has already typed another whole line."""
        if is_dumb_terminal():
            return bool(select.select([0], [], [], 0)[0])
        keys = get_typeahead(self._session.input)
        store_typeahead(self._session.input, keys)
        return any(press.key == Keys.Enter for press in keys)


def _read_plain_line(prompt: str) -> str:
    """Read a line with the terminal driver's editing. Raises EOFError or KeyboardInterrupt."""
    # A signal would not reach this thread, so Ctrl-C ends the line instead while it reads.
    saved, settings = termios.tcgetattr(0), termios.tcgetattr(0)
    keys = settings[6]
    interrupt = keys[termios.VEOL] = keys[termios.VINTR]
    keys[termios.VINTR] = os.fpathconf(0, "PC_VDISABLE")
    termios.tcsetattr(0, termios.TCSANOW, settings)
    try:
        write_out(prompt)
        sys.stdout.flush()
        line = b""
        while not line.endswith((b"\n", interrupt)):
            chunk = os.read(0, 4096)
            if not chunk:
                raise EOFError
            line += chunk
    finally:
        termios.tcsetattr(0, termios.TCSANOW, saved)
    if line.endswith(interrupt):
        write_out(f" {_EXIT_HINT}\n" if (prompt, line) == (PROMPT, interrupt) else "\n")
        raise KeyboardInterrupt
    return line[:-1].decode(sys.stdin.encoding, "surrogateescape")


def _ends_with_blank_line(text: str) -> bool:
    """Return whether `text` ends with a blank line, which submits even an incomplete input."""
    _, newline, last = text.rpartition("\n")
    return bool(newline) and not last.strip()


def _key_bindings() -> KeyBindings:
    bindings = KeyBindings()

    @bindings.add("enter")
    def submit_or_continue(event: KeyPressEvent) -> None:
        buffer = event.current_buffer
        text = buffer.text
        if not text.strip() or _ends_with_blank_line(text) or is_complete(text):
            buffer.validate_and_handle()
        else:
            buffer.insert_text("\n")

    return bindings


class _WordCompleter(Completer):
    def __init__(self, complete: Complete) -> None:
        self._complete = complete

    def get_completions(self, document: Document, event: CompleteEvent) -> Iterable[Completion]:
        length, completions = self._complete(document.text_before_cursor)
        for word, about in completions:
            yield Completion(word, start_position=-length, display_meta=about)
