"""Input sources of the REPL.

history         the history file
pipe            input from a file or another program
interactive     the line editor for terminals
terminal_lock   decides whether the prompt or the running input reads the terminal
"""

from collections.abc import Callable
from typing import Protocol

PROMPT = "mesh> "
MORE = "  ... "

Complete = Callable[[str], tuple[int, list[tuple[str, str]]]]
"""A completion function. It takes the text before the cursor, and returns the length of the last
word and a list of (completion, description) pairs.
"""


class Lines(Protocol):
    """A source of inputs. `interactive` is True if a user types them at a terminal."""

    interactive: bool

    def read(self) -> str:
        """Return the next input, which may have several lines. This runs in a worker thread.

        Raises EOFError at the end of input, and KeyboardInterrupt if the user cancels the input.
        """

    def close(self) -> None:
        """Clean up at the end of the session."""
