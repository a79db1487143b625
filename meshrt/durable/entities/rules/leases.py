"""Leases: the rules that let one process in a cluster at a time hold a name.

A lease is a claim in the store, and the claim's epoch is its fencing token (Gray and Cheriton,
"Leases", 1989; Burrows, "The Chubby lock service", 2006). Two rules keep holders apart:

* A holder stops 4/5 of the lease time after its member began its last successful commit.
* The next holder waits for the whole lease time, unless the previous one released the claim.

The eviction of a member follows its last commit, so the wait outlasts the holder even if the
eviction was premature. A holder that cannot stop, because it is in a thread, keeps the claim for as
long as its member exists. After an eviction, the member claims the name again if it is still free.
The rules perform no I/O, and all times are monotonic seconds.

A winner does not release the claim during its wait, because the next holder would then start too
early. A claim is released only after its body is quiescent, and each body gets a new epoch. No
local contender starts before that, even after the node has joined under a new member id.

A member that leaves before a body is quiescent deletes its row without releasing the claim, so the
next holder waits.
"""

from collections import deque
from collections.abc import Sequence
from typing import NamedTuple

from meshrt.durable.entities.rules.host import Host
from meshrt.durable.store.interface import LEASE_PREFIX


class _Lease[Contender]:
    """A name that this member holds or waits for.

    Attributes:
        waiters: The local contenders, in the order of their arrival.
        holder: The contender that may still be running, or None.
        token: The epoch that the last holder has received.
        safe_epoch: The epoch that directly follows a release, and so needs no wait.
        epoch: The last epoch that this member has won.
        usable_at: The time from which no holder of an earlier epoch can be running.
        is_spent: Whether `epoch` belongs to this member and has had its holder.
    """

    def __init__(self) -> None:
        self.waiters: deque[Contender] = deque()
        self.holder: Contender | None = None
        self.token = 0
        self.safe_epoch = 1
        self.epoch = 0
        self.usable_at = 0.0
        self.is_spent = False


class LeaseStatus[Contender](NamedTuple):
    """A lease that this member holds or waits for.

    Attributes:
        holder: The local contender that may still be running, or None.
        waiters: The local contenders, in the order of their arrival.
        owner: The node that has the claim in the snapshot, "" for a member that is not a node, or
            None if the name is free.
        token: The token of the local holder. Without one, it is the claim's epoch, or 0.
    """

    name: str
    holder: Contender | None
    waiters: Sequence[Contender]
    owner: str | None
    token: int


class Leases[Contender]:
    """The leases of the member `host`. The driver calls `advance` after each snapshot."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self._leases: dict[str, _Lease[Contender]] = {}
        host.membership.wanted_leases = self._leases.keys()

    def expiry(self, confirmed_at: float) -> float:
        """Return the time at which holders stop, if the last commit began at `confirmed_at`."""
        return confirmed_at + self._host.settings.lease * 4 / 5

    def waiters(self) -> list[Contender]:
        """Return the contenders that are waiting."""
        return [waiter for lease in self._leases.values() for waiter in lease.waiters]

    def statuses(self) -> list[LeaseStatus[Contender]]:
        """Return the leases that have a local holder or local waiters."""
        membership = self._host.membership
        statuses = []
        for name, lease in self._leases.items():
            if lease.holder is None and not lease.waiters:
                continue
            claim = membership.leases.get(name)
            owner = membership.members.get(claim.owner) if claim and claim.owner else None
            epoch = claim.epoch if claim else 0
            statuses.append(
                LeaseStatus(
                    name.removeprefix(LEASE_PREFIX),
                    lease.holder,
                    lease.waiters,
                    None if owner is None else owner.node,
                    epoch if lease.holder is None else lease.token,
                )
            )
        return statuses

    def request(self, name: str, contender: Contender) -> None:
        """Add a contender for `name`. It must eventually be passed to `withdraw`."""
        self._leases.setdefault(LEASE_PREFIX + name, _Lease()).waiters.append(contender)
        self._host.wants_snapshot = True

    def withdraw(self, name: str, contender: Contender) -> None:
        """Remove a waiter, or a holder that has stopped running."""
        lease = self._leases[LEASE_PREFIX + name]
        if lease.holder is contender:
            lease.holder = None
            # After an eviction, only `advance` can tell whether a new claim may be released.
            if lease.is_spent:
                self._host.to_release[LEASE_PREFIX + name] = None
        else:
            lease.waiters.remove(contender)

    def advance(self, now: float, may_grant: bool) -> list[tuple[Contender, int]]:
        """Claim and release names, and return the new holders with their tokens.

        The snapshot must be fresh, and show the result of every earlier claim and release.
        `may_grant` is false while holders would have to stop.
        """
        host = self._host
        granted = []
        for name, lease in list(self._leases.items()):
            claim = host.membership.leases.get(name)
            is_wanted = may_grant and bool(lease.waiters)
            host.to_claim.pop(name, None)
            if claim is None:
                # The name was requested while the snapshot was read, and the next one has it.
                continue
            is_held = lease.holder is not None
            if claim.owner != host.membership.me.id:
                lease.is_spent = False
                if claim.released:
                    lease.safe_epoch = claim.epoch + 1
                if (is_wanted or is_held) and claim.owner is None:
                    host.to_claim[name] = None
                elif not (lease.waiters or is_held):
                    del self._leases[name]
                continue
            if claim.epoch != lease.epoch:
                wait = 0.0 if claim.epoch == lease.safe_epoch else host.settings.lease
                lease.epoch = claim.epoch
                lease.usable_at = now + wait
                lease.is_spent = False
            # An earlier release would tell the next member that it need not wait.
            if is_held or now < lease.usable_at:
                continue
            if is_wanted and not lease.is_spent:
                lease.holder = lease.waiters.popleft()
                lease.token = lease.epoch
                granted.append((lease.holder, lease.token))
            else:
                host.to_release[name] = None
            lease.is_spent = True
        return granted
