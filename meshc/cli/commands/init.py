"""`meshc init`: create a project from the templates in `meshc/cli/templates`."""

import os
import re
import sys
from json import dumps
from pathlib import Path

from meshc.discovery import MANIFEST
from meshc.manifest.schema import is_name
from meshc.reporting.reporter import Reporter
from meshrt.system.terminal import escape_controls

TEMPLATES = Path(__file__).parent.with_name("templates")
CLUSTER = "cluster"
TODO_API = "todo-api"
DURABLE = "durable"
KUBERNETES = "kubernetes"
FOLDERS = {CLUSTER: ["cluster"], DURABLE: ["durable"], TODO_API: ["container", "todo_api"]}
"""The folders in `TEMPLATES` that each value of `--template` adds to `common`."""
DEPLOY_FOLDERS = {None: [], "docker": ["container"], KUBERNETES: ["container", KUBERNETES]}
"""The folders that each value of `--deploy` adds."""
KUBERNETES_NAME = r"[a-z]([a-z0-9-]{0,55}[a-z0-9])?"
"""An RFC 1035 label that leaves room for the suffix `-nodes` of the headless Service."""
NAME = "PROJECT_NAME"
"""The placeholder for the project name in template files."""


def create(
    name: str, clustered: bool, template: str | None, database: str | None, deploy: str | None
) -> int:
    """Create a project in the new directory `name`, and return the exit status.

    Nothing is written if the directory exists or the options conflict.
    """
    reporter = Reporter()
    problem = _option_error(clustered, template, database, deploy)
    if problem is None and os.path.lexists(name):
        problem = f"Directory '{name}' already exists"
    if template in FOLDERS:
        folders = [*FOLDERS[template], *(["todo_postgres"] if database == "postgres" else [])]
        kind = f"{template} project"
    elif clustered:
        folders, kind = ["clustered"], "clustered project"
    else:
        folders, kind = ["plain"], "project"
    folders = ["common", *DEPLOY_FOLDERS[deploy], *folders]
    if (template, deploy) == (DURABLE, KUBERNETES):
        folders.append("workers")
    project_name = os.path.basename(os.path.abspath(name))
    problem = problem or _name_error(project_name, folders)
    if problem is not None:
        return reporter.failure(problem)
    try:
        _copy(folders, name)
    except OSError as error:
        return reporter.failure(
            f"Failed to write '{error.filename or name}': {error.strerror or error}"
        )
    sys.stdout.write(f"Created {kind} '{escape_controls(name)}'\n")
    if not is_name(project_name):
        reporter.status(
            f"note: other projects cannot depend on a package named '{project_name}'; "
            "set a valid name, "
            f"such as `shapes`, in {MANIFEST}"
        )
    return 0


def _option_error(
    clustered: bool, template: str | None, database: str | None, deploy: str | None
) -> str | None:
    """Return an error message if the options are invalid or conflict."""
    if template is not None and template not in FOLDERS:
        return f"unknown template '{template}'; the templates are {', '.join(FOLDERS)}"
    is_cluster = template in (CLUSTER, DURABLE)
    if deploy == KUBERNETES and not is_cluster:
        return f"`--deploy {KUBERNETES}` needs `--template {CLUSTER}` or `--template {DURABLE}`"
    if clustered and is_cluster:
        return (
            f"`meshc init --clustered` cannot be combined with `--template {template}`: "
            "remove `--clustered`, because this template already runs as a cluster"
        )
    if database is not None and is_cluster:
        return (
            f"`--db` cannot be combined with `--template {template}`: remove `--db`. The "
            "environment variable MESH_STORE selects the database of entities and workflows"
        )
    if clustered and template is not None:
        return (
            f"`meshc init --clustered` cannot be combined with `--template {TODO_API}`: "
            f"use `--template {TODO_API} --db postgres` for a clustered service"
        )
    if database is not None and template is None:
        return (
            f"`--db` is only supported with `--template {TODO_API}`; "
            "sqlite stays the local default there"
        )
    return None


def _name_error(name: str, folders: list[str]) -> str | None:
    """Return an error message if `name` is not a valid name for a project from these templates."""
    if not name.isprintable():
        return f"the name {name!r} contains unprintable characters"
    inside = {path.name for folder in folders for path in (TEMPLATES / folder).iterdir()}
    if name in {MANIFEST, "target", *inside}:
        return (
            f"a project cannot be called '{name}': `meshc build` names the executable after the "
            "project, and that name is already used by another file or directory"
        )
    if KUBERNETES in folders and not re.fullmatch(KUBERNETES_NAME, name):
        return (
            f"this project cannot be called '{name}', because its Kubernetes objects are "
            "named after it: use at most 57 lowercase letters, digits and hyphens that start "
            "with a letter and do not end with a hyphen, such as `my-shop`"
        )
    return None


def _copy(folders: list[str], directory: str) -> None:
    """Write a manifest and copy the templates. Files in later folders override earlier ones."""
    root = Path(directory)
    name = root.resolve().name
    root.mkdir(parents=True)
    # A JSON string is also a valid TOML string.
    manifest = (
        f"[package]\nname = {dumps(name, ensure_ascii=False)}\n"
        'version = "0.1.0"\n\n[dependencies]\n'
    )
    (root / MANIFEST).write_text(manifest, encoding="utf-8", newline="\n")
    for folder in folders:
        for source in sorted((TEMPLATES / folder).rglob("*")):
            if source.is_file():
                target = root / source.relative_to(TEMPLATES / folder)
                target.parent.mkdir(parents=True, exist_ok=True)
                text = source.read_text(encoding="utf-8")
                target.write_text(text.replace(NAME, name), encoding="utf-8", newline="\n")
                target.chmod(source.stat().st_mode & 0o777 | 0o600)
