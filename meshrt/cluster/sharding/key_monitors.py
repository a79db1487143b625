"""Monitors of keys, which fire when a key stops or loses its state, but not when it moves.

A monitor is a `Monitor` request for the key's ID. It stays open, moves with the key like an open
call, and gets the exit reason as its reply. If a node that may have had the request is lost, the
monitor sends it again. The reply is then `noproc`, unless the key still runs with that ID.
"""

from typing import Final

from meshrt.cluster.sharding.protocol.entries import Monitor, Start
from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.cluster.sharding.router import KeyCall, Router, checked_shard
from meshrt.cluster.sharding.services import SERVICES
from meshrt.cluster.wire.messages import CallReply
from meshrt.process.core.key_pid import KeyPid
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import NULL_PID, Process
from meshrt.process.core.reason import KINDS, NOCONNECTION, NOPROC, Reason
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler

HELD: Final[dict[tuple[Pid, int], KeyMonitor]] = per_run({})
"""The active monitors of this node's processes, by watcher and reference."""


class KeyMonitor(Pid):
    """The target of one monitor on the key `key` of the service with the stored name `service`.

    Without a `pid`, the monitor starts the key, and learns the pid from the reply.
    """

    __slots__ = (
        *("_call", "_missing", "_ref", "_router", "_shard", "_watcher"),
        *("key", "pid", "service"),
    )

    def __init__(self, router: Router, service: str, key: Key, pid: KeyPid | None) -> None:
        self.service = service
        self.key = key
        self.pid = pid
        self._router = router
        self._shard = checked_shard(key)
        self._call: KeyCall | None = None
        self._watcher: Pid | None = None
        # The reason if the key turns out not to run.
        self._missing = NOPROC

    def __str__(self) -> str:
        return SERVICES[self.service].title(self.key)

    def monitor(self, ref: int, watcher: Pid) -> None:
        self._ref, self._watcher = ref, watcher
        HELD[watcher, ref] = self
        self._request()

    def demonitor(self, ref: int, watcher: Pid) -> None:
        self._watcher = None
        HELD.pop((watcher, ref), None)
        if self._call is not None:
            self._router.cancel(self._call)
            self._call = None

    def _request(self) -> None:
        if self._watcher is None:
            return
        router, watcher = self._router, self._watcher
        owner = router.owner(self.service, self._shard)
        call = self._call = KeyCall(
            router, self.service, self.key, self._shard, owner, self._on_reply, None
        )
        operation = Start() if self.pid is None else Monitor(self.pid.id)
        router.begin(call, operation, watcher.number if isinstance(watcher, Process) else 0)

    def _on_reply(self, _call: KeyCall, reply: CallReply) -> None:
        self._call = None
        match reply.value:
            case int(id_) if reply.ok and self.pid is None:
                self.pid = KeyPid(self.service, self.key, id_)
                self._request()
            case (str(kind), str(text), *_) if reply.ok and kind in KINDS:
                self._fire(Reason(kind, text))  # type: ignore[arg-type]
            case _ if reply.status.is_loss and self.pid is not None:
                # The host may reconnect, or may have sent the key to another node.
                self._missing = NOCONNECTION
                scheduler.post(self._request)
            case _:
                self._fire(self._missing)

    def _fire(self, reason: Reason) -> None:
        watcher, self._watcher = self._watcher, None
        if watcher is not None:
            HELD.pop((watcher, self._ref), None)
            watcher.down(self._ref, self.pid or NULL_PID, reason)
