"""The options `id:` and `after:` of a request, which take effect when the key reaches it."""

from collections.abc import Generator
from time import monotonic
from typing import Any, Final

from meshrt.cluster.sharding.callers import KeyCaller
from meshrt.cluster.sharding.finished_ids import MAX_BYTES, MAX_IDS, YOUNG_SECONDS
from meshrt.cluster.sharding.images import DelayedCast, OpenId
from meshrt.cluster.sharding.key_server import KeyServer
from meshrt.cluster.sharding.protocol.entries import MAX_ID_BYTES, Entry, InvokeWithOptions
from meshrt.cluster.sharding.stand_in import Rejection, StandIn
from meshrt.cluster.terms.codec import UnknownType, Unsendable
from meshrt.cluster.terms.digest import HASH_SIZE, content_digest, hash_value, is_same_content
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.wire.statuses import REUSED_REQUEST_ID
from meshrt.process.behaviours.service import Handler
from meshrt.process.core.process import Process
from meshrt.process.core.reason import ExitSignal
from meshrt.process.core.unique_ids import new_id
from meshrt.values.failure import Cause, Failure
from meshrt.values.preemption_marks import preemptible_in_callback

_NO_REPLY: Final = "the request has already taken effect, but its reply cannot be returned"
_FULL: Final = Failure(
    Cause.OVERLOADED,
    f"the key has {MAX_BYTES >> 20} MiB of request ids from the last "
    f"{YOUNG_SECONDS // 60} minutes, and takes no new one",
)
# The room that is reserved for the id of an unfinished request, with its digest.
_RESERVED_BYTES: Final = MAX_ID_BYTES + 256


def id_refusal(server: KeyServer, id_: str | None) -> Failure | None:
    """Return the failure of a client's cast for whose id the key may have no room, or None.

    The client gets its confirmation before the key reaches the cast, and would not learn of a later
    refusal. So there must also be room for the ids of all requests before it. The gateway
    repeats a refused cast until its timeout.
    """
    if id_ is None or (ids := server.ids).digest_of(id_) is not None:
        return None
    unfinished = 1 + server.process.unread + len(ids.open)
    return None if ids.finished.has_room(unfinished * _RESERVED_BYTES) else _FULL


class WithOptions(StandIn):
    """The handler of the request `operation`, which has just arrived for `server`."""

    operation: InvokeWithOptions

    def __init__(self, server: KeyServer, operation: InvokeWithOptions, plain: Handler) -> None:
        super().__init__(plain)
        self.operation = operation
        self._server = server
        self._arrival = monotonic()

    @preemptible_in_callback
    def function(self, me: Process, state: object, *arguments: Any) -> Generator[Any, Any, Any]:
        server, id_ = self._server, self.operation.id
        if id_ is None:
            return (yield from self._perform(me, state, arguments))
        ids = server.ids
        server.mark_changed()
        try:
            digest = self._digest()
            if (first := ids.digest_of(id_)) is not None:
                self._check_repetition(first, digest)
                return self._repeat(id_, state, arguments)
            if not ids.finished.has_room():
                raise Rejection(_FULL.cause, _FULL.text)
        except Rejection as rejection:
            if self.replies:
                raise
            self.record_failure(arguments, str(rejection))
            server.host.refuse(Entry(self.operation), rejection.failure)
            return state
        if not self.defers:
            result = yield from self._perform(me, state, arguments)
            ids.finished.add(id_, digest, ids.serialize(result[1]) if self.replies else None)
            return result
        if len(ids.open) >= 2 * (MAX_IDS + len(server.requests)):
            # A handler need not ever reply, and the key must not keep such calls without limit.
            callers = (getattr(request, "client", None) for request in server.requests)
            ids.drop_abandoned({item.address() for item in callers if isinstance(item, KeyCaller)})
        address = server.host.pid_of(server.key, new_id())
        ids.begin(OpenId(id_, digest, address.id, arguments[:1]))
        try:
            return (yield from self._perform(me, state, (address, *arguments[1:])))
        except Exception, ExitSignal:
            ids.forget(id_)
            raise

    @preemptible_in_callback
    def _perform(
        self, me: Process, state: object, arguments: tuple[Any, ...]
    ) -> Generator[Any, Any, Any]:
        operation = self.operation
        if operation.delay is None:
            return (yield from super().function(me, state, *arguments))
        due = self._arrival + operation.delay / 1000
        cast = DelayedCast(due, operation.handler, operation.arguments, None, True)
        self._server.casts.add(cast, operation.delay)
        self.record_reply(arguments)
        return state

    @preemptible_in_callback
    def _digest(self) -> bytes:
        """Return the digest of the handler, the delay and the arguments, and then the signature."""
        operation = self.operation
        _, name, signature = operation.handler
        try:
            data = self._server.host.node.terms.pack([*operation.arguments[: self.arity]])
        except Unsendable as error:
            raise Rejection(
                Cause.REFUSED, f"a request with an id cannot contain {error.kind}"
            ) from None
        return content_digest(data, (name, operation.delay)) + hash_value(signature)

    def _check_repetition(self, first: bytes, digest: bytes) -> None:
        """Raise `Rejection` unless the request with `digest` can get the reply of the `first`."""
        if not is_same_content(first[:-HASH_SIZE], digest[:-HASH_SIZE]):
            raise Rejection(Cause.REFUSED, REUSED_REQUEST_ID)
        if self.replies and first[-HASH_SIZE:] != digest[-HASH_SIZE:]:
            raise Rejection(
                Cause.NO_REPLY, f"{_NO_REPLY}: the id was used by a build with another signature"
            )

    def _repeat(self, id_: str, state: object, arguments: tuple[Any, ...]) -> Any:
        """Return the result for a known id, without running the handler. Raises `Rejection`."""
        ids = self._server.ids
        if not self.replies:
            self.record_reply(arguments)
            return state
        if not self.defers:
            reply = self._kept_reply(id_)
            self.record_reply(arguments)
            return state, reply
        if id_ in ids.open:
            ids.open[id_].add_caller(arguments[0])
        else:
            arguments[0].send(self._kept_reply(id_))
        return state

    def _kept_reply(self, id_: str) -> object:
        if (data := self._server.ids.finished.reply_of(id_)) is None:
            raise Rejection(Cause.NO_REPLY, f"{_NO_REPLY}: the key does not have it")
        try:
            return self._server.host.node.terms.decode(data)
        except UnknownType, ProtocolError:
            raise Rejection(Cause.NO_REPLY, f"{_NO_REPLY}: this build cannot read it") from None
