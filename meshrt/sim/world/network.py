"""The in-memory network: TCP between the machines.

The objects here behave like non-blocking sockets, so everything above them is the real code: the
listener, the handshake, the framing, the codec, the transport and HTTP. TLS is reduced to one round
trip. Bytes are never reordered or duplicated, and only a reset loses any.
"""

import errno
import os
import socket
import ssl
from collections import deque
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from functools import cache
from itertools import count
from typing import Any, ClassVar, Final

import trio
from trio.lowlevel import ParkingLot

from meshrt.sim import addresses, patches
from meshrt.sim.kernel import Incarnation, sim
from meshrt.sim.results import TEST
from meshrt.system import settings

BUFFER_SIZE: Final = 256 * 1024
"""The data that one direction of a simulated connection holds, in flight or unread.

Limit (simulation, bytes): The sender waits, as it does for a full TCP buffer.
"""

_SYN_RETRY: Final = 1.0
_FIRST_EPHEMERAL_PORT: Final = 32768
_EPHEMERAL_PORTS: Final = 28000
# The listener checks that a connection starts with this TLS record type.
_HELLO: Final = b"\x16"
_CERTIFICATE: Final = b"simulated"


@dataclass(eq=False)
class Cut:
    """A call of `Sim.partition` or `Sim.cut` in effect. `has_struck` once it has held data."""

    function: str
    arguments: tuple[Any, ...]
    has_struck: bool = False

    def blocks(self, source: str, target: str, spares_test: bool) -> bool:
        """Return whether data from the machine `source` to the machine `target` must wait.

        With `spares_test`, the test's machine is on both sides of a partition.
        """
        if self.function == "cut":
            return self.arguments == (source, target)
        side = self.arguments[0]
        is_spared = spares_test and TEST in (source, target)
        return (source in side) != (target in side) and not is_spared

    def __str__(self) -> str:
        if self.function == "cut":
            return "cut " + " -> ".join(self.arguments)
        return "partition " + ", ".join(self.arguments[0])


CUTS: Final[list[Cut]] = []
"""The cuts that are in effect. The data that they block waits for `retransmit`."""

_listeners: Final[list[Listener]] = []
_numbers: Final = count(3)
# The open connected sockets, and the number of segments that cuts hold for each socket.
_connected: Final[dict[Socket, None]] = {}
_held: Final[dict[Socket, int]] = {}


def retransmit() -> None:
    """Send the held segments again, because some of the `CUTS` have been removed."""
    for sock, segments in _held.items():
        for _ in range(segments):
            sock.schedule_arrival()
    _held.clear()


def break_connections(first: str, other: str) -> int:
    """Break all connections between two machines at both ends, and return the number of sockets."""
    links = (first, other), (other, first)
    sockets = [sock for sock in _connected if (sock.owner.name, sock.peer.owner.name) in links]
    for sock in sockets:
        sock.break_connection()
    return len(sockets)


def _is_cut(source: str, target: str, kind: type[Socket]) -> bool:
    """Return whether a segment must wait, and count the cuts that hold it as having struck."""
    if not CUTS:
        return False
    blocking = [cut for cut in CUTS if cut.blocks(source, target, kind.spares_test)]
    for cut in blocking:
        if not cut.has_struck:
            cut.has_struck = True
            sim.coverage.struck[cut.function] += 1
    return bool(blocking)


_stream: Final = cache(sim.stream)


def _delay(source: str, target: str) -> float:
    """Return a delay of 0.2 to 20 ms. Half of them are below 0.4 ms."""
    return float(0.0002 * 100 ** (_stream("link", source, target).random() ** 3))


def _error(number: int) -> OSError:
    return OSError(number, os.strerror(number))


class FileNumber(int):
    """A file descriptor number, which leads to its socket because the reactor waits by number."""

    descriptor: _Descriptor


class _Descriptor:
    """A socket of the incarnation `owner`, with the tasks that wait for it."""

    def __init__(self, owner: Incarnation) -> None:
        self.owner = owner
        self.closed = False
        self.readers, self.writers = ParkingLot(), ParkingLot()
        self._number = FileNumber(next(_numbers))
        self._number.descriptor = self
        owner.resources.append(self)

    def is_readable(self) -> bool:
        raise NotImplementedError

    def fileno(self) -> int:
        return -1 if self.closed else self._number

    def setsockopt(self, *_option: object) -> None:
        """Do nothing. The socket never blocks and never delays a write."""

    setblocking = setsockopt

    def getsockopt(self, *_option: object) -> bytes:
        """Fail, because there is no kernel to ask."""
        raise _error(errno.ENOPROTOOPT)

    def wake(self, tasks: ParkingLot) -> None:
        if tasks:
            self.owner.post(tasks.unpark_all)

    def close(self) -> None:
        self.closed = True
        self.wake(self.readers)
        self.wake(self.writers)
        if self.owner.alive:
            self.owner.resources.remove(self)

    async def wait(self, tasks: ParkingLot, is_ready: bool) -> None:
        await (trio.lowlevel.checkpoint() if is_ready or self.closed else tasks.park())
        if self.closed:
            raise trio.ClosedResourceError


