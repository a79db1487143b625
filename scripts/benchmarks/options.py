"""Command-line options and the report header that the benchmarks share."""

import argparse
import platform
from collections.abc import Sequence


class Parser(argparse.ArgumentParser):
    """An argument parser with --quick, --rounds and --markdown.

    Args:
        quick: Help text that describes how --quick reduces the workload.
        rounds: The default number of rounds.
        few: The default number of rounds with --quick.
    """

    def __init__(
        self, name: str, description: str, quick: str, rounds: int = 5, few: int = 1
    ) -> None:
        super().__init__(prog=f"bench {name}", description=description)
        self._rounds = rounds
        self._few = few
        number = "one round" if few == 1 else f"{few} rounds"
        self.add_argument("--quick", action="store_true", help=f"{quick}, {number}")
        self.add_argument(
            "--rounds",
            type=int,
            metavar="N",
            help=f"number of rounds (default: {rounds}, or {few} with --quick)",
        )
        self.add_argument("--markdown", action="store_true", help="print tables as Markdown")

    def options(self, arguments: list[str]) -> argparse.Namespace:
        """Parse the arguments and fill in the default for `rounds`."""
        options = self.parse_args(arguments)
        if options.rounds is None:
            options.rounds = self._few if options.quick else self._rounds
        if options.rounds < 1:
            self.error("--rounds must be at least 1")
        return options


def setting(rounds: int, versions: Sequence[str] = ()) -> str:
    """Return the report header: software versions, platform and number of rounds."""
    python = f"{platform.python_implementation()} {platform.python_version()}"
    system = f"{platform.system()} {platform.machine()}"
    return f"{', '.join([python, *versions, system])}; {rounds} round{'s' if rounds > 1 else ''}"
