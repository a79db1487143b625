"""Input sources of the REPL.

history         the history file
pipe            input from a file or another program
interactive     the line editor for terminals
terminal_lock   decides whether the prompt or the running input reads the terminal
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Protocol

PROMPT = "mesh> "
MORE = "  ... "

Complete = Callable[[str], tuple[int, list[tuple[str, str]]]]
"""For the text before the cursor: how many characters belong to the word there, and what it could
become, each with a few words about it."""


class Lines(Protocol):
    """A source of inputs. `interactive`: somebody types them."""

    interactive: bool

    def read(self) -> str:
        """The next input, of one or more lines. Raises EOFError when there are no more, and
        KeyboardInterrupt when one was given up. Called in a thread."""

    def close(self) -> None:
        """Nothing more will be read."""