class Socket(_Descriptor):
    """One end of a connection, with the methods of `ssl.SSLSocket` that `TlsStream` uses."""

    peer: Socket

    spares_test: ClassVar[bool] = True
    """Whether partitions leave the connections of the test's machine alone."""

    def __init__(self, owner: Incarnation, *, is_client: bool) -> None:
        super().__init__(owner)
        self.room = BUFFER_SIZE
        self.port = _FIRST_EPHEMERAL_PORT + self._number % _EPHEMERAL_PORTS
        # The outgoing segments: data, b"" for FIN and None for RST.
        self.in_flight: deque[bytes | None] = deque()
        self._last_arrival = 0.0
        self._unread = bytearray()
        self._must_greet = self._is_client = is_client
        self._sent_fin = self._received_fin = self._is_reset = self._is_silent = False
        _connected[self] = None

    def _transmit(self, segment: bytes | None) -> None:
        if not self._is_silent:
            self.in_flight.append(segment)
            self.schedule_arrival()

    def silence(self, seconds: float) -> None:
        """Lose all that either end sends from now on, and reset both ends after `seconds`."""
        for end in (self, self.peer):
            end._is_silent = True
            sim.at(sim.now + seconds, end.break_connection)

    def hold(self, seconds: float) -> None:
        """Let no further data of this end arrive for `seconds`."""
        self._last_arrival = max(self._last_arrival, sim.now + seconds)

    def schedule_arrival(self) -> None:
        due = sim.now + _delay(self.owner.name, self.peer.owner.name)
        self._last_arrival = max(self._last_arrival, due)
        sim.at(self._last_arrival, self._arrive)

    def _arrive(self) -> None:
        peer = self.peer
        if not self.in_flight:
            return
        if _is_cut(self.owner.name, peer.owner.name, type(self)):
            _held[self] = _held.get(self, 0) + 1
            return
        segment = self.in_flight.popleft()
        if segment is None:
            peer.break_connection()
        elif peer.closed or peer._is_reset:
            if segment:
                peer._transmit(None)
        else:
            peer._unread += segment
            peer._received_fin = not segment
            peer.wake(peer.readers)

    def break_connection(self) -> None:
        self._is_reset = self._sent_fin = True
        self.in_flight.clear()
        self.wake(self.readers)
        self.wake(self.writers)

    def is_readable(self) -> bool:
        return bool(self._unread) or self._received_fin or self._is_reset

    def is_writable(self) -> bool:
        return self.room > 0 or self._sent_fin

    def send(self, data: bytes) -> int:
        if self._sent_fin:
            raise _error(errno.ECONNRESET if self._is_reset else errno.EPIPE)
        if not self.room:
            raise ssl.SSLWantWriteError
        segment = bytes(data[: self.room])
        if segment:
            self.room -= len(segment)
            self._transmit(segment)
        return len(segment)

    def recv(self, size: int, flags: int = 0) -> bytes:
        if not self._unread:
            if self._is_reset or self.closed:
                raise _error(errno.EBADF if self.closed else errno.ECONNRESET)
            if not self._received_fin:
                raise BlockingIOError
        data = bytes(self._unread[:size])
        if not flags & socket.MSG_PEEK:
            del self._unread[:size]
            self.peer.room += len(data)
            self.peer.wake(self.peer.writers)
        return data

    def do_handshake(self) -> None:
        if self._must_greet:
            self._must_greet = False
            self.send(_HELLO)
        if self.recv(1) != _HELLO:
            raise _error(errno.ECONNRESET)
        if not self._is_client:
            self.send(_HELLO)

    def getpeercert(self, binary_form: bool) -> bytes:
        return _CERTIFICATE

    def getpeername(self) -> tuple[str, int]:
        name = self.peer.owner.name
        address = addresses.LOOPBACK if name == self.owner.name else addresses.address_of(name)
        return address, self.peer.port

    def shutdown(self, _how: int) -> None:
        if not self._sent_fin:
            self._sent_fin = True
            self._transmit(b"")

    def close(self) -> None:
        if self.closed:
            return
        super().close()
        del _connected[self]
        if self._unread and not self._is_reset:
            # TCP resets a connection that is closed with unread data (RFC 2525, section 2.17).
            self.break_connection()
            self._transmit(None)
        self.shutdown(socket.SHUT_WR)


class Listener(_Descriptor):
    """A listening socket. Its backlog accepts connections even while its owner is paused.

    Attributes:
        scheme: `http` or `https` for the servers of the program, `admin` for the admin port, and
            "" for the port of a node.
    """

    family, type = socket.AF_INET, socket.SOCK_STREAM

    def __init__(self, address: str, port: int) -> None:
        super().__init__(sim.running)
        self.address, self.port, self.scheme = address, port, ""
        self.backlog: deque[Socket] = deque()
        _listeners.append(self)

    def getsockname(self) -> tuple[str, int]:
        return self.address, self.port

    def is_readable(self) -> bool:
        return bool(self.backlog)

    def accept(self) -> tuple[Socket, tuple[str]]:
        if not self.backlog:
            raise _error(errno.EBADF) if self.closed else BlockingIOError
        sock = self.backlog.popleft()
        return sock, (addresses.address_of(sock.peer.owner.name),)

    _accept = accept

    def close(self) -> None:
        super().close()
        _listeners.remove(self)
        while self.backlog:
            self.backlog.popleft().close()


