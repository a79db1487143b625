"""The inquiries with which a member that cannot commit keeps its jobs, and stays ready."""

from meshrt.durable.entities.rules import protocol
from meshrt.durable.entities.rules.host import Host
from meshrt.durable.entities.rules.settings import Settings
from meshrt.durable.store.interface import Member, MembershipSnapshot, Version

MEMBERS = [Member(1, "a", ()), Member(2, "b", ()), Member(3, "c", ())]


class Outage:
    """Three connected members whose last commits were at the time 0. Only `a` has jobs."""

    def __init__(self) -> None:
        self.now = 1.0
        self.hosts = {member.node: Host({}, Settings(), print) for member in MEMBERS}
        for member, host in zip(MEMBERS, self.hosts.values(), strict=True):
            host.membership.me = member
            host.set_connections({node: 0.0 for node in "abc" if node != member.node}, 0)
            host.on_store_opened("store")
            self.view(member.node, MEMBERS)
        self.deliver("abc")

    def view(self, node: str, members: list[Member]) -> None:
        self.hosts[node].membership.update(MembershipSnapshot(members, Version()), self.now)

    def deliver(self, senders: str) -> None:
        for sender in senders:
            while outbox := self.hosts[sender].outbox:
                node, items = outbox.popitem()
                for batch in protocol.batches("store", sender, items):
                    self.hosts[node].receive(batch, self.now)

    def continues_for(self, seconds: float, senders: str = "abc") -> bool:
        host = self.hosts["a"]
        for _ in range(int(seconds * 4)):
            self.now += 0.25
            host.inquire(self.now)
            host.standing.count_inquiry(0, self.now)
            if self.now >= host.standing.deadline(0):
                return False
            self.deliver(senders)
        return True

    def probes(self, count: int, senders: str = "abc", interval: float = 2) -> list[bool]:
        host = self.hosts["a"]
        results = []
        for _ in range(count):
            self.now += interval
            host.inquire(self.now)
            results.append(host.standing.probe(0, self.now))
            self.deliver(senders)
        return results


def test_member_stays_ready_while_half_of_its_peers_answer() -> None:
    outage = Outage()
    assert all(outage.probes(3, interval=60) + outage.probes(10, "ab"))
    assert outage.probes(4, "a") == [True, True, True, False]
    assert outage.probes(2) == [False, True]


def test_member_is_unready_once_a_peer_reports_its_eviction() -> None:
    outage = Outage()
    outage.view("c", MEMBERS[1:])
    assert outage.probes(2) == [True, False]


def test_jobs_continue_only_while_all_peers_answer() -> None:
    outage = Outage()
    assert outage.continues_for(40)
    assert outage.continues_for(2.75, "ab")
    assert not outage.continues_for(0.25, "ab")
    assert not outage.hosts["a"].standing.has_stalled(0, outage.now)


def test_commit_that_is_confirmed_after_an_outage_does_not_make_it_a_stall() -> None:
    outage = Outage()
    assert outage.continues_for(40)
    standing = outage.hosts["a"].standing
    standing.count_inquiry(0.25, outage.now)
    assert not standing.has_stalled(0.25, outage.now)
    standing.count_inquiry(outage.now + 1, outage.now + 7)
    assert standing.has_stalled(outage.now + 1, outage.now + 7)


def test_late_answer_counts_from_its_inquiry() -> None:
    outage = Outage()
    assert outage.continues_for(10)
    assert outage.continues_for(0.25, "a")
    assert outage.continues_for(2.5, "")
    assert not outage.continues_for(0.5, "bc")


def test_jobs_stop_when_a_peer_reports_the_eviction() -> None:
    outage = Outage()
    assert outage.continues_for(5)
    outage.view("c", MEMBERS[1:])
    assert not outage.continues_for(0.5)


def test_peer_that_has_stopped_need_not_answer() -> None:
    outage = Outage()
    outage.hosts["c"].announce_stop()
    outage.deliver("c")
    assert outage.continues_for(10, "ab")


def test_outage_of_one_node_is_known_to_its_peers_until_its_eviction() -> None:
    outage = Outage()
    outage.view("c", MEMBERS[1:])
    outage.hosts["a"].on_outage(outage.now)
    outage.deliver("a")
    assert [host.had_outage(outage.now) for host in outage.hosts.values()] == [True, True, False]


def test_first_member_to_reconnect_waits_for_one_that_has_asked() -> None:
    outage = Outage()
    assert outage.continues_for(40)
    for expired in (["c"], ["a", "c"]):
        for _ in range(20):
            outage.now += 0.5
            outage.view("b", MEMBERS)
        assert [row.node for row in outage.hosts["b"].membership.expired_members()] == expired
