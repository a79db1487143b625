"""The shard of a key, and the owner of a shard."""

from collections import Counter

import pytest

from meshrt.cluster.sharding.protocol.ownership import MAX_KEY_BYTES, SHARDS, owners_in, shard_of
from meshrt.cluster.wire.messages import ShardMember


def host(name: str, level: int = SHARDS, *, is_leaving: bool = False) -> ShardMember:
    return ShardMember(name, level, is_leaving, ("Room",))


def owners(*view: ShardMember) -> list[str]:
    by_shard = owners_in(view, "Room")
    return [by_shard[shard] for shard in range(SHARDS)]


def test_shards_and_owners_are_the_same_in_every_build() -> None:
    assert [shard_of("red"), shard_of(42), shard_of("grüße")] == [911, 136, 493]
    assert "".join(owners(host("a"), host("b"), host("c"))[:12]) == "abccabbabcab"


@pytest.mark.parametrize("key", ["x" * (MAX_KEY_BYTES + 1), "ü" * MAX_KEY_BYTES, "\ud800"])
def test_key_that_cannot_be_announced_is_rejected(key: str) -> None:
    with pytest.raises(ValueError, match=r"limit|surrogate"):
        shard_of(key)


def test_hosts_get_similar_numbers_of_shards() -> None:
    counts = Counter(owners(*map(host, "abcd")))
    assert all(200 < count < 312 for count in counts.values()), counts


def test_new_host_takes_only_shards_below_its_level_and_moves_no_others() -> None:
    before, after = owners(host("a"), host("b")), owners(host("a"), host("b"), host("c", 300))
    moved = [shard for shard in range(SHARDS) if before[shard] != after[shard]]
    assert {after[shard] for shard in moved} == {"c"}
    assert 70 < len(moved) < 130
    assert max(moved) < 300


def test_leaving_host_is_the_last_choice() -> None:
    leaving = host("a", 10, is_leaving=True)
    assert owners(leaving, host("b", 0)) == ["a"] * 10 + ["b"] * (SHARDS - 10)
    assert set(owners(leaving)) == {"a"}


def test_service_without_a_host_has_no_owner() -> None:
    assert set(owners(ShardMember("web", SHARDS, False, ("Cart",)))) == {""}