def listeners(name: str, address: str = addresses.ANY_ADDRESS) -> list[Listener]:
    """Return the listeners of the machine `name` that overlap with `address`, oldest first."""
    return [
        listener
        for listener in _listeners
        if listener.owner.name == name
        if address == listener.address or addresses.ANY_ADDRESS in (address, listener.address)
    ]


def find_listener(name: str, address: str, port: int) -> Listener | None:
    """Return the listener of the machine `name` for this address and port, if there is one."""
    return next((other for other in listeners(name, address) if other.port == port), None)


def listen(host: str, port: int) -> Listener:
    """Open a port of the running machine, or a free one if `port` is 0. Raises OSError."""
    name, address = addresses.locate(host)
    if name != sim.running.name:
        raise _error(errno.EADDRNOTAVAIL)
    if find_listener(name, address, port):
        raise _error(errno.EADDRINUSE)
    while not port or find_listener(name, address, port):
        # A restarted program rarely gets the same port again.
        port = _FIRST_EPHEMERAL_PORT + sim.running.random.randrange(_EPHEMERAL_PORTS)
    return Listener(address, port)


async def round_trip(name: str, kind: type[Socket]) -> None:
    """Wait until a SYN for a connection of this `kind` has reached a machine and been answered."""
    me = sim.running.name
    await trio.sleep(_delay(me, name) + _delay(name, me))
    while _is_cut(me, name, kind) or _is_cut(name, me, kind):
        await trio.sleep(_SYN_RETRY)


def establish[S: Socket](listener: Listener | None, kind: type[S]) -> S:
    """Return the client's end of a new connection. Without a listener, raise OSError."""
    if listener is None:
        raise _error(errno.ECONNREFUSED)
    client, server = kind(sim.running, is_client=True), kind(listener.owner, is_client=False)
    client.peer, server.peer = server, client
    server.port = listener.port
    listener.backlog.append(server)
    listener.wake(listener.readers)
    return client


async def _connect(host: str, port: int) -> Socket:
    name, address = addresses.locate(host)
    await round_trip(name, Socket)
    return establish(find_listener(name, address, port), Socket)


class NoTls:
    """A replacement for `ssl.SSLContext`."""

    @staticmethod
    def wrap_socket(sock: Socket, **_options: object) -> Socket:
        return sock


@patches.once
def _wait_for_simulated_sockets() -> None:
    def divert(name: str, simulated: Callable[[Any], Awaitable[None] | None]) -> None:
        def choose(sock: object) -> object:
            if isinstance(sock, FileNumber):
                sock = sock.descriptor
            return (simulated if isinstance(sock, _Descriptor) else real)(sock)

        real = patches.replace(trio.lowlevel, name, choose)

    divert("wait_readable", lambda sock: sock.wait(sock.readers, sock.is_readable()))
    divert("wait_writable", lambda sock: sock.wait(sock.writers, sock.is_writable()))
    divert("notify_closing", lambda sock: None)


@patches.each_copy("meshrt.cluster.wire.dialling")
def _use_simulated_sockets(dialling: Any) -> None:
    patches.replace(dialling, "_connect", _connect)
    patches.replace(dialling, "client_context", lambda: NoTls)
    patches.replace(dialling, "bind", lambda name: dialling.Listener([listen(*name.address)]))


@patches.each_copy("meshrt.cluster.wire.tls")
def _hide_poll(tls: Any) -> None:
    patches.replace(tls, "select", None)


@patches.each_copy("meshrt.process.sockets.busy_polling")
def _never_poll(busy_polling: Any) -> None:
    patches.replace(busy_polling, "LONGEST", 0.0)


@patches.each_copy("meshrt.cluster.node.driver")
def _use_no_tls(driver: Any) -> None:
    def make_credentials() -> tuple[Any, None]:
        from meshrt.cluster.wire.self_signed import Credentials, hash_of

        context: Any = NoTls
        return (Credentials(context, hash_of(_CERTIFICATE)), context), None

    patches.replace(driver, "_make_credentials", make_credentials)


@patches.each_copy("meshrt.cluster.node.api", "meshrt.cluster.clients.client.program")
def _reject_mutual_tls(module: Any) -> None:
    def start(*arguments: object) -> object:
        if settings.TLS_CA.is_set() or settings.TLS_CERT.is_set() or settings.TLS_KEY.is_set():
            sim.fail("not simulated", "not simulated: mutual TLS. Remove the MESH_TLS_ variables")
        return real(*arguments)

    real = patches.replace(module, "start", start)
