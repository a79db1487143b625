"""Installation of conda-forge packages, for tests that need a program that may not be installed.

Packages are installed in the repository's `.programs` directory with py-rattler, a library from the
conda project.
"""

import asyncio
import fcntl
import shutil
import sys
from pathlib import Path

INSTALL_DIR = Path(__file__).parents[2] / ".programs"
CHANNEL = "https://conda.anaconda.org/conda-forge"


class Missing(Exception):
    """The packages cannot be installed. The message states the reason."""


def programs(packages: list[str], prefix: Path) -> Path:
    """Install `packages` in `prefix` if necessary, and return its `bin` directory.

    Raises:
        Missing: The packages cannot be installed.
    """
    complete = prefix / ".complete"
    prefix.parent.mkdir(parents=True, exist_ok=True)
    with prefix.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not complete.exists():
            # Remove the remains of an interrupted installation.
            shutil.rmtree(prefix, ignore_errors=True)
            _install(packages, prefix)
            complete.touch()
    return prefix / "bin"


def python_package(version: str) -> str:
    """Return the package of the regular, not free-threaded, build of a Python such as "3.15"."""
    # The names of the two builds end in `_cp315` and `_cp315t`.
    return f"python {version}.* *_cp{version.replace('.', '')}"


def _install(packages: list[str], prefix: Path) -> None:
    try:
        import rattler  # noqa: F401
    except ImportError:
        raise Missing(f"install {packages[0]}, or the Python package py-rattler") from None
    print(f"installing {', '.join(packages)} for tests in {prefix} ...", file=sys.stderr)
    try:
        asyncio.run(_install_into(prefix, packages))
    except Exception as error:
        reason = str(error).partition("\n")[0]
        raise Missing(f"install {packages[0]}; conda-forge failed: {reason}") from error


async def _install_into(prefix: Path, packages: list[str]) -> None:
    import rattler

    records = await rattler.solve(
        [CHANNEL], packages, virtual_packages=rattler.VirtualPackage.detect()
    )
    await rattler.install(records, prefix, cache_dir=INSTALL_DIR / "packages", show_progress=False)
