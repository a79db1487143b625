"""Dependency tables of pyproject.toml, for the other scripts.

    dependencies.py groups NAME...   print the requirements of these dependency groups
    dependencies.py group-names      print the names of all dependency groups
    dependencies.py build            print the requirements of the build backend
    dependencies.py oldest           print the lower bound of each dependency as NAME==VERSION

The commands run in an empty environment.
"""

import re
import sys
import tomllib
from pathlib import Path
from typing import Any

PYPROJECT = Path(__file__).parents[1] / "pyproject.toml"
CONSTRAINTS = Path(__file__).with_name("constraints.txt")


def read_pyproject() -> dict[str, Any]:
    """Return the parsed pyproject.toml."""
    return tomllib.loads(PYPROJECT.read_text(encoding="utf-8"))


def published_requirements() -> list[str]:
    """Return the requirements that users install: required, optional and for the build."""
    tables = read_pyproject()
    extras = tables["project"]["optional-dependencies"].values()
    return [
        *tables["build-system"]["requires"],
        *tables["project"]["dependencies"],
        *(requirement for extra in extras for requirement in extra),
    ]


def locked_versions(platform: str = "linux") -> dict[str, str]:
    """Return the locked version of each package, by normalized name.

    `platform` is a value of `sys.platform`.
    """
    from packaging.requirements import Requirement

    versions = {}
    for line in CONSTRAINTS.read_text(encoding="utf-8").splitlines():
        if text := line.partition("#")[0].strip():
            pin = Requirement(text)
            if pin.marker is None or pin.marker.evaluate({"sys_platform": platform}):
                (exact,) = pin.specifier
                versions[pin.name] = exact.version
    return versions


def oldest_versions() -> list[str]:
    """Return `NAME==VERSION` for the lower bound of each published requirement."""
    bounds = (re.match(r"([\w-]+)(?:\[.*\])?>=([^,;]+)", text) for text in published_requirements())
    return [f"{bound[1]}=={bound[2]}" for bound in bounds if bound]


def main(arguments: list[str]) -> None:
    """Run one of the commands that the module's docstring lists."""
    tables = read_pyproject()
    groups = tables["dependency-groups"]
    match arguments:
        case ["groups", *names]:
            for name in names:
                if name not in groups:
                    sys.exit(f"pyproject.toml has no dependency group named '{name}'")
                print(*groups[name], sep="\n")
        case ["group-names"]:
            print(*groups, sep="\n")
        case ["build"]:
            print(*tables["build-system"]["requires"], sep="\n")
        case ["oldest"]:
            print(*oldest_versions(), sep="\n")
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main(sys.argv[1:])
