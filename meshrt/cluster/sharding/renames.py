"""Detection of a sharded service that a new build has renamed without `@stored`.

Moving `Room` to another module changes its stored name. The new build would then start each key
from `init`, and the old states would be lost with their last host. A cluster may also consist of
different programs, so a service that a build lacks is not evidence of a rename by itself.
"""

from collections.abc import Collection

from meshrt.cluster.formation.bootstrap import LAUNCHED
from meshrt.cluster.sharding.services import SERVICES, Sharded
from meshrt.cluster.wire.messages import ShardView
from meshrt.cluster.wire.peer_log import PREFIX, printable
from meshrt.process.core.scheduler import scheduler
from meshrt.system import log
from meshrt.system.run_mode import RUN_MODE
from meshrt.values.panic import StartupFailure
lazy from meshrt.cluster.node.driver import Node


def check_names(node: Node, peer: str, marker: ShardView) -> None:
    """Stop a joining node with status 1 if it appears to rename a service of `peer`.

    `marker` is the peer's first one. A node that has joined only warns, because an outdated peer
    must not be able to stop it. So does a Python program or a REPL that hosts a node.
    """
    is_same_program = any(peer in plan.peers for plan in LAUNCHED)
    if (rename := _find_rename(marker.services_of(peer), is_same_program)) is None:
        return
    old, new = rename
    if not (node.is_joining and RUN_MODE.is_standalone):
        node.report(f"{new.identity} shares no states with {printable(old)}, which {peer} hosts")
        return
    old_name = old.partition("(")[0]
    remedy = f'write `@stored("{printable(old_name)}")` on the service'
    if not old.endswith(f"({new.key_type})"):
        remedy = "keep the key type, or add a service with another name and copy the states"
    refuse_build(
        f"this node cannot start, because it has the sharded service {new.identity} in place of "
        f"{printable(old)}, which {peer} hosts. To keep the states, {remedy}. To discard them, "
        "stop all nodes first"
    )


def refuse_build(text: str) -> None:
    """Log the error `text`, and stop the program with status 1. No launcher restarts it."""
    log.report("error", "mesh.node", text, prefix=PREFIX)
    RUN_MODE.forbid_restart()
    scheduler.hooks.stop(StartupFailure())


def _find_rename(hosted: Collection[str], is_same_program: bool) -> tuple[str, Sharded] | None:
    """Return a peer's service that this build lacks, and the new service that seems to replace it.

    `hosted` has the identities of the peer's services. Only in the same program can the two
    services have different names, apart from their modules.
    """
    defined = {sharded.identity for sharded in SERVICES.values()}
    added = [new for new in SERVICES.values() if new.identity not in hosted and not new.discards]
    removed = [old for old in hosted if old not in defined]
    pairs = [(old, new) for old in removed for new in added]
    for old, new in pairs:
        if _short_name(old) == _short_name(new.identity):
            return old, new
    # A peer without the role of a service does not list it, so that service need not be new.
    return next(((old, new) for old, new in pairs if is_same_program and not new.role), None)


def _short_name(identity: str) -> str:
    """Return `Room` for `Rooms.Room(String)`."""
    return identity.partition("(")[0].rpartition(".")[2]
