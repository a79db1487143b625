"""Python calls that can run in a worker, and the choice between a worker and a thread."""

from collections.abc import Generator
from typing import Any

from meshrt.process.behaviours.running_step import WorkerUse, step_of
from meshrt.process.core.process import Process
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.python.calls.awaitables import awaited
from meshrt.python.calls.thread import CallSite, in_thread
from meshrt.python.imports.name_lookup import run_setup
from meshrt.python.workers.protocol import Target
from meshrt.system import log
from meshrt.system.platforms import require_posix
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.settings import WORKERS
lazy from meshrt.python.workers.driver import current_driver

# The lazy imports of this module, for `meshrt.cluster.node.preload`.
__mesh_preload__ = ("meshrt.python.workers.driver",)


class WorkerSite(CallSite):
    """A `@python` declaration whose parameters and result are data.

    Attributes:
        names: The globals of its module.
        function: Its name in messages.
        option: "worker", "process" or "".
        has_warned: Whether the program has logged that it ignores the option "process".
        target: Its functions, from the other arguments of the constructor.
    """

    __slots__ = ("function", "has_warned", "names", "option", "target")

    def __init__(
        self,
        names: dict[str, Any],
        function: str,
        call: str,
        convert: str,
        option: str,
        packages: tuple[str, ...] = (),
    ) -> None:
        super().__init__(pins=False)
        self.names = names
        self.function = function
        self.target = Target(names["__name__"], call, convert, option == "process", packages)
        self.option = option
        self.has_warned = False


def in_worker(
    me: Process, site: WorkerSite, arguments: tuple[Any, ...]
) -> Generator[Any, Any, Any]:
    """Call a declaration with Mesh values, and return its Mesh result. Raises its exception."""
    step = step_of(me)
    # A worker does not have the code that the REPL has loaded since its fork server started.
    is_of_repl = getattr(site.names.get("__loader__"), "is_of_repl", False)
    if not (step or site.target.is_exclusive):
        return _in_node(me, site, arguments, needs_setup=False)
    if is_of_repl or not uses_workers():
        if site.target.is_exclusive and not (is_of_repl or site.has_warned):
            _warn_of_thread(site)
        return _in_node(me, site, arguments, needs_setup=True)
    require_posix(f"the Python worker process of `{site.function}`")
    use = step.workers if step else WorkerUse()
    return current_driver().call(me, use, site.function, site.target, arguments)


def uses_workers() -> bool:
    """Return whether this program sends calls to workers. A simulation never does."""
    if RUN_MODE.is_simulated:
        return False
    if (mode := WORKERS.get()) != "auto":
        return mode == "always"
    return RUN_MODE.is_standalone and not (TEST_MODE.is_active or RUN_MODE.is_debugged)


def _warn_of_thread(site: WorkerSite) -> None:
    """Log that a `:process` call gets no worker, unless the user has asked for that."""
    site.has_warned = True
    if WORKERS.get() == "auto" and not RUN_MODE.is_simulated:
        text = (
            f"`{site.function}` has the option :process, but runs in a thread in tests, under a "
            "debugger and in Python hosts, where a timeout cannot stop it and a crash stops the "
            "program. Set MESH_WORKERS to `always` for a worker, or to `never` to accept this."
        )
        log.report("warning", "mesh.python", text)


def _in_node(
    me: Process, site: WorkerSite, arguments: tuple[Any, ...], *, needs_setup: bool
) -> Generator[Any, Any, Any]:
    call = site.names[site.target.call]
    convert = site.names[site.target.convert]

    def run() -> Any:
        if needs_setup:
            run_setup()
        return convert(awaited(call(*arguments)))

    return in_thread(me, site, run)
