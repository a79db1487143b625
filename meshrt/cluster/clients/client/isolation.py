"""Detection of a program that uses a name, a group or a key, but has forgotten to connect.

Names and groups also work among the processes of one program. A program is therefore *isolated*
only if nothing suggests that it has chosen this: it is neither a client nor a node, has no store,
runs no process that could answer or publish, and has never passed a message through a local group.
"""

from typing import Final

from meshrt.cluster.clients.client.current import IS_SERVER, is_client, may_become_client
from meshrt.process.core.entity_runtime import is_node_or_host
from meshrt.process.core.process import PROCESSES, Process
from meshrt.process.core.run_state import RunLocal, per_run
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.settings import CONNECT, STORE
from meshrt.values.panic import NoStorePanic

IS_LOCAL: Final[RunLocal[bool]] = RunLocal()
"""Whether Python code has started this run explicitly, or has used a local group."""

# The processes that only serve a subscription of Python code.
_passive: Final[set[Process]] = per_run(set())


def mark_passive(process: Process) -> None:
    """Record that a process neither publishes nor has a name."""
    _passive.add(process)
    process.at_exit(_passive.discard)


def reject_if_isolated(problem: str, caller: Process | None = None) -> None:
    """Panic if the program is isolated, apart from the process `caller`.

    Any thread may call this. A Python caller gets `NotConnected`.
    """
    if IS_LOCAL.value or RUN_MODE.is_standalone or TEST_MODE.is_active or is_client():
        return
    if STORE.is_set() or is_node_or_host():
        return
    # A message may be on its way through the process of a subscription.
    is_idle = all(
        process is caller or (process in _passive and not process.unread)
        for process in [*PROCESSES.values()]
    )
    if is_idle and not IS_LOCAL.value:
        raise NoStorePanic(
            f"{problem}, because this Python program is not connected to a cluster and runs no "
            f'processes. Call `meshrt.python.connect("host:4370")` or set {CONNECT}. To use only '
            "local processes, start them first, or use `with meshrt.python.running():`"
        )


def require_local_keys() -> None:
    """Panic if the keys of sharded services would run in a program that may be a client."""
    # Running processes do not count, because a misplaced key would cause no other error.
    if IS_LOCAL.value or IS_SERVER.value or TEST_MODE.is_active or is_node_or_host():
        return
    if RUN_MODE.is_hosted and not (RUN_MODE.is_standalone or STORE.is_set()):
        raise NoStorePanic(
            "this Python program is not connected to a cluster. To use the cluster's sharded "
            f'services, call `meshrt.python.connect("host:4370")` or set {CONNECT}. To run their '
            "keys in this program, use `with meshrt.python.running():`"
        )
    if may_become_client() or (RUN_MODE.is_standalone and CONNECT.is_set()):
        raise NoStorePanic(
            f"this program has code that starts a client, or {CONNECT} is set, so it does not run "
            "the keys of sharded services by default. Call `Node.start_client_from_env()` or "
            "`Node.start_from_env()` first"
        )
