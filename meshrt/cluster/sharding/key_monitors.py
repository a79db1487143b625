"""Monitors of keys, which fire when a key stops or loses its state, but not when it moves.

A key gets an ID in `init`, and keeps it when it moves. The monitor asks for the key's pid and ID,
and monitors that pid. When the process exits or its node is lost, the monitor asks again. It fires
unless the key runs with the same ID. The host of the key thus needs no record of the monitor.
"""

from __future__ import annotations

from functools import partial

from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.cluster.sharding.protocol.slots import FIND, START
from meshrt.cluster.sharding.router import PendingCall, Router, checked_shard
from meshrt.cluster.sharding.services import SERVICES
from meshrt.cluster.wire.messages import CallReply
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import NULL_PID, Process
from meshrt.process.core.reason import NOCONNECTION, NOPROC, Reason
from meshrt.process.core.reply_address import ReplyAddress
from meshrt.process.core.scheduler import scheduler


class KeyMonitor(Pid):
    """The target of one monitor on the key `key` of the service with the stored name `service`.

    `id` is the ID of the key, or 0 until it is known. With `starts`, the monitor starts the key.
    """

    __slots__ = (
        *("_address", "_call", "_fire", "_router", "_shard", "_starts", "_watcher"),
        *("id", "key", "service"),
    )
    caller: Process | None = None

    def __init__(self, router: Router, service: str, key: Key, id_: int, *, starts: bool) -> None:
        self.service = service
        self.key = key
        self.id = id_
        self._router = router
        self._shard = checked_shard(key)
        self._starts = starts
        self._call: PendingCall | None = None
        self._address: ReplyAddress | None = None

    def __str__(self) -> str:
        return SERVICES[self.service].title(self.key)

    def monitor(self, ref: int, watcher: Pid) -> None:
        assert isinstance(watcher, Process)
        self._watcher: int | None = watcher.number
        self._fire = partial(watcher.down, ref, NULL_PID, NOPROC)
        self._find(START if self._starts else FIND)

    def demonitor(self, ref: int, watcher: Pid) -> None:
        self._watcher = None
        if self._call is not None:
            self._router.cancel(self._call)
        if self._address is not None:
            self._address.expire()

    def _find(self, query: str = FIND) -> None:
        if self._watcher is None:
            return
        router, region = self._router, self._router.regions[self.service]
        owner = router.owner(region, self._shard)
        self._call = PendingCall(region, self._shard, owner, self._on_reply)
        router.begin(self._call, self.key, (self.service, query, ""), (), self._watcher)

    def _on_reply(self, _call: PendingCall, reply: CallReply) -> None:
        self._call = None
        match reply.value:
            case (Pid() as pid, int(id_)) if reply.ok and self.id in (0, id_):
                self.id = id_
                self._address = ReplyAddress(self)
                self._address.watch(pid)
            case _ if reply.text == NOCONNECTION.text and self.id:
                # The host may reconnect, or may have sent the key to another node.
                scheduler.post(self._find)
            case _:
                self._fire()

    def on_exit(self, reason: Reason) -> None:
        """Look for the key again, after the exit or the loss of its process."""
        self._address = None
        # A lost node is still in the view at this point.
        scheduler.post(self._find)

    def answer(self, value: object) -> None:
        """Treat a stray message, which has ended the reply address, like the exit of the key."""
        self.on_exit(NOPROC)
