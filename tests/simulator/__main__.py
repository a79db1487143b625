"""Acceptance run of the simulator: it must find each planted bug, and pass the bug's fixed twin.

Usage: ./scripts/check simulator [--only NAMES] [--shrink] [--twin-seeds N] [--first-seed N]
"""

import argparse
import signal
import sys
import textwrap
from collections.abc import Callable
from pathlib import Path

from tests.simulator import planted_bugs
from tests.simulator.planted_bugs import CheckFailed, Outcome, Regression, shows_bug

_SEARCH_SEEDS = 100
_REGRESSION_SEEDS = 10

_WIDTHS = {"seed": 6, "CPU s": 7, "faults": 8, "replay": 8, "regression": 12, "twin": 12}


def _show_status(text: str) -> None:
    """Replace the status line of a terminal."""
    if sys.stderr.isatty():
        print(f"\r\x1b[K{text}", end="", file=sys.stderr, flush=True)


def _seeds(first: int, count: int) -> tuple[str, str]:
    return "--sim-seeds", f"{first}..{first + count}"


class _Check:
    """The checks of the bug `name`. They fill in the `cells` of its row, and its `problems`."""

    def __init__(self, name: str, options: argparse.Namespace) -> None:
        self.name, self._options = name, options
        self.cells: dict[str, str] = {}
        self.problems: list[str] = []
        self._seed: int | None = None

    def run(self) -> None:
        """Run all checks that the options select."""
        self._attempt("seed", self._search)
        if self._options.shrink and self._seed is not None:
            self._attempt("regression", self._shrink)
        if self._options.twin_seeds:
            self._attempt("twin", self._run_twin)

    def _attempt(self, column: str, check: Callable[[], str]) -> None:
        try:
            self.cells[column] = check()
        except CheckFailed as failure:
            self.cells[column] = "MISS" if column == "seed" else "FAILED"
            self.problems.append(f"{self.name}: {failure}")

    def _simulate(
        self,
        phase: str,
        *options: str,
        is_fixed: bool = False,
        regression: Regression | None = None,
        cpu_limit: float = float("inf"),
    ) -> Outcome:
        def progress(seconds: float) -> None:
            _show_status(f"{self.name}: {phase}, {seconds:.0f} s of CPU time")

        with planted_bugs.project(self.name, is_fixed=is_fixed, regression=regression) as test:
            return planted_bugs.simulate(test, *options, cpu_limit=cpu_limit, progress=progress)

    def _require_bug(self, outcome: Outcome, subject: str) -> None:
        if not outcome.is_complete:
            raise CheckFailed(f"{subject} was stopped after {outcome.seconds:.0f} s of CPU time")
        if not outcome.report:
            raise CheckFailed(f"{subject} passed all its seeds")
        if not shows_bug(self.name, outcome):
            raise CheckFailed(f"{subject} failed for another reason:\n{outcome.report}")

    def _require_twin_to_pass(
        self, subject: str, first: int, count: int, regression: Regression | None = None
    ) -> None:
        # With `--strict`, a twin that waits forever does not pass as truncated.
        options = "--sim-no-shrink", "--strict", "--sim-limit", "60", *_seeds(first, count)
        outcome = self._simulate(subject, *options, is_fixed=True, regression=regression)
        if outcome.report or not outcome.is_complete:
            raise CheckFailed(f"{subject} failed:\n{outcome.report or 'it timed out'}")

    def _search(self) -> str:
        first = self._options.first_seed
        limit = self._options.cpu_limit
        options = "--sim-no-shrink", "-j", "1", *(_seeds(first, _SEARCH_SEEDS) if first else ())
        outcome = self._simulate("the search", *options, cpu_limit=limit)
        self.cells["CPU s"] = f"{outcome.seconds:.1f}"
        self._require_bug(outcome, "the search")
        if outcome.seconds > limit:
            raise CheckFailed(f"the search reached seed {outcome.seed} only after the limit")
        self._seed = outcome.seed
        return str(outcome.seed)

    def _shrink(self) -> str:
        assert self._seed is not None
        outcome = self._simulate("shrinking", *_seeds(self._seed, 1))
        self._require_bug(outcome, "the run with shrinking")
        self.cells["faults"] = str(outcome.faults)
        if directory := self._options.reports:
            directory.mkdir(parents=True, exist_ok=True)
            (directory / f"{self.name}.txt").write_text(outcome.report)
        self._attempt("replay", lambda: self._replay(outcome.replay_options))
        regression = outcome.regression
        if regression is None:
            if outcome.faults:
                raise CheckFailed(f"the report suggests no regression test:\n{outcome.report}")
            return "not needed"
        subject = "the regression test"
        options = "--sim-no-shrink", *_seeds(0, _REGRESSION_SEEDS)
        try:
            self._require_bug(self._simulate(subject, *options, regression=regression), subject)
            self._require_twin_to_pass(f"{subject} of the twin", 0, _REGRESSION_SEEDS, regression)
        except CheckFailed as failure:
            raise CheckFailed(f"{failure}\nIt comes from this report:\n{outcome.report}") from None
        return "works"

    def _replay(self, options: list[str]) -> str:
        subject = f"the replay with {options[-1]}"
        self._require_bug(self._simulate("the replay", *options), subject)
        return "works"

    def _run_twin(self) -> str:
        self._require_twin_to_pass("the twin", self._options.first_seed, self._options.twin_seeds)
        return f"{self._options.twin_seeds} passed"


