"""The protocol for links and monitors between local and remote processes.

Each session records its links and monitors in a `SessionLinks`, which is discarded with the
session. If the target's node is not connected, or is a different incarnation, the exit signal or
DOWN message is generated locally and immediately.
"""

from collections.abc import Callable
from typing import Protocol

from meshrt.cluster.state.effects import (
    NOCONNECTION,
    NOPROC,
    AddLink,
    AddMonitor,
    DropLink,
    DropMonitor,
    Emit,
    SignalDown,
    SignalExit,
    Transmit,
)
from meshrt.cluster.state.session import Session
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import (
    Demonitor,
    Exit,
    Link,
    Monitor,
    MonitorExit,
    Unlink,
    Unlinked,
    WireReason,
)


class Home(Protocol):
    """The part of the cluster state that links use."""

    name: str
    creation: int
    alive: Callable[[int], bool]

    def session_with(self, pid: PidTriple) -> Session | None:
        """Return the session with the node and incarnation of `pid`, or None."""

    def own_pid(self, number: int) -> PidTriple:
        """Return the triple of the local process `number`."""


class Links:
    """The links and monitors with all other nodes."""

    def __init__(self, emit: Emit, home: Home) -> None:
        self._emit = emit
        self._home = home

    def link(self, number: int, pid: PidTriple) -> None:
        """Link the local process `number` to `pid`."""
        session = self._home.session_with(pid)
        if session is None:
            reason = NOPROC if pid.node == self._home.name else NOCONNECTION
            self._emit(SignalExit(number, pid, reason, True))
        elif session.links.add_link(number, pid.number):
            self._emit(Transmit(session.connection, Link(self._home.own_pid(number), pid)))

    def unlink(self, number: int, pid: PidTriple) -> None:
        """Unlink the local process `number` from `pid`."""
        session = self._home.session_with(pid)
        id_ = None if session is None else session.links.unlink(number, pid.number)
        if session is not None and id_ is not None:
            local_pid = self._home.own_pid(number)
            self._emit(Transmit(session.connection, Unlink(local_pid, pid, id_)))

    def exit(self, number: int, pid: PidTriple, reason: WireReason, linked: bool) -> None:
        """Send an exit signal from the local process `number` to `pid`."""
        session = self._home.session_with(pid)
        if session is None:
            return
        if linked and not session.links.drop_link(number, pid.number):
            return
        signal = Exit(self._home.own_pid(number), pid, reason, linked)
        self._emit(Transmit(session.connection, signal))

    def monitor(self, number: int, ref: int, pid: PidTriple) -> None:
        """Create the monitor `ref` from the local process `number` to `pid`."""
        session = self._home.session_with(pid)
        if session is None:
            reason = NOPROC if pid.node == self._home.name else NOCONNECTION
            self._emit(SignalDown(number, ref, pid, reason))
            return
        session.links.watching[ref] = (number, pid.number)
        self._emit(Transmit(session.connection, Monitor(self._home.own_pid(number), pid, ref)))

    def demonitor(self, number: int, ref: int, pid: PidTriple) -> None:
        """Remove the monitor `ref` from the local process `number` to `pid`."""
        session = self._home.session_with(pid)
        if session is not None and session.links.watching.pop(ref, None) is not None:
            self._emit(
                Transmit(session.connection, Demonitor(self._home.own_pid(number), pid, ref))
            )

    def down(self, number: int, ref: int, watcher: PidTriple, reason: WireReason) -> None:
        """Notify `watcher`, which holds the monitor `ref`, that the local process `number`
        exited.
        """
        session = self._home.session_with(watcher)
        watched = session.links.watched if session is not None else {}
        if session is not None and watched.pop((watcher.number, ref), None) is not None:
            exit_ = MonitorExit(self._home.own_pid(number), watcher, ref, reason)
            self._emit(Transmit(session.connection, exit_))

    def receive(
        self,
        session: Session,
        message: Link | Unlink | Unlinked | Exit | Monitor | Demonitor | MonitorExit,
    ) -> None:
        """Handle a link or monitor message from a peer.

        It is ignored unless it comes from one of the peer's own processes. A target in another
        incarnation of this node is treated as dead.
        """
        links = session.links
        match message:
            case MonitorExit():
                remote, local = message.target, message.watcher
            case Monitor() | Demonitor():
                remote, local = message.watcher, message.target
            case _:
                remote, local = message.sender, message.target
        if (remote.node, remote.creation) != (session.name, session.creation):
            return
        is_local = local.node == self._home.name and local.creation == self._home.creation
        number = local.number
        match message:
            case Link():
                if not is_local or not self._home.alive(number):
                    noproc_exit = Exit(local, remote, NOPROC, True)
                    self._emit(Transmit(session.connection, noproc_exit))
                elif links.link_of_peer(number, remote.number):
                    self._emit(AddLink(number, remote))
            case Unlink(id=id_):
                # The acknowledgement must precede any other signal from this process to the remote
                # one.
                self._emit(Transmit(session.connection, Unlinked(local, remote, id_)))
                if is_local and links.drop_link(number, remote.number):
                    self._emit(DropLink(number, remote))
            case Unlinked(id=id_):
                links.on_unlink_ack(number, remote.number, id_)
            case Exit(reason=reason, linked=linked):
                if is_local and (not linked or links.drop_link(number, remote.number)):
                    self._emit(SignalExit(number, remote, reason, linked))
            case Monitor(ref=ref):
                if is_local and self._home.alive(number):
                    # Ignore a reference that is already in use for another process.
                    if links.watched.setdefault((remote.number, ref), number) == number:
                        self._emit(AddMonitor(number, ref, remote))
                else:
                    gone_too = MonitorExit(local, remote, ref, NOPROC)
                    self._emit(Transmit(session.connection, gone_too))
            case Demonitor(ref=ref):
                watched = links.watched.pop((remote.number, ref), None)
                if watched is not None:
                    self._emit(DropMonitor(watched, ref, remote))
            case MonitorExit(ref=ref, reason=reason):
                if links.watching.get(ref) == (number, remote.number):
                    del links.watching[ref]
                    self._emit(SignalDown(number, ref, remote, reason))

    def session_closed(self, session: Session) -> None:
        """Break all links and monitors with the peer, with the reason `noconnection`."""
        links = session.links
        for local, remote in sorted(links.linked):
            self._emit(SignalExit(local, session.triple(remote), NOCONNECTION, True))
        for ref, (local, remote) in links.watching.items():
            self._emit(SignalDown(local, ref, session.triple(remote), NOCONNECTION))
        for (remote, ref), local in links.watched.items():
            self._emit(DropMonitor(local, ref, session.triple(remote)))
