"""Run the smoke tests with a Windows build of CPython under Wine, against nodes on Linux.

It needs x86-64 Linux with Wine 8 or newer and GNU ld (Debian: `wine wine64 binutils`). Python comes
from conda-forge and its packages from PyPI. They are kept in `.programs`.
"""

from __future__ import annotations

import argparse
import hashlib
import os
import secrets
import shutil
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

from tests.platforms.smoke import PYTEST, running_bank
from tests.support.conda_forge import INSTALL_DIR, Missing, programs, python_package

ROOT = Path(__file__).parents[2]
CONSTRAINTS = ROOT / "scripts" / "constraints.txt"


def main() -> int:
    parser = argparse.ArgumentParser(prog="./scripts/check windows", description=__doc__)
    parser.add_argument("--python", default="3.15", metavar="VERSION", help="default: 3.15")
    parser.epilog = "Other arguments go to pytest."
    options, pytest_arguments = parser.parse_known_args()
    if missing := [name for name in ("wine", "wineserver", "ld") if not shutil.which(name)]:
        parser.error(f"{missing[0]} is missing: apt-get install wine wine64 binutils")
    try:
        home = install_python(options.python)
    except Missing as error:
        parser.exit(1, f"{parser.prog}: error: {error}\nSelect another version with --python.\n")
    with tempfile.TemporaryDirectory(prefix="mesh-wine-") as scratch:
        cookie = secrets.token_hex()
        environment = os.environ | {
            "WINEPREFIX": f"{scratch}/prefix",
            "WINEDEBUG": "-all",
            # Wine must not download Mono or Gecko, add menus, or wait in its debugger.
            "WINEDLLOVERRIDES": "mscoree=;mshtml=;winemenubuilder.exe=;winedbg.exe=",
            "WINEPATH": f"Z:{home}/Library/bin",
            "LC_ALL": "C.UTF-8",
            "PYTHONPATH": f"Z:{ROOT}",
            "MESH_CLUSTER_COOKIE": cookie,
        }
        try:
            wine(environment, "winecfg", "-v", "win10")
            with running_bank(cookie, Path(scratch, "store.db")) as environment["SMOKE_NODE"]:
                # The temporary directory is on drive C:, and the checkout on drive Z:.
                return wine(environment, home / "python.exe", *PYTEST, "-v", *pytest_arguments)
        finally:
            subprocess.run(["wineserver", "--kill"], env=environment, check=False)


def wine(environment: dict[str, str], *command: str | Path) -> int:
    """Run a Windows program, and return its exit status."""
    # Python cannot use a redirected file of Linux as a standard stream under Wine.
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with subprocess.Popen(["wine", *command], env=environment, cwd=ROOT, **pipes) as process:
        for line in process.stdout:
            print(line.decode(errors="replace").rstrip(), flush=True)
    return process.returncode


def install_python(version: str) -> Path:
    """Install Python and the dependencies for Windows if necessary, and return the directory."""
    requirements = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["dependencies"]
    key = hashlib.sha256(CONSTRAINTS.read_bytes() + repr(requirements).encode()).hexdigest()[:8]
    home = INSTALL_DIR / f"windows-{version}-{key}"
    programs([python_package(version)], home, "win-64")
    if (home / ".prepared").exists():
        return home
    packages = home / "Lib" / "site-packages"
    with tempfile.TemporaryDirectory() as tools:
        subprocess.run([sys.executable, "-m", "venv", tools], check=True)
        pip = "install -q --no-compile --only-binary :all: --platform win_amd64"
        target = "--python-version", version, "--target", packages
        # pip evaluates markers for Linux, so it would omit colorama.
        names = *requirements, "pytest", "colorama"
        subprocess.run(
            [f"{tools}/bin/pip", *pip.split(), *target, "-c", CONSTRAINTS, *names],
            check=True,
        )
    work_around_wine(home, packages)
    (home / ".prepared").touch()
    return home


def work_around_wine(home: Path, packages: Path) -> None:
    """Fill the gaps of Wine 8 that stop the dependencies. None concerns the code of Mesh."""
    # Trio starts with a check for network filters, whose socket control code Wine lacks.
    source = packages / "trio" / "_core" / "_io_windows.py"
    check = "which=WSAIoctls.SIO_BSP_HANDLE_SELECT"
    source.write_text(source.read_text().replace(check, "which=WSAIoctls.SIO_BASE_HANDLE"))
    # The Rust code of `cryptography` takes its entropy from a library that Wine lacks.
    exports = home / "bcryptprimitives.def"
    exports.write_text("EXPORTS\nProcessPrng = advapi32.SystemFunction036\n")
    library = exports.with_suffix(".dll")
    subprocess.run(["ld", "-mi386pep", "--shared", "-e0", exports, "-o", library], check=True)
    # A query of WMI aborts in Wine. Without this module, `platform` uses other sources.
    (home / "DLLs" / "_wmi.pyd").unlink(missing_ok=True)


if __name__ == "__main__":
    sys.exit(main())
