"""The claims and releases that a member puts into a commit."""

from meshrt.durable.entities.rules.host import Host
from meshrt.durable.entities.rules.settings import Settings
from meshrt.durable.store.interface import Claim, Member, MembershipSnapshot, Version


def test_commit_never_claims_a_shard_that_it_releases() -> None:
    """PostgreSQL rejects such a commit, and the writer would repeat it forever."""
    host = Host({}, Settings(), print)
    me = host.membership.me = Member(1, "a@host", ("Main.Cart",))
    host.apply_snapshot(MembershipSnapshot([me], Version(1), []), 0.0, 0)
    shards = host.collect(0.0, 0).claim
    assert shards
    # A shutdown begins before a view has shown the result of that commit.
    host.rebalance(0.0)
    host.is_closed = True
    host.apply_snapshot(
        MembershipSnapshot([me], Version(2), [Claim(shard, me.id, 1, False) for shard in shards]),
        0.0,
        0,
    )
    batch = host.collect(0.0, 0)
    assert (batch.claim, batch.release) == ({}, [*shards])
