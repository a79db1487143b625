"""`meshc init`: a new project, copied from the folders of `meshc/cli/templates`."""

from __future__ import annotations

import os
import sys
from json import dumps
from pathlib import Path

from meshc.cli.report import Reporter
from meshc.discovery import MANIFEST
from meshc.manifest.schema import is_name
from meshrt.system.terminal import escape_controls

TEMPLATES = Path(__file__).parent.with_name("templates")
TODO_API = "todo-api"
NAME = "PROJECT_NAME"
"""Stands for the project's name in the files of templates."""


def create(name: str, clustered: bool, template: str | None, database: str | None) -> int:
    """Make the directory `name` with a project in it; gives the exit status. Nothing is written if
    the directory exists, or if the options do not go together."""
    reporter = Reporter()
    problem = _contradiction(clustered, template, database)
    if problem is None and os.path.lexists(name):
        problem = f"Directory '{name}' already exists"
    if template is not None:
        folders = ["todo_api", *(["todo_postgres"] if database == "postgres" else [])]
        kind = f"{TODO_API} project"
    elif clustered:
        folders, kind = ["clustered"], "clustered project"
    else:
        folders, kind = ["plain"], "project"
    own = os.path.basename(os.path.abspath(name))
    problem = problem or _unfit(own, folders)
    if problem is not None:
        return reporter.failure(problem)
    try:
        _copy(folders, name)
    except OSError as error:
        return reporter.failure(
            f"Failed to write '{error.filename or name}': {error.strerror or error}"
        )
    sys.stdout.write(f"Created {kind} '{escape_controls(name)}'\n")
    if not is_name(own):
        reporter.status(
            f"note: no other project can depend on a package called '{own}'; "
            f"{MANIFEST} may give it a name such as `shapes`"
        )
    return 0


def _contradiction(clustered: bool, template: str | None, database: str | None) -> str | None:
    """Why the options do not go together, if they do not."""
    if template is not None and template != TODO_API:
        return f"there is no template '{template}'; there is {TODO_API}"
    if clustered and template is not None:
        return (
            f"`meshc init --clustered` cannot be combined with `--template {TODO_API}`: "
            f"`--template {TODO_API} --db postgres` makes a service for several machines"
        )
    if database is not None and template is None:
        return (
            f"`--db` is only supported with `--template {TODO_API}`; "
            "sqlite stays the local default there"
        )
    return None


def _unfit(own: str, folders: list[str]) -> str | None:
    """Why a project made of these templates cannot have that name, if it cannot."""
    if not own.isprintable():
        return f"the name {own!r} has characters that cannot be shown"
    inside = {path.name for folder in folders for path in (TEMPLATES / folder).iterdir()}
    if own in {MANIFEST, "target", *inside}:
        return (
            f"a project cannot be called '{own}': `meshc build` writes the program to a file of "
            "its name, and there is something else there"
        )
    return None


def _copy(folders: list[str], directory: str) -> None:
    """Write the files of templates, and a manifest. What a later folder has replaces what an
    earlier one has."""
    root = Path(directory)
    name = root.resolve().name
    root.mkdir(parents=True)
    # A text in JSON is one in TOML.
    manifest = (
        f"[package]\nname = {dumps(name, ensure_ascii=False)}\n"
        'version = "0.1.0"\n\n[dependencies]\n'
    )
    (root / MANIFEST).write_text(manifest, encoding="utf-8")
    for folder in folders:
        for source in sorted((TEMPLATES / folder).rglob("*")):
            if source.is_file():
                target = root / source.relative_to(TEMPLATES / folder)
                target.parent.mkdir(parents=True, exist_ok=True)
                text = source.read_text(encoding="utf-8")
                target.write_text(text.replace(NAME, name), encoding="utf-8")
                target.chmod(source.stat().st_mode & 0o777 | 0o600)
