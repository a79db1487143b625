"""`mesh.lock`: which packages a project was last given by `meshc deps`."""

from __future__ import annotations

import os
import tomllib
from collections.abc import Iterable
from json import dumps
from typing import NamedTuple

from meshc import ProjectError
from meshc.manifest.schema import REVISIONS, Dependency, is_name, is_version

LOCK = "mesh.lock"
FORMAT = 1


class Locked(NamedTuple):
    """One package. `revision` is a commit, a version, or `local`; `wanted` says how the manifest
    named the commit; `sha256` is that of a published archive."""

    name: str
    version: str
    source: str
    revision: str
    wanted: tuple[str, str] | None = None
    sha256: str | None = None

    def answers(self, dependency: Dependency) -> bool:
        """Whether a manifest still asks for this package of a repository."""
        return (self.source, self.wanted) == (dependency.source, dependency.revision)


def read_lock(root: str) -> dict[str, Locked]:
    """The packages that are locked in a project, by name; none without a lock. Raises ProjectError
    if it is damaged."""
    path = os.path.join(root, LOCK)
    try:
        with open(path, "rb") as file:
            packages = tomllib.load(file).get("packages", [])
        return {package["name"]: _locked(package) for package in packages}
    except FileNotFoundError:
        return {}
    except (OSError, ValueError, TypeError, KeyError, AttributeError) as error:
        raise ProjectError(f"Failed to read '{path}': {error!r}; delete it") from None


def _locked(package: dict[str, str]) -> Locked:
    wanted = next(((key, package[key]) for key in REVISIONS if key in package), None)
    name, source, revision = (package[key] for key in ("name", "source", "revision"))
    version = package.get("version", "")
    if not is_name(name) or not is_version(version or revision):
        # They are parts of paths.
        raise ValueError(f"no package can be called {name} {version}")
    return Locked(name, version, source, revision, wanted, package.get("sha256"))


def lock_text(packages: Iterable[Locked]) -> str:
    """The lock for these packages, in the order of their names."""
    tables = []
    for package in sorted(packages):
        fields = package._asdict()
        wanted = fields.pop("wanted")
        fields |= dict([wanted] if wanted else [])
        # A text in JSON is one in TOML.
        lines = (
            f"{key} = {dumps(value, ensure_ascii=False)}"
            for key, value in fields.items()
            if value is not None
        )
        tables.append("\n".join(("", "[[packages]]", *lines, "")))
    return f"version = {FORMAT}\n" + ("".join(tables) or "packages = []\n")