def _parse(arguments: list[str]) -> argparse.Namespace:
    names = planted_bugs.names()
    parser = argparse.ArgumentParser(
        prog="./scripts/check simulator",
        description="Search for each planted bug on one core, and then run its fixed twin.",
        epilog=f"The bugs are {', '.join(names)}.",
    )
    parser.add_argument(
        "--only",
        type=lambda text: text.split(","),
        default=names,
        metavar="NAMES",
        help="bugs to check, separated by commas (default: all)",
    )
    parser.add_argument(
        "--shrink",
        action="store_true",
        help="also shrink and replay each failure, and check that its regression test fails on "
        f"the bug and passes on the twin in {_REGRESSION_SEEDS} seeds",
    )
    parser.add_argument(
        "--reports", type=Path, metavar="DIR", help="with --shrink, save each report in DIR"
    )
    for option, default, text in (
        ("--twin-seeds", 100, "number of seeds for each twin, or 0 to skip the twins"),
        ("--first-seed", 0, "seed at which the searches and the twins start"),
        ("--cpu-limit", 30, "seconds of CPU time for each search, including the compilation"),
    ):
        help_text = f"{text} (default: {default})"
        parser.add_argument(option, type=int, default=default, metavar="N", help=help_text)
    options = parser.parse_args(arguments)
    for name in options.only:
        if name not in names:
            parser.error(f"there is no bug {name!r}. The bugs are {', '.join(names)}")
    if options.twin_seeds < 0 or options.first_seed < 0:
        parser.error("--twin-seeds and --first-seed must not be negative")
    if options.cpu_limit < 1:
        parser.error("--cpu-limit must be at least 1")
    return options


def main(arguments: list[str]) -> int:
    """Print a row for each bug, and then the problems. Return the exit status: 0 if none."""
    options = _parse(arguments)
    name_width = max(map(len, ["bug", *options.only]))
    columns = [*_WIDTHS] if options.shrink else ["seed", "CPU s", "twin"]

    def print_row(name: str, cells: dict[str, str]) -> None:
        _show_status("")
        row = "".join(cells.get(column, "-").rjust(_WIDTHS[column]) for column in columns)
        print(name.ljust(name_width) + row, flush=True)

    print_row("bug", {column: column for column in columns})
    checks = [_Check(name, options) for name in options.only]
    try:
        for check in checks:
            check.run()
            print_row(check.name, check.cells)
    except KeyboardInterrupt:
        _show_status("")
        print("interrupted", file=sys.stderr)
        return 130
    finally:
        for problem in (problem for check in checks for problem in check.problems):
            heading, _, details = problem.partition("\n")
            print(f"\n{heading}\n{textwrap.indent(details, '  ')}".rstrip())
    failed = sum(bool(check.problems) for check in checks)
    print(f"\n{len(checks) - failed} passed, {failed} failed")
    return int(failed > 0)


if __name__ == "__main__":
    # `meshc` has its own process group, so it would outlive this process.
    for number in signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, signal.default_int_handler)
    sys.exit(main(sys.argv[1:]))
