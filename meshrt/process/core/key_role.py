"""The interface of a key's process for lower layers. `meshrt.cluster.sharding` implements it.

A key outlives its process when it moves. Links, timers, groups, subscriptions and sockets therefore
tell the role about themselves, so that it can take them along or close them.
"""

from typing import Any, Final, Protocol
lazy from collections.abc import Callable

from meshrt.process.core.run_state import per_run
lazy from meshrt.process.core.pid import Pid
lazy from meshrt.process.core.reason import Reason
lazy from meshrt.process.core.timers import Timer

FOREIGN_LINK: Final = (
    "cannot link {key} with {other}, because a key can be linked only with processes that it has "
    "started on its node. Use `Process.monitor`"
)
"""The message of the panic for any other link."""

ORIGINS: Final[dict[int, Any]] = per_run({})
"""For each process that is a key or that a key has started, directly or not, its `KeyPid`.

The processes are identified by their numbers.
"""


class KeyRole(Protocol):
    """The role of a key's process."""

    has_state: bool
    """Whether the key has a state. It has none during `init` and `upgrade`."""

    key: str | int

    def delete(self) -> None:
        """Stop after the current handler, unless that panics."""

    def mark_changed(self) -> None:
        """Note that the key has started a timer, and so differs from a new one."""

    def on_timer(self, message: object, /) -> None:
        """Note that one of the key's own timers sends it `message`."""

    def cancel_timer(self, name: str, /) -> None:
        """Cancel the delayed cast with the timer `name`, if there is one."""

    @property
    def can_move(self) -> bool:
        """Whether another node would take the key if this one stopped."""

    def check_link(self, other: Pid, /) -> None:
        """Panic unless the key has started `other`."""

    def on_link_failure(self, sender: Pid, reason: Reason, /) -> None:
        """Handle the crash of a linked process, which would terminate any other process."""

    def reroutes_down(self, ref: int, target: Pid, reason: Reason, /) -> bool:
        """Return False if the monitor `ref` may fire now, and otherwise let it fire later."""

    def add_timer(self, timer: Timer, /) -> None:
        """Record a timer that the key has started for another receiver."""

    def join(self, group: tuple[str, str], /) -> None:
        """Add the key to a group."""

    def leave(self, group: tuple[str, str], /) -> None:
        """Remove the key from a group, if it is a member."""

    def at_panic(self, callback: Callable[[Any], object], /) -> None:
        """Call `callback(process)` after each panic that the key survives."""

    def cancel_at_panic(self, callback: Callable[[Any], object], /) -> None:
        """Undo `at_panic`."""

    def attach(self, resource: Any, /) -> None:
        """Record a subscription or the session of a socket."""

    def detach(self, resource: Any, /) -> None:
        """Undo `attach`. Further calls do nothing."""


def key_role(process: Any) -> KeyRole | None:
    """Return the role of `process` if it is the live process of a key, and otherwise None."""
    role: KeyRole | None = process.role if getattr(process, "key_pid", None) else None
    return role
