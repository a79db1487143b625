"""Command-line arguments of `meshc test`."""

import argparse
from importlib.util import find_spec

from meshc.cli.optimizer_options import add_optimizer_options, disabled_passes
from meshc.cli.parser import Parser, UsageError, add_jobs, whole_number
from meshc.cli.preloading import preload
from meshc.reporting.reporter import Reporter
from meshc.sim_options import add_sim_options, sim_options
lazy from meshc.cli.commands.test import run_tests
lazy from meshc.tools.testing.runner import Options
lazy from meshrt.system.extras import install_command

HELP = "run the tests of a project"
DESCRIPTION = (
    "Run the `*.test.mpl` files at PATH, which is a file or a directory (default: the current "
    "directory). The search skips hidden paths and `target`. Inside a project, it also skips "
    "directories with their own `mesh.toml`."
)


def add_options(parser: Parser) -> None:
    parser.epilog = (
        "The exit status is 1 if a test fails, if a file does not compile, if there is no test "
        "file, or if `-k` selects no test."
    )
    parser.add_argument("path", metavar="PATH", nargs="?", help="a directory or a .test.mpl file")
    parser.add_argument("--quiet", action="store_true", help="print one character per file")
    parser.add_argument(
        "-k",
        dest="only",
        default="",
        metavar="TEXT",
        help="run only tests whose name contains TEXT",
    )
    parser.add_argument("--list", action="store_true", help="list the tests without running them")
    parser.add_argument("--fail-fast", action="store_true", help="stop after the first failure")
    parser.add_argument(
        "--timeout",
        type=whole_number("a time in milliseconds"),
        default=0,
        metavar="MS",
        help="timeout per test in milliseconds of real time, for all seeds of its simulations "
        "together (default: none)",
    )
    add_jobs(parser)
    parser.add_argument(
        "--shuffle",
        type=int,
        metavar="SEED",
        help="run files and tests in the random order that the integer SEED determines, with "
        "other values for properties and other seeds for simulations",
    )
    parser.add_argument(
        "--failed", action="store_true", help="run only the tests that failed in the last run"
    )
    parser.add_argument(
        "--watch",
        action="store_true",
        help="run all tests, and after each change rerun those that depend on it, failed tests "
        "first; every test depends on all watched Python files",
    )
    parser.add_argument(
        "--strict",
        action="store_true",
        help="also fail a test that leaves waiting processes or unread messages, unless it was "
        "aborted, and a simulation with a truncated seed",
    )
    parser.add_argument(
        "--update",
        action="store_true",
        help="record the snapshots of `assert_snapshot`, and delete unused snapshots and the "
        "snapshot files of deleted test files",
    )
    parser.add_argument("--slowest", action="store_true", help="show the five slowest tests")
    parser.add_argument(
        "--json",
        action="store_true",
        help="print test events as JSON, one object per line; cannot be combined with --watch or "
        "--quiet",
    )
    parser.add_argument("--junit", metavar="FILE", help="write a JUnit XML report to FILE")
    parser.add_argument(
        "--coverage",
        action="store_true",
        help="report the lines, branches and `receive` arms that no test reached; requires the "
        "extra `coverage`",
    )
    parser.add_argument(
        "--html",
        metavar="DIR",
        help="with --coverage: write an HTML report to DIR",
    )
    parser.add_argument(
        "--lcov", metavar="FILE", help="with --coverage: write an LCOV report to FILE"
    )
    parser.add_argument("--no-color", action="store_true", help="disable coloured output")
    add_optimizer_options(parser)
    add_sim_options(parser.add_argument_group("simulation").add_argument)


def execute(options: argparse.Namespace) -> int:
    if (options.html or options.lcov) and not options.coverage:
        raise UsageError("--html and --lcov require --coverage")
    if options.json and (options.watch or options.quiet):
        raise UsageError("--json cannot be used with --watch or --quiet")
    if options.coverage and find_spec("coverage") is None:
        return Reporter(json=options.json, no_color=options.no_color).failure(
            f"--coverage requires coverage.py: {install_command('coverage')}"
        )
    if 0 < options.timeout <= 1000 * options.sim_seconds:
        raise UsageError("--timeout includes all seeds, so it must be longer than --sim-seconds")
    try:
        sim = sim_options(options, options.shuffle, options.jobs)
    except ValueError as conflict:
        raise UsageError(str(conflict)) from None
    preload("meshc.cli.commands.test")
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
            sim=sim,
        ),
    )
