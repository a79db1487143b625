"""Inputs from a file or another program: no prompts, and an empty line ends nothing."""

from __future__ import annotations

from meshc.tools.repl.input_parsing import goes_on, is_complete
from meshrt.line_reader import STANDARD_INPUT, readable


class Pipe:
    """Reads standard input, as `IO.read_line()` does in an input: that gets the line behind it."""

    interactive = False

    def read(self) -> str:
        """The next input."""
        text = ""
        while (line := STANDARD_INPUT.next()) is not None:
            text += readable(line) + "\n"
            if text.strip() and is_complete(text):
                # Who waits for an answer before writing on gets it.
                ahead = STANDARD_INPUT.ahead()
                if ahead is None or not goes_on(text, ahead):
                    return text
        if text.strip():
            return text
        raise EOFError

    def close(self) -> None:
        """There is nothing to put in order."""
