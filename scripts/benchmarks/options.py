"""The options that comparisons have in common, and the line that says what was measured where."""

from __future__ import annotations

import argparse
import platform
from collections.abc import Sequence


class Parser(argparse.ArgumentParser):
    """Knows --quick, --rounds and --markdown. `rounds` and `few` are how many there are otherwise,
    and with --quick; `quick` says what else that does."""

    def __init__(
        self, name: str, description: str, quick: str, rounds: int = 5, few: int = 1
    ) -> None:
        super().__init__(prog=f"bench {name}", description=description)
        self._rounds = rounds
        self._few = few
        number = "one round" if few == 1 else f"{few} rounds"
        self.add_argument("--quick", action="store_true", help=f"{quick}, {number}")
        self.add_argument(
            "--rounds", type=int, metavar="N", help=f"{rounds}, or {few} with --quick"
        )
        self.add_argument("--markdown", action="store_true", help="tables for a document")

    def options(self, arguments: list[str]) -> argparse.Namespace:
        """The options; `rounds` is always a number."""
        options = self.parse_args(arguments)
        if options.rounds is None:
            options.rounds = self._few if options.quick else self._rounds
        if options.rounds < 1:
            self.error("at least one round is needed")
        return options


def setting(rounds: int, versions: Sequence[str] = ()) -> str:
    """What was measured on what, how often."""
    python = f"{platform.python_implementation()} {platform.python_version()}"
    system = f"{platform.system()} {platform.machine()}"
    return f"{', '.join([python, *versions, system])}; {rounds} round{'s' if rounds > 1 else ''}"
