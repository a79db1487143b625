"""The Python imports of a program with workers, before its `main` starts.

The node imports the packages that it calls. A short-lived child runs the set-up and imports the
others, so that a faulty deployment fails at its start and not in a step.

The entry module's `__mesh_imports__` calls `prepare` before Trio starts. The node runs the set-up
too, because it logs the exceptions of its workers, and an error tracker must see them.
"""

import os
import signal
import socket
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from importlib import import_module
from select import select
from typing import Any, Final, NoReturn

from meshrt.process.core.test_mode import TEST_MODE
from meshrt.process.multicore.protocol import WorkerExited, frame, read_message
from meshrt.python.exception_mapping import export_failure, import_failure, text_of
from meshrt.python.imports.name_lookup import import_packages, run_setup, setup_name
from meshrt.python.workers.calls import uses_workers
from meshrt.system.settings import NODE_ROLES, NODE_ROLES_ONLY
from meshrt.values.panic import Panic

_IMPORT_TIMEOUT: Final = 300.0
"""The time to import one Python package, when a program tests its workers' imports before `main`.

Limit (python, seconds): The program exits with an error.
"""

Imports = tuple[tuple[str, tuple[str, ...]], ...]
"""The module and the dotted names of each of some declarations."""

_Import = tuple[dict[str, Any], str]


def prepare(
    *,
    in_node: Imports,
    elsewhere: Imports,
    names: tuple[str, ...],
    needs_setup: bool,
    by_role: tuple[tuple[str, Imports], ...] = (),
) -> None:
    """Import or check the packages of a program. Panics if an import or the set-up fails.

    Args:
        in_node: The declarations that the node calls.
        elsewhere: All declarations that are not in `in_node`.
        names: The dotted names in all declarations. Those in the imported packages must exist.
        needs_setup: Whether the node calls a package outside the standard library.
        by_role: For each role, the declarations that its steps call, and no code outside of steps.
    """
    unused = _unused_imports(by_role)
    local = _flatten(tuple(entry for entry in in_node if entry not in unused))
    remote = _flatten(tuple(entry for entry in elsewhere if entry not in unused))
    if sys.platform == "win32" or not uses_workers():
        _import_here(local, needs_setup or not TEST_MODE.is_active)
        # A test with stubbed steps needs neither their packages nor the set-up.
        if not TEST_MODE.is_active:
            _import_here(remote, needs_setup=False)
        elif not setup_name():
            with suppress(Panic):
                _import_here(remote, needs_setup=False)
        return
    local_names = {name for _, name in local}
    if setup_name() or not all(name in local_names or _is_standard(name) for _, name in remote):
        # The fork precedes the node's own imports, which may start threads.
        with _checking(_with_members(remote, names)):
            _import_here(_with_members(local, names), needs_setup)
    else:
        _import_here(_with_members(local + remote, names), needs_setup)


def _unused_imports(by_role: tuple[tuple[str, Imports], ...]) -> set[tuple[str, tuple[str, ...]]]:
    """Return the declarations that only the steps of other nodes call."""
    roles = (*NODE_ROLES.get(), *([] if NODE_ROLES_ONLY.is_enabled() else [""]))
    used = {entry for role, imports in by_role if role in roles for entry in imports}
    return {entry for _, imports in by_role for entry in imports} - used


def _flatten(imports: Imports) -> list[_Import]:
    return [(vars(import_module(module)), name) for module, names in imports for name in names]


def _with_members(imports: list[_Import], names: tuple[str, ...]) -> list[_Import]:
    """Add the names whose last component would otherwise be looked up only at the first call."""
    importers = {package: importer for importer, package in imports}
    members = [(importers.get(name.rpartition(".")[0]), name) for name in names]
    return imports + [(importer, name) for importer, name in members if importer is not None]


def _is_standard(name: str) -> bool:
    """Return whether a dotted name belongs to the standard library."""
    return name.partition(".")[0] in sys.stdlib_module_names


def _import_here(imports: list[_Import], needs_setup: bool) -> None:
    if needs_setup:
        run_setup()
    for importer, name in imports:
        import_packages(importer, [name])


@contextmanager
def _checking(imports: list[_Import]) -> Iterator[None]:
    """Try imports in a child while the block runs, and then raise the child's failure."""
    near, far = socket.socketpair()
    if not (pid := os.fork()):
        near.close()
        _run_child(far, imports)
    far.close()
    try:
        yield
        _await_verdict(near)
    finally:
        for kill in (os.kill, os.killpg):
            with suppress(OSError):
                kill(pid, signal.SIGKILL)
        near.close()
        with suppress(ChildProcessError):
            os.waitpid(pid, 0)


def _await_verdict(connection: socket.socket) -> None:
    """Read the name of each import when it starts, and then None or an exported failure."""
    message: Any = ""
    while isinstance(message, str):
        problem = f"cannot import `{message}`: the import"
        if not select([connection], [], [], _IMPORT_TIMEOUT)[0]:
            raise Panic(f"{problem} did not finish within {_IMPORT_TIMEOUT:g} seconds")
        try:
            message = read_message(connection)
        except WorkerExited:
            raise Panic(f"{problem} crashed or exited the Python process") from None
    if message is not None:
        raise import_failure(*message)


def _run_child(connection: socket.socket, imports: list[_Import]) -> NoReturn:
    name = setup_name()
    try:
        os.setpgid(0, 0)
        threading.Thread(target=_exit_with_node, args=(connection,), daemon=True).start()
        # A worker repeats the output of these imports.
        for descriptor in range(3):
            os.dup2(os.open(os.devnull, os.O_RDWR), descriptor)
        connection.sendall(frame(name))
        run_setup()
        for importer, name in imports:
            connection.sendall(frame(name))
            import_packages(importer, [name])
        connection.sendall(frame(None))
    except Panic as failure:
        connection.sendall(frame(export_failure(failure)))
    except BaseException as failure:
        panic = Panic(f"cannot import `{name}`: {text_of(failure)}")
        connection.sendall(frame(export_failure(panic)))
    finally:
        os._exit(0)


def _exit_with_node(connection: socket.socket) -> None:
    with suppress(WorkerExited):
        read_message(connection)
    os.killpg(0, signal.SIGKILL)
