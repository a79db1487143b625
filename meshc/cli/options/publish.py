"""Command-line arguments of `meshc publish`."""

import argparse

from meshc.cli.parser import Parser, UsageError
from meshc.discovery import ProjectError
from meshc.reporting.reporter import Reporter
from meshrt.system import settings
lazy from meshc.tools.packages.registry import publish

HELP = "publish a package to a registry"
DESCRIPTION = (
    "Publish a project to a registry directory, with the version specified in mesh.toml. Any web "
    "server can serve that directory, and `meshc deps` installs packages from it."
)


def add_options(parser: Parser) -> None:
    parser.add_argument(
        "path", metavar="DIR", nargs="?", default=".", help="project directory (default: .)"
    )
    parser.add_argument(
        "--registry", metavar="DIR", help="registry directory (default: $MESH_REGISTRY)"
    )


def execute(options: argparse.Namespace) -> int:
    reporter = Reporter()
    registry = options.registry or settings.REGISTRY.get()
    if not registry:
        raise UsageError(f"no registry specified: pass --registry DIR or set {settings.REGISTRY}")
    if "://" in registry:
        raise UsageError(
            f"'{registry}' is not a directory: publish to the directory that the server serves"
        )
    try:
        reporter.status(f"  Published: {publish(options.path, registry)}")
    except ProjectError as error:
        return reporter.project_error(error)
    return 0
