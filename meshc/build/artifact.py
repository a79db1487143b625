"""Build artifacts: `.pyc` modules and a single executable file.

The executable is a short shell script followed by a zip archive. Python reads a zip archive from
its end, and ignores the script. The shell runs the script, which finds a Python interpreter and
`exec`s it on the same file. It tries `$MESH_PYTHON`, then the interpreter that built the file, then
those on `PATH`.

The archive holds the program's modules as sourceless `.pyc` files in `mesh/`. Its `__main__.py`
prints an explanation if the Python version is wrong, or if `meshrt` is missing or has another
version. `import mesh` checks the version of `meshrt` too.

The same files are also written unpacked to `target/NAME`, beside the sources. `python target/NAME`
runs the program, and Python programs can import its modules from there.
"""

import marshal
import os
import shutil
import sys
import zipfile
from collections.abc import Sequence
from importlib.util import MAGIC_NUMBER
from io import BytesIO
from shlex import quote
from types import CodeType

from meshc import __version__
from meshc.build.pipeline import package_text
from meshc.build.program import ENTRY_MODULE, Program
from meshc.confinement import writable
from meshc.discovery import ProjectError
from meshrt.system.atomic_files import write_atomically
from meshrt.system.loading.loader import PACKAGE, PYTHON_ATTRIBUTE
from meshrt.system.loading.module_aliases import alias_code, aliases
from meshrt.system.ownership import is_shared

_MAIN = """\
# A compiled Mesh program. The modules beside this file are sourceless byte code.
import sys

BUILT_FOR = {version!r}

if sys.version_info[:2] != BUILT_FOR:
    sys.exit(
        "error: this program was built for Python %d.%d, but %s is Python %d.%d; "
        "set MESH_PYTHON to a matching Python, or rebuild the program"
        % (BUILT_FOR + (sys.executable,) + tuple(sys.version_info[:2]))
    )
try:
    from meshrt import check_build

    check_build({mesh_version!r})
    if __name__ == "__main__":
        from meshrt.system import restart_signal

        restart_signal.defer()
    from meshrt.system.loading.loader import install_built, reload_built
    from meshrt.program.startup import finish, start
except ImportError as problem:
    sys.exit(
        "error: %s cannot load the Mesh runtime (%s); install it there with pip, or set "
        "MESH_PYTHON to a Python that has it. If Mesh was upgraded, build the program again"
        % (sys.executable, problem)
    )
install_built(__file__, {paths!r}, {packages!r})
if __name__ == "__main__":
    reload = lambda: reload_built(__file__)
    sys.exit(finish(start({entry!r}, uses_processes={uses_processes!r}, reload=reload)))
"""

_PACKAGE_HEADER = """\
__mesh_version__ = {mesh_version!r}
__import__("meshrt").check_build(__mesh_version__)
"""

_SHELL_SCRIPT = """\
#!/bin/sh
# A Mesh program for Python {major}.{minor}: this shell script, then a zip archive.
# SIGUSR2 must not kill a launcher that is starting. Python has yet to read the program.
trap '' USR2
built={built}
case ${{MESH_PYTHON:-}} in *[![:space:]]*) exec "$MESH_PYTHON" "$0" "$@" ;; esac
if [ -x "$built" ]{guard}; then exec "$built" "$0" "$@"; fi
for python in python{major}.{minor} python3 python; do
    if "$python" -Pc 'import sys, meshrt; sys.exit(sys.version_info[:2] != ({major}, {minor}))' \\
        > /dev/null 2>&1; then exec "$python" "$0" "$@"; fi
done
echo "error: no Python {major}.{minor} with the Mesh runtime was found; set MESH_PYTHON" >&2
exit 1
"""

_EPOCH = (1980, 1, 1, 0, 0, 0)


def files_of(program: Program, packages: Sequence[str] = ()) -> dict[str, bytes]:
    """Return the contents of a program's `.pyc` files and `__main__.py`, keyed by path.

    The files include the modules' aliases (`meshrt.system.loading.module_aliases`). A module that
    has submodules becomes the `__init__.pyc` of its directory. `packages` are the directories of
    the program's dependencies, relative to the project, in which it also looks for Python modules.
    """
    codes = {alias: alias_code(name) for alias, name in aliases(program.codes).items()}
    codes.update(program.codes)
    codes[PACKAGE] = _package_code(program)
    names = set(codes)
    parents = {PACKAGE}
    for name in names:
        parts = name.split(".")
        parents.update(".".join(parts[:n]) for n in range(1, len(parts)))
    empty = compile("", "<package>", "exec", dont_inherit=True)
    files: dict[str, bytes] = {}
    paths: dict[str, str] = {}
    for name in sorted(names | parents):
        paths[name] = name.replace(".", "/") + ("/__init__.pyc" if name in parents else ".pyc")
        files[paths[name]] = pyc(codes.get(name, empty))
    files["__main__.py"] = _MAIN.format(
        version=tuple(sys.version_info[:2]),
        mesh_version=__version__,
        paths={name: path for name, path in paths.items() if name in program.codes},
        packages=list(packages),
        entry=ENTRY_MODULE,
        uses_processes=program.uses_processes,
    ).encode()
    return files


