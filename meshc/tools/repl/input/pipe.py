"""Non-interactive input. There are no prompts, and an empty line does not submit an input."""

from meshc.tools.repl.input_parsing import is_complete, is_continuation
from meshrt.system.line_reader import STANDARD_INPUT, readable


class Pipe:
    """An input source that reads standard input.

    It shares its reader with `IO.read_line()`, so a call in an input consumes the following line.
    """

    interactive = False

    def read(self) -> str:
        """Return the next input. Raises EOFError at the end of input."""
        text = ""
        while (line := STANDARD_INPUT.next()) is not None:
            text += readable(line) + "\n"
            if text.strip() and is_complete(text):
                # Peek without blocking: the writer may be waiting for this input's result.
                ahead = STANDARD_INPUT.ahead()
                if ahead is None or not is_continuation(text, ahead):
                    return text
        if text.strip():
            return text
        raise EOFError

    def close(self) -> None:
        """Do nothing: a pipe needs no cleanup."""
