"""Command-line arguments of `meshc deps`."""

import argparse

from meshc.cli.parser import Parser
lazy from meshc.cli.commands.deps import install

HELP = "install the dependencies of a project"
DESCRIPTION = (
    "Install the dependencies listed in mesh.toml. Mesh packages are pinned in mesh.lock. Python "
    "packages are installed with pip into the environment that runs meshc."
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
        help="fail if mesh.lock does not pin a dependency, and never change that file",
    )
    parser.add_argument(
        "--registry",
        metavar="URL",
        help="URL or directory of the package registry (default: $MESH_REGISTRY)",
    )


def execute(options: argparse.Namespace) -> int:
    return install(
        options.path, update=options.update, locked=options.locked, registry=options.registry
    )
