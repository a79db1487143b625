"""Inputs from a terminal, by Python's `readline`.

It reads in a thread, while actors run. Signals do not reach a thread: so while a line is typed,
Ctrl-C is a character, which ends the line and stands at its end.
"""

from __future__ import annotations

import readline
import sys
import termios
from typing import Any, Final

from meshc.tools.repl.input import PROMPT, Complete
from meshc.tools.repl.input.history import History
from meshc.tools.repl.input.interactive import InteractiveInput

_CANCEL: Final = "^C"

# Tab completes, and Ctrl-C types `_CANCEL` at the end and then Return: for GNU readline, and for
# libedit, which Python has on macOS and from some distributors. That one does all but the first
# step when the next key comes.
_READLINE: Final = ("tab: complete", rf'"\C-c": "\C-e{_CANCEL}\C-m"')
_EDITLINE: Final = ("bind ^I rl_complete", rf'bind -s ^C "^E\{_CANCEL}^M"')


class Readline(InteractiveInput):
    """Reads lines with history and completion."""

    def __init__(self, history: History, complete: Complete) -> None:
        super().__init__(history)
        self._complete = complete
        self._found: list[str] = []
        for entry in history.entries:
            readline.add_history(entry)
        readline.set_auto_history(False)
        readline.set_completer(self._completion)
        readline.set_completer_delims(" \t\n()[]{},;+-*/%<>=!&|\"'")
        for binding in _EDITLINE if "libedit" in (readline.__doc__ or "") else _READLINE:
            readline.parse_and_bind(binding)

    def read(self) -> str:
        """The next input."""
        text = super().read()
        if text.strip():
            readline.add_history(text)
        return text

    def line(self, prompt: str) -> str:
        """The next line."""
        settings = termios.tcgetattr(sys.stdin)
        raw: list[Any] = [*settings]
        raw[6] = [*raw[6]]
        raw[6][termios.VINTR] = b"\0"
        output, errors = sys.stdout, sys.stderr
        termios.tcsetattr(sys.stdin, termios.TCSADRAIN, raw)
        sys.stdout = PromptSafeStream(output, prompt)
        if errors.isatty():
            sys.stderr = PromptSafeStream(errors, prompt)
        try:
            line = input(prompt)
        finally:
            sys.stdout, sys.stderr = output, errors
            termios.tcsetattr(sys.stdin, termios.TCSADRAIN, settings)
        if line.endswith(_CANCEL):
            if prompt == PROMPT and line == _CANCEL:
                output.write("(use :quit or Ctrl-D to exit)\n")
                output.flush()
            raise KeyboardInterrupt
        return line

    def _completion(self, _word: str, at: int) -> str | None:
        if at == 0:
            before = readline.get_line_buffer()[: readline.get_endidx()]
            length, found = self._complete(before)
            # What it asks for begins at its own idea of a word.
            left_out = readline.get_endidx() - length - readline.get_begidx()
            lead = before[readline.get_begidx() :][: max(left_out, 0)]
            self._found = [lead + word for word, _ in found]
        return self._found[at] if at < len(self._found) else None


class PromptSafeStream:
    """A standard stream while a line is typed: what is printed stands above that line."""

    def __init__(self, stream: Any, prompt: str) -> None:
        self._stream = stream
        self._prompt = prompt
        self.encoding = stream.encoding
        self.errors = stream.errors

    def write(self, text: str) -> int:
        """Write text, and the line that is being typed again."""
        end = "" if text.endswith("\n") else "\n"
        typed = readline.get_line_buffer()
        self._stream.write(f"\r\x1b[K{text}{end}{self._prompt}{typed}")
        self._stream.flush()
        return len(text)

    def flush(self) -> None:
        """Nothing is kept."""
        self._stream.flush()

    def fileno(self) -> int:
        """That of the terminal, without which Python would not use `readline`."""
        number: int = self._stream.fileno()
        return number

    def isatty(self) -> bool:
        """It is one."""
        return True
