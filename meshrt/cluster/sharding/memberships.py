"""The groups of keys, and the delivery of publications to them.

A membership belongs to the node that has the key, whether in a process or as a snapshot. The old
node keeps it until the move is confirmed, and lists the key for two more rounds. By then every node
has the report of the new one, so a subscriber sees no event, and `Group.members` never misses it.
"""

from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import NamedTuple

from meshrt.cluster.sharding.protocol.ownership import shard_of
from meshrt.cluster.sharding.protocol.publications import Floors, Group, Published
from meshrt.cluster.sharding.protocol.region import Region
from meshrt.process import groups
from meshrt.process.core.key_pid import KeyPid


@dataclass(slots=True, eq=False)
class Member:
    """A key that is in at least one group."""

    pid: KeyPid
    shard: int
    groups: dict[Group, None] = field(default_factory=dict)
    floors: Floors = field(default_factory=dict)


class _Departed(NamedTuple):
    """A member whose slot has left in the round `round`."""

    member: Member
    round: int


class Memberships:
    """The groups of the keys of one region."""

    def __init__(self, region: Region) -> None:
        self._region = region
        self._members: dict[KeyPid, Member] = {}
        self._by_group: dict[Group, dict[Member, None]] = {}
        # The members that are still listed, before and after their new node has confirmed a round.
        self._departed: list[_Departed] = []
        self._arrived: list[_Departed] = []

    def __bool__(self) -> bool:
        return bool(self._members)

    def of(self, pid: KeyPid) -> Member | None:
        """Return the membership of a key, or None if it is in no group."""
        return self._members.get(pid)

    @property
    def needs_round(self) -> bool:
        """Whether a key that has left is still listed."""
        return bool(self._departed or self._arrived)

    def join(self, pid: KeyPid, group: Group) -> None:
        """Add a key to a group, unless it is a member."""
        if (member := self._members.get(pid)) is None:
            member = self._members[pid] = Member(pid, shard_of(pid.key))
        if group not in member.groups:
            member.groups[group] = self._by_group.setdefault(group, {})[member] = None
            groups.list_key(group, pid)

    def leave(self, pid: KeyPid, group: Group) -> None:
        """Remove a key from a group, if it is a member."""
        member = self._members.get(pid)
        if member is not None and group in member.groups:
            del member.groups[group]
            self._stop_delivery(member, group)
            groups.unlist_key(group, pid)
            if not member.groups:
                del self._members[pid]

    def leave_all(self, pid: KeyPid) -> None:
        """Remove a key that has stopped or has lost its state from its groups."""
        for group in [*self._members[pid].groups] if pid in self._members else ():
            self.leave(pid, group)

    def _stop_delivery(self, member: Member, group: Group) -> None:
        del self._by_group[group][member]
        if not self._by_group[group]:
            del self._by_group[group]

    def depart(self, pid: KeyPid, number: int) -> None:
        """Remove the membership of a key whose slot has left in the round `number`."""
        if (member := self._members.pop(pid, None)) is not None:
            for group in member.groups:
                self._stop_delivery(member, group)
            self._departed.append(_Departed(member, number))

    def arrive(self, pid: KeyPid, names: Iterable[Group], floors: Floors) -> None:
        """Add a key whose slot has arrived to its groups. There must be at least one."""
        for group in names:
            self.join(pid, group)
        self._members[pid].floors = floors

    def on_opened(self, number: int) -> None:
        """Handle the end of the round `number` on all nodes."""
        for member, _ in self._arrived:
            for group in member.groups:
                groups.unlist_key(group, member.pid)
        self._arrived = [item for item in self._departed if item.round < number]
        self._departed = [item for item in self._departed if item.round >= number]

    def deliver(self, published: Published) -> None:
        """Pass a publication to each member. It needs an entry unless the process can take it."""
        region = self._region
        for member in [*self._by_group.get(published.group, ())]:
            if member.floors and published.serial <= member.floors.get(published.sender, 0):
                continue
            pid = member.pid
            process = getattr(region.receptive(pid.key), "process", None)
            if process is not None and process.key_pid.id == pid.id:
                process.send(published.message)
            else:
                region.deliver(pid.key, member.shard, published.entry(pid.id))
