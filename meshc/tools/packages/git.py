"""Packages in git repositories: clones below `.mesh/deps`, each at one commit."""

from __future__ import annotations

import os
import shutil
import subprocess

from meshc.manifest.graph import Requirement
from meshc.manifest.installed import checked_out

_PLACES = {"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"}


def check_out(wish: Requirement, directory: str, commit: str | None) -> str:
    """Let `directory` be the repository that a dependency names, at a commit: the given one, or
    else the newest that the dependency allows. Gives the commit. Raises ProjectError if it cannot
    be had."""
    is_there = commit is not None and checked_out(directory) == commit and _url(wish, directory)
    if commit is not None and is_there and not has_changed(directory):
        return commit
    fresh = not _url(wish, directory)
    if fresh:
        _clone(wish, directory)
    if commit is None or not _has(wish, directory, commit):
        if not fresh:
            _git(wish, directory, "fetch", "--quiet", "--force", "--tags", "--prune", "origin")
            _git(wish, directory, "remote", "set-head", "origin", "--auto")
        commit = _wanted(wish, directory) if commit is None else commit
    _git(wish, directory, "checkout", "--quiet", "--force", "--detach", commit)
    _git(wish, directory, "clean", "--quiet", "--force", "-d")
    return commit


def has_changed(directory: str) -> bool:
    """Whether the files of a clone are others than those of its commit."""
    return bool(_run(directory, "status", "--porcelain").stdout)


def _clone(wish: Requirement, directory: str) -> None:
    """Clone beside the place first: what is there is whole."""
    part = f"{directory}.part"
    for path in (part, directory):
        shutil.rmtree(path, ignore_errors=True)
    os.makedirs(os.path.dirname(directory), exist_ok=True)
    url = wish.dependency.source
    arguments = ("clone", "--quiet", "--no-checkout", "--", url, os.path.abspath(part))
    # A relative path begins at the manifest that has it.
    _git(wish, wish.directory, *arguments)
    _git(wish, part, "config", "mesh.url", url)
    os.replace(part, directory)


def _url(wish: Requirement, directory: str) -> bool:
    """Whether the directory is a clone of the repository that is wanted."""
    if checked_out(directory) is None:
        return False
    return _run(directory, "config", "mesh.url").stdout.strip() == wish.dependency.source


def _has(wish: Requirement, directory: str, commit: str) -> bool:
    return _run(directory, "cat-file", "-e", f"{commit}^{{commit}}").returncode == 0


def _wanted(wish: Requirement, directory: str) -> str:
    """The commit that the dependency names."""
    kind, name = wish.dependency.revision or ("branch", "HEAD")
    reference = {"rev": name, "tag": f"refs/tags/{name}", "branch": f"refs/remotes/origin/{name}"}
    found = _run(directory, "rev-parse", "--verify", "--quiet", f"{reference[kind]}^{{commit}}")
    if found.returncode:
        message = f"the repository of `{wish.dependency.name}` has no {kind} `{name}`"
        raise wish.refusal(message, wish.dependency.source)
    return found.stdout.strip()


def _git(wish: Requirement, directory: str, *arguments: str) -> None:
    done = _run(directory, *arguments)
    if done.returncode:
        said = done.stderr.strip().splitlines() or ["git failed"]
        message = f"the package `{wish.dependency.name}` cannot be fetched"
        raise wish.refusal(message, said[0], f"the repository is {wish.dependency.source}")


def _run(directory: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    # Within a hook of git, its variables would lead to another repository.
    environment = {key: value for key, value in os.environ.items() if key not in _PLACES}
    environment |= {"GIT_TERMINAL_PROMPT": "0", "LC_ALL": "C"}
    try:
        return subprocess.run(
            ["git", *arguments],
            cwd=directory or None,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            check=False,
        )
    except FileNotFoundError as error:
        return subprocess.CompletedProcess(
            arguments, 127, "", f"git cannot be started: {error.strerror}"
        )
