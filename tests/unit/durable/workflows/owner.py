"""The surroundings of a record, for tests of its rules."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from meshrt.durable.workflows.rules import lifecycle
from meshrt.durable.workflows.rules.commands import (
    Begin,
    Command,
    Progress,
)
from meshrt.durable.workflows.rules.journal import Operation
from meshrt.durable.workflows.rules.lifecycle import Lifecycle
from meshrt.durable.workflows.rules.record import Address, Fence, SignalCount
from meshrt.durable.workflows.rules.requests import Request, StartRun


class Owner:
    """A `lifecycle.Context` for the member 1, which has a slot unless it `is_full`."""

    address = Address("type", "id")
    now, member, node, retention = 0, 1, "first", 1000
    may_compensate = is_paused = False

    def __init__(self, hosts: Sequence[int] = (1,)) -> None:
        self._hosts = hosts
        self.lanes: list[str] = []
        self.rows: list[bytes] = []
        self.released: list[bytes] = []
        self.casts: list[Request[None]] = []
        self.warnings: list[str] = []
        self.timer: int | None = None
        self.is_full = self.is_deleted = False
        self.record = lifecycle.start(self, None, StartRun("()", "()", b"\x90"), "")
        self.rules = Lifecycle(self.record, self)

    @property
    def arrival(self) -> int:
        return self.now

    def hosts(self) -> Sequence[int]:
        return self._hosts

    def new_uid(self) -> str:
        return "uid"

    def new_ticket(self) -> int:
        return 0

    def admit(self, lane: str, role: str) -> int:
        self.lanes.append(lane)
        return 0 if self.is_full else len(self.lanes)

    def cast(self, address: Address, request: Request[None]) -> None:
        self.casts.append(request)

    def append(self, stream: str, position: int, data: bytes) -> None:
        self.rows.append(data)

    def trim(self, stream: str, before: int) -> None:
        pass

    def delete(self) -> None:
        self.is_deleted = True

    def release_request(self, type: str, key: bytes, id: bytes) -> None:
        self.released.append(id)

    def set_timer(self, ms: int | None) -> None:
        self.timer = ms

    def warn(self, text: str) -> None:
        self.warnings.append(text)

    def report_unread(self, signals: Sequence[SignalCount], *, is_late: bool) -> None:
        pass

    def advance(self, command: Command, *entries: bytes, **progress: Any) -> str:
        return self.rules.advance(replace(self.progress(*entries), **progress), command)

    def progress(self, *entries: bytes) -> Progress:
        fence = self.record.fence or Fence(0, "", 0)
        return Progress(fence.member, fence.attempt, self.record.position, entries)

    def begin(self, progress: Progress) -> str:
        return self.rules.advance(progress, Begin(Operation("step", "a")))
