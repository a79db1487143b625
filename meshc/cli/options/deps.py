"""`meshc deps`: what it takes."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser

HELP = "fetch the packages that a project depends on"
DESCRIPTION = (
    "Fetch what mesh.toml lists: packages of Mesh, which mesh.lock then holds at one version, and "
    "with pip, into the environment of meshc, those of Python."
)


def add_options(parser: Parser) -> None:
    parser.add_argument(
        "path", metavar="DIR", nargs="?", default=".", help="the project (the current directory)"
    )
    parser.add_argument(
        "--update", action="store_true", help="take the newest commits instead of the locked ones"
    )
    parser.add_argument(
        "--registry",
        metavar="URL",
        help="where published packages are: a directory, or the URL of one ($MESH_REGISTRY)",
    )


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.deps import install

    return install(options.path, update=options.update, registry=options.registry)