def _package_code(program: Program) -> CodeType:
    """Return the code of the package `mesh`, preceded by a check of the runtime's version."""
    attributes: dict[str, object] = {}
    # The linker's code only assigns constants, and defines a function for the set-up.
    exec(program.codes.get(PACKAGE, ""), {}, attributes)
    attributes.pop("__mesh_setup__", None)
    if isinstance(setup := attributes.get(PYTHON_ATTRIBUTE), tuple):
        # The project's path would name an unrelated directory where the build runs.
        attributes[PYTHON_ATTRIBUTE] = "", *setup[1:]
    text = _PACKAGE_HEADER.format(mesh_version=__version__) + package_text(attributes)
    return compile(text, "<package>", "exec", dont_inherit=True)


def pyc(code: CodeType) -> bytes:
    """Serialize code as a sourceless `.pyc` file.

    The header follows PEP 552. All of its fields except the magic number are zero.
    """
    return MAGIC_NUMBER + bytes(12) + marshal.dumps(code)


def default_output(path: str) -> str:
    """Return the default path of the executable for `meshc build PATH`.

    For a directory, the executable is inside it and named after the last component of `path`, or
    `output` if `path` ends in no name. For a file, it is `path` without the extension.
    """
    if path.endswith(".mpl") and os.path.isfile(path):
        return path.removesuffix(".mpl")
    return os.path.join(path, _last_part(path) or "output")


def real_name_output(path: str) -> str | None:
    """Return a second output path, named after the real directory, if `path` is `.` or `..`."""
    if os.path.isdir(path) and not _last_part(path):
        name = os.path.basename(os.path.realpath(path))
        return os.path.join(path, name) if name else None
    return None


def _last_part(path: str) -> str:
    parts = [part for part in path.replace(os.sep, "/").split("/") if part not in ("", ".")]
    return parts[-1] if parts and parts[-1] != ".." else ""


def unpacked_directory(path: str, output: str) -> str:
    """Return the directory for the unpacked modules: `target/NAME` in the project, or beside the
    file. Raises ProjectError if the path passes through a link."""
    base = path if os.path.isdir(path) else os.path.dirname(path)
    return writable(base, "target", os.path.basename(output))


def write_runnable(program: Program, output: str, packages: Sequence[str] = ()) -> None:
    """Write the executable atomically. See `files_of` for `packages`. Raises ProjectError."""
    archive = BytesIO()
    with zipfile.ZipFile(archive, "w", zipfile.ZIP_STORED) as target:
        for path, data in files_of(program, packages).items():
            # A fixed timestamp keeps builds reproducible.
            target.writestr(zipfile.ZipInfo(path, _EPOCH), data)
    script = _SHELL_SCRIPT.format(
        built=quote(sys.executable),
        guard=_ownership_guard(sys.executable),
        major=sys.version_info.major,
        minor=sys.version_info.minor,
    ).encode("utf-8", "surrogateescape")
    if os.path.isdir(output):
        raise ProjectError(f"cannot write '{output}': a directory with that name exists")
    try:
        write_atomically(output, script + archive.getvalue(), 0o777)
    except OSError as error:
        raise ProjectError(f"cannot write '{output}': {error.strerror or error}") from None


def write_unpacked(program: Program, folder: str) -> None:
    """Write the program's files to `folder`, replacing those of an earlier build."""
    try:
        shutil.rmtree(writable(folder, "mesh"), ignore_errors=True)
        for path, data in files_of(program).items():
            full = writable(folder, path)
            os.makedirs(os.path.dirname(full), exist_ok=True)
            with open(full, "wb") as file:
                file.write(data)
    except OSError as error:
        raise ProjectError(f"cannot write '{folder}': {error.strerror or error}") from None


def _ownership_guard(python: str) -> str:
    """Return the shell conditions under which the script may trust the path `python`.

    Once an environment in a directory such as `/tmp` is gone, any user can recreate its path.
    """
    guard = ""
    path = python
    while (parent := os.path.dirname(path)) != path:
        if os.path.isdir(parent) and is_shared(os.stat(parent)):
            guard += f" && [ -O {quote(path)} ] && [ ! -L {quote(path)} ]"
        path = parent
    return guard
