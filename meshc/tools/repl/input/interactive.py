"""What is typed on a terminal: inputs of one or more lines, with a history."""

from __future__ import annotations

import select
from abc import ABC, abstractmethod

from meshc.tools.repl.input import MORE, PROMPT
from meshc.tools.repl.input.history import History
from meshc.tools.repl.input_parsing import goes_on, is_complete


class InteractiveInput(ABC):
    """Reads inputs by a way to read lines."""

    interactive = True

    def __init__(self, history: History) -> None:
        self.history = history
        self._ahead = ""
        self._ended = False

    def read(self) -> str:
        """The next input. What is typed ahead, as pasted text is, may go on with it."""
        if self._ended:
            raise EOFError
        text = self._ahead or self.line(PROMPT)
        self._ahead = ""
        while text.strip():
            complete = is_complete(text)
            _, is_longer, last = text.rpartition("\n")
            # An empty line ends what is not complete, too.
            if (complete or (is_longer and not last.strip())) and not self.has_more():
                break
            try:
                line = self.line(MORE)
            except EOFError:
                if not complete:
                    raise
                self._ended = True
                break
            if complete and not goes_on(text + "\n", line):
                self._ahead = line
                break
            text += "\n" + line
        self.history.add(text)
        return text

    def close(self) -> None:
        """Keep the history."""
        self.history.save()

    @abstractmethod
    def line(self, prompt: str) -> str:
        """The next line, or some that belong together. Raises as `Lines.read` does."""

    def has_more(self) -> bool:
        """Whether a further line has been typed."""
        return bool(select.select([0], [], [], 0)[0])
