"""Resolution of a project's transitive dependencies."""

import os
from collections.abc import Callable
from typing import NamedTuple

from meshc import MANIFEST, ProjectError
from meshc.confinement import readable
from meshc.manifest.schema import Dependency, Manifest, read


class Requirement(NamedTuple):
    """A dependency, together with the manifest in `directory` that declares it.

    If that manifest is part of a fetched package, `fetched` is the package and its directory.
    """

    dependency: Dependency
    directory: str
    manifest: Manifest
    fetched: tuple[Dependency, str] | None = None

    def dependency_error(self, message: str, label: str, *helps: str) -> ProjectError:
        """Return an error that points at this dependency in its manifest."""
        return self.manifest.dependency_error(self.dependency.name, message, label, *helps)

    def local_directory(self) -> str:
        """Return the directory of a path dependency.

        Raises ProjectError if it is missing, or outside the fetched package that names it.
        """
        name = self.dependency.name
        raw_path = os.path.join(self.directory, self.dependency.source)
        path = os.path.normpath(raw_path)
        if self.fetched is None:
            # After a link to the project, `..` is the parent of the link's target.
            real = os.path.realpath(raw_path)
            if real != os.path.realpath(path):
                path = real
        else:
            package, root = self.fetched
            try:
                readable(root, os.path.relpath(path, root))
            except ProjectError:
                message = f"the path of `{name}` leaves the package `{package.name}`"
                label = "a fetched package may only name directories inside itself"
                raise self.dependency_error(message, label) from None
        if not os.path.isdir(path):
            message = f"the package `{name}` is not in '{path}'"
            raise self.dependency_error(
                message, "directory not found", "the path is relative to this file"
            )
        return path


def resolve(root: str, locate: Callable[[Requirement], str]) -> dict[str, str]:
    """Return the directory of each transitive dependency of the project in `root`, by name.

    `locate` returns the directory of one dependency, and may install it first. Its exceptions
    propagate. Raises ProjectError for a cycle or for two different packages with the same name.
    """
    resolved: dict[str, tuple[Requirement, str]] = {}
    _visit(root, (), resolved, locate)
    _reject_duplicate_names(resolved)
    return {name: directory for name, (_, directory) in resolved.items()}


def _visit(
    directory: str,
    chain: tuple[str, ...],
    resolved: dict[str, tuple[Requirement, str]],
    locate: Callable[[Requirement], str],
    fetched: tuple[Dependency, str] | None = None,
) -> None:
    manifest = manifest_in(directory)
    for dependency in manifest.dependencies if manifest is not None else ():
        assert manifest is not None
        name = dependency.name
        requirement = Requirement(dependency, directory, manifest, fetched)
        if name in chain:
            cycle = " -> ".join((*chain[chain.index(name) :], name))
            message = f"Dependency cycle detected: {cycle}"
            raise requirement.dependency_error(message, "this dependency closes the cycle")
        if name in resolved:
            other = resolved[name][0]
            if _identity(other) != _identity(requirement):
                message = f"Dependency conflict: two packages are called `{name}`"
                label = (
                    f"{_format_requirement(requirement)}; "
                    f"in {other.manifest.text.path}: {_format_requirement(other)}"
                )
                raise requirement.dependency_error(
                    message, label, "use the same source and revision in every manifest"
                )
            continue
        if dependency.kind == "git":
            _check_repository(requirement, [other.dependency for other, _ in resolved.values()])
        package = locate(requirement)
        resolved[name] = requirement, package
        inside = fetched if dependency.kind == "path" else (dependency, package)
        _visit(package, (*chain, name), resolved, locate, inside)


def _check_repository(requirement: Requirement, others: list[Dependency]) -> None:
    """Raise ProjectError if it is unsafe to install a git dependency beside `others`."""
    name = requirement.dependency.name
    if (
        requirement.dependency.is_local
        and requirement.fetched
        and not requirement.fetched[0].is_local
    ):
        message = f"the package `{requirement.fetched[0].name}` names a repository on this machine"
        raise requirement.dependency_error(
            message, "a downloaded package may only name remote repositories"
        )
    for other in others:
        # Some file systems ignore case.
        outer, inner = sorted((f"{name.lower()}/", f"{other.name.lower()}/"), key=len)
        if other.kind == "git" and inner.startswith(outer):
            message = f"Dependency conflict: `{other.name}` and `{name}` would share a directory"
            raise requirement.dependency_error(message, "rename one of the dependencies")


def _reject_duplicate_names(resolved: dict[str, tuple[Requirement, str]]) -> None:
    """Raise ProjectError if two dependencies declare the same `[package].name`."""
    claimed_by: dict[str, str] = {}
    for name, (requirement, directory) in resolved.items():
        manifest = manifest_in(directory)
        package_name = name if manifest is None else manifest.name
        other = claimed_by.setdefault(package_name, name)
        if other != name:
            message = (
                f"Dependency conflict: `{other}` and `{name}` are both the package `{package_name}`"
            )
            label = f"{manifest.text.path if manifest else directory} declares that name"
            raise requirement.dependency_error(
                message, label, "list the package once, under its own name"
            )


def dependency_names(directory: str) -> list[str]:
    """Return the names of the direct dependencies of a package. Raises like `manifest_in`."""
    manifest = manifest_in(directory)
    return [dependency.name for dependency in manifest.dependencies] if manifest else []


def manifest_in(directory: str) -> Manifest | None:
    """Return the manifest of a directory, or None. Raises ProjectError for an invalid one."""
    path = readable(directory, MANIFEST)
    try:
        with open(path, "rb") as file:
            return read(file.read(), path)
    except FileNotFoundError:
        return None
    except OSError as error:
        raise ProjectError(f"Failed to read '{path}': {error.strerror or error}") from None


def _identity(requirement: Requirement) -> tuple[str, str, object]:
    """Return a key that is equal for two requirements on the same package."""
    kind, source = requirement.dependency.kind, requirement.dependency.source
    if kind == "path":
        source = os.path.realpath(os.path.join(requirement.directory, source))
    return kind, source, requirement.dependency.revision


def _format_requirement(requirement: Requirement) -> str:
    revision = requirement.dependency.revision
    return requirement.dependency.source + (f" ({' '.join(revision)})" if revision else "")
