"""`meshc deps`: fetches the packages that a project depends on, of Mesh and of Python."""

from __future__ import annotations

import importlib.util
import os
import shutil
import subprocess
import sys
from collections.abc import Mapping
from contextlib import suppress

from meshc.cli.report import Reporter
from meshc.discovery import MANIFEST, ProjectError
from meshc.manifest.graph import Requirement, manifest_in, resolve
from meshc.manifest.installed import checkout_directory, release_directory
from meshc.manifest.lock import LOCK, Locked, lock_text, read_lock
from meshc.tools.packages.git import check_out, has_changed
from meshc.tools.packages.registry import ARCHIVE, SETTING, fetch, is_installed


def install(directory: str, *, update: bool = False, registry: str | None = None) -> int:
    """Fetch what the project in a directory depends on, as it is locked, or else lock it. `update`:
    lock the newest commits anew. `registry`: where published packages are. Gives the exit
    status."""
    reporter = Reporter()
    try:
        manifest = manifest_in(directory)
        if manifest is None:
            return reporter.failure(
                f"there is no {MANIFEST} in '{directory}'; `meshc init NAME` begins a project"
            )
        reporter.diagnostics(manifest.warnings)
        packages = _Packages(directory, update, registry or os.environ.get(SETTING), reporter)
        found = resolve(directory, packages.locate)
        packages.remove_others(found)
        packages.lock()
        requires = list(manifest.requires)
        for package in found.values():
            theirs = manifest_in(package)
            requires += theirs.requires if theirs is not None else ()
    except ProjectError as error:
        return reporter.refusal(error)
    if not found and not requires:
        reporter.status("No dependencies")
    elif found:
        news = (
            f"Resolved {len(found)} dependencies" if packages.changed else "Dependencies up to date"
        )
        reporter.status(news)
    return _install_python(list(dict.fromkeys(requires)), reporter) if requires else 0


class _Packages:
    """Those of one project: `found` are locked at the end, `changed` whether anything is new."""

    def __init__(self, root: str, update: bool, registry: str | None, reporter: Reporter) -> None:
        self.root = root
        self.registry = registry
        self.reporter = reporter
        self.locked = read_lock(root)
        self.update = update
        self.found: list[Locked] = []
        self.changed = False

    def locate(self, wish: Requirement) -> str:
        """The directory of a package, which is there afterwards."""
        locate = {"path": self._local, "git": self._repository, "version": self._release}
        directory, locked = locate[wish.dependency.kind](wish)
        self.found.append(locked)
        return directory

    def _local(self, wish: Requirement) -> tuple[str, Locked]:
        directory = wish.local_directory()
        return directory, Locked(wish.dependency.name, "", os.path.realpath(directory), "local")

    def _repository(self, wish: Requirement) -> tuple[str, Locked]:
        dependency = wish.dependency
        known = self.locked.get(dependency.name)
        directory = checkout_directory(self.root, dependency.name)
        keeps = known is not None and known.answers(dependency) and not self.update
        if not keeps or not os.path.isdir(directory):
            self.reporter.status(f"  Fetching {dependency.name} from {dependency.source}")
        elif has_changed(directory):
            self.restores(dependency.name)
        commit = check_out(wish, directory, known.revision if known and keeps else None)
        return directory, Locked(
            dependency.name, "", dependency.source, commit, dependency.revision
        )

    def _release(self, wish: Requirement) -> tuple[str, Locked]:
        name, version = wish.dependency.name, wish.dependency.source
        known = self.locked.get(name)
        directory = release_directory(self.root, name, version)
        is_known = known is not None and known.revision == version and os.path.isdir(directory)
        if known is not None and is_known and is_installed(directory, known):
            return directory, known
        if is_known:
            self.restores(name)
        else:
            self.reporter.status(f"  Fetching {name} {version}")
        os.makedirs(os.path.dirname(directory), exist_ok=True)
        locked = fetch(wish, directory, known, self.registry)
        self.changed = True
        # Modules of two versions would be in each other's way.
        beside = os.path.dirname(directory)
        for other in os.listdir(beside):
            path = os.path.join(beside, other)
            is_version = other.startswith(f"{name.rpartition('/')[2]}@") and os.path.isdir(path)
            if is_version and path != directory:
                _remove(path)
        return directory, locked

    def restores(self, name: str) -> None:
        """Tell that a package becomes what it was."""
        self.reporter.status(f"  Restoring {name}, which is not as it was fetched")
        self.changed = True

    def remove_others(self, needed: Mapping[str, str]) -> None:
        """Remove what was fetched before and is none of the directories `needed`, by the names of
        packages: its modules could still be imported, or would be in the way of others."""
        for name, locked in self.locked.items():
            if locked.revision == "local":
                continue
            directory = checkout_directory(self.root, name)
            if locked.sha256 is not None:
                directory = release_directory(self.root, name, locked.version)
            if needed.get(name) != directory and os.path.isdir(directory):
                _remove(directory)
                if name not in needed:
                    self.reporter.status(f"  Removed {name}, which nothing needs any more")

    def lock(self) -> None:
        """Write `mesh.lock`, if it says something else."""
        path = os.path.join(self.root, LOCK)
        text = lock_text(self.found)
        try:
            if not os.path.exists(path) or lock_text(self.locked.values()) != text:
                with open(path, "w", encoding="utf-8") as file:
                    file.write(text)
                self.changed = True
        except OSError as error:
            raise ProjectError(f"Failed to write '{path}': {error.strerror or error}") from None


def _remove(directory: str) -> None:
    """Remove a package, and the archive that it came in."""
    shutil.rmtree(directory)
    with suppress(FileNotFoundError):
        os.remove(directory + ARCHIVE)


def _install_python(requires: list[str], reporter: Reporter) -> int:
    status = subprocess.run([*_installer(), *requires], check=False).returncode
    if status:
        return reporter.failure("the Python packages could not be installed")
    reporter.status(f"Installed {len(requires)} dependencies")
    return 0


def _installer() -> list[str]:
    """The beginning of a command line that installs packages into this environment."""
    uv = shutil.which("uv")
    if importlib.util.find_spec("pip") is None and uv is not None:
        return [uv, "pip", "install", "--python", sys.executable]
    return [sys.executable, "-m", "pip", "install", "--disable-pip-version-check"]
