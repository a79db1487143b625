"""`meshc deps`: install the Mesh and Python dependencies of a project."""

import os
import shutil
from collections.abc import Mapping
from contextlib import suppress

from meshc.confinement import is_within, writable
from meshc.discovery import MANIFEST, ProjectError
from meshc.manifest.graph import Requirement, manifest_in, resolve
from meshc.manifest.installed import checkout_directory, release_directory
from meshc.manifest.lock import LOCK, Locked, lock_text, read_lock
from meshc.reporting.reporter import Reporter
from meshc.tools.packages.contents import InvalidPackage
from meshc.tools.packages.git import fetch_commit, restore_commit
from meshc.tools.packages.pip import install_requirements, requirements_of
from meshc.tools.packages.registry import (
    ARCHIVE,
    fetch_release,
    restore_release,
    without_credentials,
)
from meshrt.system import settings
from meshrt.system.atomic_files import overwrite
from meshrt.system.redaction import hide_url_credentials


def install(
    directory: str, *, update: bool = False, locked: bool = False, registry: str | None = None
) -> int:
    """Install the dependencies of the project in `directory`, and return the exit status.

    Args:
        directory: The project.
        update: Whether to lock the newest commits instead of keeping the locked ones.
        locked: Whether to reject a package that the lock file does not pin, instead of adding it.
        registry: The directory or URL of the registry. The default is `MESH_REGISTRY`.
    """
    reporter = Reporter()
    try:
        manifest = manifest_in(directory)
        if manifest is None:
            return reporter.failure(
                f"no {MANIFEST} found in '{directory}'; create a project with `meshc init NAME`"
            )
        reporter.diagnostics(manifest.warnings)
        packages = _Packages(
            directory, update, locked, registry or settings.REGISTRY.get() or None, reporter
        )
        directories = resolve(directory, packages.locate)
        requires = list(requirements_of(manifest, is_dependency=False))
        for theirs in filter(None, map(manifest_in, directories.values())):
            requires += requirements_of(theirs, is_dependency=True)
        packages.remove_others(directories)
        if not locked:
            packages.lock()
    except ProjectError as error:
        return reporter.project_error(error)
    except OSError as error:
        path = error.filename or directory
        return reporter.failure(f"Failed to write '{path}': {error.strerror or error}")
    if not directories and not requires:
        reporter.status("No dependencies")
    elif directories:
        news = (
            f"Resolved {len(directories)} dependencies"
            if packages.changed
            else "Dependencies up to date"
        )
        reporter.status(news)
    return _install_python(list(dict.fromkeys(requires)), reporter) if requires else 0


