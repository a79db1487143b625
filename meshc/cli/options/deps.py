"""Command-line arguments of `meshc deps`."""

import argparse

from meshc.cli.parser import Parser
lazy from meshc.cli.commands.deps import install

HELP = "install the dependencies of a project"
DESCRIPTION = (
    "Install the dependencies listed in mesh.toml, and their own dependencies. Mesh packages are "
    "pinned in mesh.lock. Python packages are installed with pip into the environment that runs "
    "meshc. The command also restores fetched packages whose files have been modified, and "
    "removes those that are no longer needed."
)


def add_options(parser: Parser) -> None:
    parser.add_argument(
        "path", metavar="DIR", nargs="?", default=".", help="project directory (default: .)"
    )
    lock = parser.add_mutually_exclusive_group()
    lock.add_argument(
        "--update", action="store_true", help="update Git dependencies to their newest commits"
    )
    lock.add_argument(
        "--locked",
        action="store_true",
        help="fail if mesh.lock does not pin a Git or registry dependency as the manifest "
        "requires, and never change that file; use this in CI and container images",
    )
    parser.add_argument(
        "--registry",
        metavar="URL",
        help="URL or directory of the package registry (default: $MESH_REGISTRY); "
        "`user:password@` in a URL is sent as HTTP Basic authentication, but not after a "
        "redirect",
    )


def execute(options: argparse.Namespace) -> int:
    return install(
        options.path, update=options.update, locked=options.locked, registry=options.registry
    )
