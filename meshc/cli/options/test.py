"""`meshc test`: what it takes."""

from __future__ import annotations

import argparse
from importlib.util import find_spec

from meshc.cli.optimizer_options import add_optimizer_options, disabled_passes
from meshc.cli.parser import Parser, UsageError, add_jobs, whole_number
from meshc.cli.report import Reporter

HELP = "run the tests of a project"
DESCRIPTION = (
    "Run the *.test.mpl files at PATH, a file or a directory; without it, those "
    "below the current directory."
)


def add_options(parser: Parser) -> None:
    parser.add_argument("path", metavar="PATH", nargs="?", help="a directory or a .test.mpl file")
    parser.add_argument("--quiet", action="store_true", help="show one character a file")
    parser.add_argument(
        "-k", dest="only", default="", metavar="TEXT", help="only tests with TEXT in their names"
    )
    parser.add_argument("--list", action="store_true", help="show the tests' names, run none")
    parser.add_argument("--fail-fast", action="store_true", help="stop after the first failure")
    parser.add_argument(
        "--timeout",
        type=whole_number("a time in milliseconds"),
        default=0,
        metavar="MS",
        help="how long a test may take, in milliseconds (no limit)",
    )
    add_jobs(parser)
    parser.add_argument(
        "--shuffle",
        type=int,
        metavar="SEED",
        help="files and tests in an order that the number SEED decides",
    )
    parser.add_argument(
        "--failed", action="store_true", help="only the tests that failed the last time"
    )
    parser.add_argument(
        "--watch",
        action="store_true",
        help="when files change, run the tests that depend on them, failed ones first",
    )
    parser.add_argument(
        "--strict",
        action="store_true",
        help="tests fail that leave processes, or messages that nobody took",
    )
    parser.add_argument(
        "--update", action="store_true", help="keep what `assert_snapshot` gets from now on"
    )
    parser.add_argument("--slowest", action="store_true", help="show the five slowest tests")
    parser.add_argument(
        "--json", action="store_true", help="tell of each test as JSON, one object a line"
    )
    parser.add_argument("--junit", metavar="FILE", help="write a report in JUnit's XML to FILE")
    parser.add_argument(
        "--coverage", action="store_true", help="show which lines and branches no test reached"
    )
    parser.add_argument(
        "--html",
        metavar="DIR",
        help="with --coverage: write the lines, marked, as a website to DIR",
    )
    parser.add_argument(
        "--lcov", metavar="FILE", help="with --coverage: write a report in LCOV's format to FILE"
    )
    parser.add_argument("--no-color", action="store_true", help="without colours")
    add_optimizer_options(parser)


def execute(options: argparse.Namespace) -> int:
    if (options.html or options.lcov) and not options.coverage:
        raise UsageError("--html and --lcov are for --coverage")
    if options.json and (options.watch or options.quiet):
        raise UsageError("--json is for programs, --watch and --quiet are for people")
    if options.coverage and find_spec("coverage") is None:
        return Reporter(json=options.json, no_color=options.no_color).failure(
            "--coverage needs a package that is not installed: pip install 'mesh-lang-py[coverage]'"
        )
    from meshc.cli.testing.command import run_tests
    from meshc.cli.testing.runner import Options

    return run_tests(
        options.path,
        Options(
            only=options.only,
            listing=options.list,
            quiet=options.quiet,
            fail_fast=options.fail_fast,
            timeout=options.timeout,
            seed=options.shuffle,
            jobs=options.jobs,
            junit=options.junit,
            no_color=options.no_color,
            coverage=options.coverage,
            html=options.html,
            lcov=options.lcov,
            failed=options.failed,
            watch=options.watch,
            slowest=options.slowest,
            strict=options.strict,
            update=options.update,
            json=options.json,
            disabled_passes=disabled_passes(options),
        ),
    )