class _Packages:
    """Installer for the Mesh packages of one project.

    Attributes:
        resolved: The resolved packages, which `lock` writes to the lock file.
        changed: Whether an installed package or the lock file has changed.
    """

    def __init__(
        self, root: str, update: bool, is_frozen: bool, registry: str | None, reporter: Reporter
    ) -> None:
        self.root = root
        self.registry = registry
        self.reporter = reporter
        self.locked = read_lock(root)
        self.update = update
        self.is_frozen = is_frozen
        self.resolved: list[Locked] = []
        self.changed = False

    def locate(self, wish: Requirement) -> str:
        """Install a package if necessary, and return its directory."""
        locate = {"path": self._local, "git": self._repository, "version": self._release}
        try:
            directory, locked = locate[wish.dependency.kind](wish)
        except InvalidPackage as error:
            message = f"the package `{wish.dependency.name}` cannot be unpacked: {error}"
            raise wish.dependency_error(message, "this package") from None
        self.resolved.append(locked)
        return directory

    def _local(self, wish: Requirement) -> tuple[str, Locked]:
        directory = wish.local_directory()
        return directory, Locked(wish.dependency.name, "", os.path.realpath(directory), "local")

    def _repository(self, wish: Requirement) -> tuple[str, Locked]:
        dependency = wish.dependency
        name, source = dependency.name, hide_url_credentials(dependency.source)
        lock_entry = self.locked.get(name)
        directory = checkout_directory(self.root, name)
        commit = (
            lock_entry.revision
            if lock_entry and lock_entry.satisfies(dependency) and not self.update
            else None
        )
        if commit is None:
            self._check_not_frozen(wish)
        if commit is None or not self._report_restore(
            name, restore_commit(self.root, directory, commit)
        ):
            self.reporter.status(f"  Fetching {name} from {source}")
            commit = fetch_commit(wish, self.root, directory, commit)
            self.changed = True
        return directory, Locked(name, "", source, commit, dependency.revision)

    def _release(self, wish: Requirement) -> tuple[str, Locked]:
        name, version = wish.dependency.name, wish.dependency.source
        lock_entry = self.locked.get(name)
        directory = release_directory(self.root, name, version)
        origin = ""
        if (
            lock_entry is not None
            and lock_entry.revision == version
            and lock_entry.sha256 is not None
        ):
            lock_entry = lock_entry._replace(source=without_credentials(lock_entry.source))
            if self._report_restore(name, restore_release(self.root, directory, lock_entry)):
                return directory, lock_entry
            if not self.registry and "://" in lock_entry.source:
                # Only the lock file names this server, so the user should see it.
                origin = f" from {lock_entry.source}"
        else:
            self._check_not_frozen(wish)
            lock_entry = None
        self.reporter.status(f"  Fetching {name} {version}{origin}")
        locked = fetch_release(wish, self.root, directory, lock_entry, self.registry)
        self.changed = True
        # Remove other versions of the package, because their modules would conflict.
        beside = os.path.dirname(directory)
        for other in os.listdir(beside):
            path = os.path.join(beside, other)
            is_version = other.startswith(f"{name.rpartition('/')[2]}@") and os.path.isdir(path)
            if is_version and path != directory:
                _remove(writable(beside, other))
        return directory, locked

    def _check_not_frozen(self, wish: Requirement) -> None:
        """Raise ProjectError if the lock file must not get a new entry for `wish`."""
        if self.is_frozen:
            raise wish.dependency_error(
                f"{LOCK} does not pin the package `{wish.dependency.name}` as it is required here",
                "missing from the lock file, or changed since the last `meshc deps`",
                f"run `meshc deps` without `--locked`, and commit {LOCK}",
            )

    def _report_restore(self, name: str, had_changed: bool | None) -> bool:
        """Report the result of restoring a package, and return whether the package is installed."""
        if had_changed:
            self.reporter.status(f"  Restoring {name}, which was modified locally")
            self.changed = True
        return had_changed is not None

    def remove_others(self, needed: Mapping[str, str]) -> None:
        """Remove the locked packages that are no longer needed, so that they cannot be imported.

        `needed` maps the names of the current packages to their directories.
        """
        needed_paths = [os.path.abspath(directory) for directory in needed.values()]
        for name, locked in self.locked.items():
            if locked.revision == "local":
                continue
            if locked.sha256 is None:
                directory = checkout_directory(self.root, name)
            else:
                directory = release_directory(self.root, name, locked.revision)
            # The directory of `owner/name` lies inside that of `owner`.
            path = os.path.abspath(directory)
            is_used = any(
                is_within(path, other) or is_within(other, path) for other in needed_paths
            )
            if not is_used and os.path.isdir(directory):
                _remove(directory)
                if name not in needed:
                    self.reporter.status(f"  Removed {name}, which is no longer needed")

    def lock(self) -> None:
        """Write `mesh.lock` if its content changes. Raises ProjectError and OSError."""
        path = os.path.join(self.root, LOCK)
        text = lock_text(self.resolved)
        if not os.path.exists(path) or lock_text(self.locked.values()) != text:
            overwrite(writable(self.root, LOCK), text.encode())
            self.changed = True


def _remove(directory: str) -> None:
    """Remove a package and its downloaded archive."""
    shutil.rmtree(directory)
    with suppress(FileNotFoundError):
        os.remove(directory + ARCHIVE)


def _install_python(requires: list[str], reporter: Reporter) -> int:
    if not install_requirements(requires, reporter.status):
        return reporter.failure("the Python packages could not be installed")
    reporter.status(f"Installed {len(requires)} dependencies")
    return 0
