"""The pid of a key of a sharded service, which stays the same when the key moves.

It consists of the service, the key, and the ID that the key got in `init`. It names no node, so it
is valid on every node and in every build. Each operation on it goes to the `KeyRouter`.
"""

from typing import Any, Final, Protocol
lazy from collections.abc import Generator, Sequence

from meshrt.process.core.dead_letters import record_dead_letter
from meshrt.process.core.instrument import preemption_point
from meshrt.process.core.key_role import FOREIGN_LINK
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process, current
from meshrt.process.core.reason import NOPROC, Reason
from meshrt.process.core.run_state import RunLocal
from meshrt.values.failure import NO_PROCESS, Failure
from meshrt.values.panic import Panic


class PassiveKey(Protocol):
    """A key of this node that has no process, because it is idle or blocked."""

    @property
    def pid(self) -> KeyPid: ...

    @property
    def definition(self) -> str:
        """The qualified name of the service."""

    @property
    def title(self) -> str:
        """The service with the key, such as `Room("red")`."""

    @property
    def status(self) -> str:
        """`blocked`, or `receiving` like the process of an idle key."""


class KeyRouter(Protocol):
    """The operations on the pids of keys. Those that `Pid` has as well are described there."""

    def process_of(self, pid: KeyPid, /) -> Process | None:
        """Return the process of a key on this node, and create it if the key has none yet."""

    def node_of(self, pid: KeyPid, /) -> str:
        """Return the name of the node that has the key or should get it, or "" if none does."""

    def status_of(self, pid: KeyPid, /) -> str:
        """Return `local`, `blocked`, `ended`, or `remote` for a key that may be on another node."""

    def without_process(self) -> Sequence[PassiveKey]:
        """Return this node's keys that have no process at the moment, the blocked ones first."""

    def prepare_to_terminate(self) -> None:
        """Create the processes of the keys that have a `terminate` block."""

    def send(self, pid: KeyPid, message: object, /) -> None: ...

    def check(self, message: object, /) -> None: ...

    def admit(self, pid: KeyPid, message: object, /) -> None: ...

    def exit(self, pid: KeyPid, sender: Pid, reason: Reason, /) -> None: ...

    def monitor(self, pid: KeyPid, ref: int, watcher: Pid, /) -> None: ...

    def demonitor(self, ref: int, watcher: Pid, /) -> None: ...

    def down(self, pid: KeyPid, ref: int, target: Pid, reason: Reason, /) -> None: ...

    def call(
        self,
        me: Process,
        pid: KeyPid,
        handler: tuple[str, str, str],
        arguments: tuple[Any, ...],
        ms: int | None,
        /,
    ) -> Generator[Any, Any, tuple[Any, Failure | None]]: ...


KEY_ROUTER: Final[RunLocal[KeyRouter]] = RunLocal()
"""The router of the running program. Without one, the pid of a key is that of a dead process."""


class KeyPid(Pid):
    """The pid of the key `key` with the ID `id`. `service` is the service's stored name."""

    __slots__ = ("id", "key", "service")

    def __init__(self, service: str, key: str | int, id_: int) -> None:
        self.service = service
        self.key = key
        self.id = id_

    def __str__(self) -> str:
        key = f'"{self.key}"' if isinstance(self.key, str) else self.key
        return f"<{self.service.removeprefix('Main.')}({key}).{self.id % 1_000_000}>"

    __repr__ = __str__

    def __eq__(self, other: object) -> bool:
        return (
            isinstance(other, KeyPid)
            and other.id == self.id
            and other.key == self.key
            and other.service == self.service
        )

    def __hash__(self) -> int:
        return self.id

    def mesh_hashed_parts(self) -> tuple[str]:
        return (str(self),)

    def resolve(self) -> Pid:
        router = KEY_ROUTER.value
        return (router and router.process_of(self)) or self

    def own_process(self, function: str) -> Process:
        """Return the running process if it is this key. Otherwise panic for `function`."""
        if (me := current()).key_pid != self:
            raise Panic(f"{function}: {self} is a key, so only the key itself can pass its pid")
        return me

    @property
    def status(self) -> str:
        """The result of `KeyRouter.status_of`."""
        return "ended" if KEY_ROUTER.value is None else KEY_ROUTER.value.status_of(self)

    @property
    def is_indirect(self) -> bool:
        return True

    @property
    def maybe_alive(self) -> bool:
        return self.status != "ended"

    @preemption_point
    def send(self, message: object) -> None:
        if KEY_ROUTER.value is None:
            record_dead_letter(self, "unknown_service")
        else:
            KEY_ROUTER.value.send(self, message)

    def check(self, message: object) -> None:
        if KEY_ROUTER.value is not None:
            KEY_ROUTER.value.check(message)

    def admit(self, message: object) -> bool:
        if KEY_ROUTER.value is not None:
            KEY_ROUTER.value.admit(self, message)
        return True

    def link(self, other: Pid) -> None:
        assert isinstance(other, Process)
        other.remove_link(self)
        if (process := self.resolve()) is self:
            raise Panic(FOREIGN_LINK.format(key=self, other=other))
        process.link(other)

    def exit(self, sender: Pid, reason: Reason, *, linked: bool) -> None:
        if KEY_ROUTER.value is not None:
            KEY_ROUTER.value.exit(self, sender, reason)

    def monitor(self, ref: int, watcher: Pid) -> None:
        if KEY_ROUTER.value is None:
            watcher.down(ref, self, NOPROC)
        else:
            KEY_ROUTER.value.monitor(self, ref, watcher)

    def demonitor(self, ref: int, watcher: Pid) -> None:
        if KEY_ROUTER.value is not None:
            KEY_ROUTER.value.demonitor(ref, watcher)

    def down(self, ref: int, target: Pid, reason: Reason) -> None:
        if KEY_ROUTER.value is not None:
            KEY_ROUTER.value.down(self, ref, target, reason)

    def cast(self, handler: tuple[str, str, str], arguments: tuple[Any, ...]) -> None:
        record_dead_letter(self, "wrong_service")

    def call(
        self, me: Pid, handler: tuple[str, str, str], arguments: tuple[Any, ...], ms: int | None
    ) -> Generator[Any, Any, tuple[Any, Failure | None]]:
        assert isinstance(me, Process)
        if KEY_ROUTER.value is None:
            return None, NO_PROCESS
        return (yield from KEY_ROUTER.value.call(me, self, handler, arguments, ms))


def passive_keys() -> Sequence[PassiveKey]:
    """Return the result of `KeyRouter.without_process`, also in a program without keys."""
    return () if KEY_ROUTER.value is None else KEY_ROUTER.value.without_process()


def reject_key(pid: Pid, function: str) -> None:
    """Panic if `pid` is a key, for which `function` cannot register a name."""
    if isinstance(pid, KeyPid):
        raise Panic(f"{function}: {pid} is a key, which cannot have a name. Call it by its key")
