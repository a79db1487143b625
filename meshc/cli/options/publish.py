"""`meshc publish`: what it takes."""

from __future__ import annotations

import argparse
import os

from meshc.cli.parser import Parser, UsageError
from meshc.cli.report import Reporter
from meshc.discovery import ProjectError

HELP = "offer a project to others as a package"
DESCRIPTION = (
    "Put the modules of a project, at the version that mesh.toml says, into a directory of "
    "packages. Any web server can offer that directory; `meshc deps` installs from it."
)


def add_options(parser: Parser) -> None:
    parser.add_argument(
        "path", metavar="DIR", nargs="?", default=".", help="the project (the current directory)"
    )
    parser.add_argument(
        "--registry", metavar="DIR", help="the directory of packages ($MESH_REGISTRY)"
    )


def execute(options: argparse.Namespace) -> int:
    from meshc.tools.packages.registry import SETTING, publish

    reporter = Reporter()
    registry = options.registry or os.environ.get(SETTING)
    if not registry:
        raise UsageError(f"--registry DIR or {SETTING} says where to")
    if "://" in registry:
        raise UsageError(f"'{registry}' is no directory: publish to the one that the server offers")
    try:
        reporter.status(f"  Published: {publish(options.path, registry)}")
    except ProjectError as error:
        return reporter.refusal(error)
    return 0
