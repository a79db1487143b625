"""Discovery of the PostgreSQL server binaries, from the system or from conda-forge."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

from tests.support.conda_forge import INSTALL_DIR, programs


def find(user: str | None, spare: Path) -> Path:
    """Return a folder with `initdb` and `postgres` that `user` can run (None: the current user).

    If `user` cannot read the project's copy, as in a checkout owned by root, install another copy
    under `spare`. Raises `Missing`.
    """
    for folder in _system_folders():
        if _works(folder, user):
            return folder
    installed = programs(["postgresql"], INSTALL_DIR / "postgres")
    if not _works(installed, user):
        installed = programs(["postgresql"], spare / "postgres")
    return installed


def _system_folders() -> Iterator[Path]:
    found = shutil.which("postgres")
    if found is not None:
        yield Path(found).resolve().parent
    yield from sorted(Path("/usr/lib/postgresql").glob("*/bin"), reverse=True)


def _works(folder: Path, user: str | None) -> bool:
    try:
        for name in ("initdb", "postgres"):
            command = [folder / name, "--version"]
            subprocess.run(command, user=user, check=True, capture_output=True, cwd="/")
    except OSError, subprocess.CalledProcessError:
        return False
    return True


if __name__ == "__main__":
    print(find("nobody" if os.getuid() == 0 else None, INSTALL_DIR))
