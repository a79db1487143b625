"""DNS discovery: selecting the addresses to dial."""

from meshrt.cluster.formation.discovery import MAX_ADDRESSES, SKIP_LOOKUPS, Discovery


def test_unknown_addresses_are_dialled_once_per_lookup() -> None:
    discovery = Discovery()
    assert discovery.to_dial(["1", "2", "1"], []) == ["1", "2"]
    assert discovery.to_dial(["1", "2"], []) == ["1", "2"]


def test_address_of_a_connected_node_is_not_dialled() -> None:
    discovery = Discovery()
    discovery.record_name("1", "a")
    assert discovery.to_dial(["1", "2"], ["a", "b"]) == ["2"]
    assert discovery.to_dial(["1", "2"], ["b"]) == ["1", "2"]


def test_own_address_is_not_redialled() -> None:
    discovery = Discovery()
    discovery.mark_own("1")
    assert discovery.to_dial(["1", "2"], []) == ["2"]
    assert discovery.to_dial([], []) == []
    assert discovery.to_dial(["1"], []) == []


def test_own_address_is_forgotten_when_dns_stops_listing_it() -> None:
    discovery = Discovery()
    discovery.mark_own("1")
    assert discovery.to_dial(["2"], []) == ["2"]
    assert discovery.to_dial(["1", "2"], []) == ["1", "2"]


def test_already_connected_address_is_skipped_until_a_peer_is_lost() -> None:
    discovery = Discovery()
    discovery.mark_connected("1", ["a", "b"])
    assert discovery.to_dial(["1"], ["a", "b"]) == []
    assert discovery.to_dial(["1"], ["a", "b", "c"]) == []
    assert discovery.to_dial(["1"], ["b", "c"]) == ["1"]


def test_already_connected_address_is_retried_after_several_lookups() -> None:
    discovery = Discovery()
    discovery.mark_connected("1", ["a"])
    rounds = 0
    while discovery.to_dial(["1"], ["a"]) == []:
        rounds += 1
    assert rounds == SKIP_LOOKUPS
    # Without any session, the claim to be connected cannot be true.
    discovery.mark_connected("2", [])
    assert discovery.to_dial(["2"], []) == ["2"]


def test_address_is_redialled_when_it_reappears_in_dns() -> None:
    discovery = Discovery()
    discovery.record_name("1", "a")
    discovery.mark_connected("2", ["a"])
    assert discovery.to_dial([], ["a"]) == []
    assert discovery.to_dial(["1", "2"], ["a"]) == ["1", "2"]


def test_long_address_list_is_truncated() -> None:
    addresses = [str(number) for number in range(MAX_ADDRESSES + 10)]
    assert Discovery().to_dial(addresses, []) == addresses[:MAX_ADDRESSES]


def test_lookup_result_is_logged_only_when_it_changes() -> None:
    discovery = Discovery()
    assert discovery.status_change("s", 1, []) == "discovery: s has 1 address"
    assert discovery.status_change("s", 1, []) is None
    assert discovery.status_change("s", 2, ["b", "a", "b"]) == "discovery: s has 2 addresses; a; b"
    assert discovery.status_change("s", 2, ["a", "b"]) is None
    assert (
        discovery.status_change("s", 9, list("dcba")) == "discovery: s has 9 addresses; a; b; c; …"
    )


def test_unreached_addresses_of_an_unused_family_are_ignored() -> None:
    discovery = Discovery()
    assert discovery.unreached_addresses([]) is None
    addresses = ["10.0.0.1", "10.0.0.2", "fd00::1", "fd00::2"]
    discovery.to_dial(addresses, [])
    assert discovery.unreached_addresses([]) == addresses
    discovery.mark_own("10.0.0.1")
    discovery.record_name("10.0.0.2", "b@host:1")
    assert discovery.unreached_addresses([]) == ["10.0.0.2"]
    assert discovery.unreached_addresses(["b@host:1"]) == []
