"""Lookup of a project's installed packages. Only `meshc deps` fetches packages."""

import os

from meshc import PACKAGES
from meshc.confinement import writable
from meshc.manifest.graph import Requirement, resolve
from meshc.manifest.lock import read_lock

CHECKOUTS = ".mesh", "deps"
FETCH_HINT = "run `meshc deps` to fetch the dependencies"


def package_directories(root: str) -> dict[str, str]:
    """Return the directory of each transitive dependency of the project in `root`, by name.

    Raises ProjectError if a manifest is invalid, or a package is missing or differs from the lock
    file.
    """
    locked = read_lock(root)

    def locate(requirement: Requirement) -> str:
        dependency = requirement.dependency
        if dependency.kind == "path":
            return requirement.local_directory()
        if dependency.kind == "version":
            directory = release_directory(root, dependency.name, dependency.source)
            if not os.path.isdir(directory):
                message = f"the package `{dependency.name}` {dependency.source} is not installed"
                raise requirement.dependency_error(message, "required here", FETCH_HINT)
            return directory
        directory = checkout_directory(root, dependency.name)
        commit = checked_out(directory)
        if commit is None:
            raise requirement.dependency_error(
                f"the package `{dependency.name}` is not installed", "required here", FETCH_HINT
            )
        lock_entry = locked.get(dependency.name)
        if (
            lock_entry is None
            or not lock_entry.satisfies(dependency)
            or lock_entry.revision != commit
        ):
            message = f"the package `{dependency.name}` is not installed at the required revision"
            raise requirement.dependency_error(
                message, "changed since the last `meshc deps`", FETCH_HINT
            )
        return directory

    return resolve(root, locate)


def checkout_directory(root: str, name: str) -> str:
    """Return the directory of a git dependency. Raises ProjectError if a link leads to it."""
    return writable(root, *CHECKOUTS, name)


def release_directory(root: str, name: str, version: str) -> str:
    """Return the directory of a published package. Raises ProjectError if a link leads to it."""
    return writable(root, *PACKAGES, f"{name}@{version}")


def checked_out(directory: str) -> str | None:
    """Return the commit that `meshc deps` has installed in a directory, or None.

    Git refuses to check out a path that contains `.git`, so a cloned project cannot forge this.
    Raises ProjectError if a link leads to the file.
    """
    try:
        with open(writable(directory, ".git", "HEAD"), encoding="ascii") as file:
            return file.read(100).strip()
    except OSError, ValueError:
        return None
