"""Scenarios in which faults strike running workflows.

Each function takes a cluster without unfinished runs and a size, asserts the guarantees that do not
depend on the speed of the machine, and returns a line for the report.
"""

import json
import signal
import time
from collections import Counter
from collections.abc import Callable, Collection, Sequence

from tests.cluster.store_cluster import Node, wait_until
from tests.entities import store_faults
from tests.workflows import evidence
from tests.workflows.cluster import PATIENCE, Shop
from tests.workflows.evidence import SHIPPED
from tests.workflows.provider import Request

# The limits of the steps `limited` and `metered`.
CONCURRENCY = 4
RATE = 10

# The seconds by which the times from the start of a step to the arrival of its request may differ.
_JITTER = 0.25

# The fate of an order, by its number modulo 7, and the result that its run must have.
_FATES = ("approve", "refuse", "approve", "cancel", "approve", "undeliverable", "approve")
_RESULTS = {
    "approve": SHIPPED,
    "refuse": "Ok(Err(not approved))",
    "cancel": "Err(Cancelled)",
    "undeliverable": "Ok(Err(ship-{order}))",
}


def _ids(prefix: str, count: int) -> list[str]:
    return [f"{prefix}{number}" for number in range(count)]


def _busiest(shop: Shop, prefix: str, nodes: Collection[Node]) -> Node:
    """Wait until one of `nodes` has an open request, and return the one with the most."""

    def counts() -> Counter[Node]:
        clients = [request.client for request in shop.provider.open_requests(prefix)]
        return +Counter({node: clients.count(node.client) for node in nodes})

    return wait_until(counts, "a node has an open request").most_common(1)[0][0]


def _assert_finished(results: dict[str, str], action: str) -> None:
    wrong = {id_: text for id_, text in results.items() if text != f"Ok(Ok({action}-{id_}))"}
    assert not wrong, wrong


# Sagas. A fault begins while the provider holds requests, and lets it answer them.


def answer_some(shop: Shop) -> None:
    """Let the provider answer, and return when steps and commits are at all stages."""
    shop.provider.release()
    time.sleep(shop.provider.latency / 2)


def _join(shop: Shop) -> None:
    (newcomer,) = shop.grow(len(shop.nodes) + 1)
    wait_until(
        lambda: any(node == newcomer.name for node, _ in shop.shards().values()), "shards move"
    )
    shop.provider.release()
    shop.settle()


def _kill(shop: Shop) -> None:
    victim = _busiest(shop, "order", shop.nodes)
    answer_some(shop)
    victim.kill()
    shop.grow(3)


def _pause(shop: Shop) -> None:
    victim = _busiest(shop, "order", shop.nodes)
    member = victim.ask("report", "member")
    answer_some(shop)
    victim.process.send_signal(signal.SIGSTOP)
    try:
        query = f"SELECT 1 FROM _mesh_store_runs WHERE member = {member} LIMIT 1"
        wait_until(lambda: victim.name not in shop.members(), "the node is evicted")
        wait_until(lambda: not shop.rows(query), "its attempts are superseded")
    finally:
        victim.process.send_signal(signal.SIGCONT)
    wait_until(lambda: victim.ask("report", "member") not in ("0", member), "the node rejoins")


def _crash_store(shop: Shop) -> None:
    answer_some(shop)
    shop.crash_store()


def _upgrade(shop: Shop) -> None:
    answer_some(shop)
    shop.replace(shop.nodes[0], "patched")


def sagas(
    shop: Shop,
    orders: int,
    *,
    max_failures: int = 4,
    latency: float = 0.5,
    database_faults: Sequence[Callable[[Shop], None]] = (_crash_store,),
) -> str:
    """Run sagas through all faults, while 30 % of the provider's requests fail.

    Before each fault, one wave of orders starts and the previous wave gets its verdicts. The
    provider fails a key at most `max_failures` times, so that no step uses up its retries.
    """
    # Each `_upgrade` replaces the oldest node. The last wave starts when all have the new step.
    faults = (_join, _kill, _pause, *database_faults, _upgrade, _upgrade, _upgrade, answer_some)
    provider, ids = shop.provider, _ids("order", orders)
    fates = {order: _FATES[number % len(_FATES)] for number, order in enumerate(ids)}
    provider.failure_rate, provider.max_failures, provider.latency = 0.3, max_failures, latency
    provider.undeliverable = {order for order in ids if fates[order] == "undeliverable"}
    shop.grow(3)
    shop.settle()

    def decide(wave: Sequence[str]) -> None:
        # A cancellation before the first step would leave an order without a charge.
        wait_until(
            lambda: set(wave) <= {request.subject for request in provider.requests("order")},
            "each order has begun",
        )
        for verdict in ("approve", "refuse", "cancel"):
            alike = ("approve", "undeliverable") if verdict == "approve" else (verdict,)
            shop.gather(f"decide {verdict}", [order for order in wave if fates[order] in alike])

    previous: list[str] = []
    for number, fault in enumerate(faults):
        wave = ids[number * orders // len(faults) : (number + 1) * orders // len(faults)]
        decide(previous)
        provider.hold()
        shop.gather("checkout", wave, shop.nodes[-1])
        _busiest(shop, "order", shop.nodes)
        fault(shop)
        if fault is _join:
            shop.wait_for_runs("waiting", len(wave))
            joined = shop.assert_no_repeats("order")
        previous = wave
    decide(previous)

    results, requests = shop.gather("await-orders", ids), provider.requests("order")
    violations = evidence.saga_violations(requests, results)
    for order, parcels in shop.gather("parcels", ids).items():
        expected = _RESULTS[fates[order]].format(order=order)
        if (results[order], parcels) != (expected, f"ship-{order}" * (expected == SHIPPED)):
            violations.append(f"{order}: {results[order]} and [{parcels}] instead of {expected}")
    assert not violations, "\n".join(violations[:20])
    insured = {request.subject for request in requests if request.action == "insure"}
    assert {order for order in previous if fates[order] != "cancel"} <= insured
    assert not insured & set(ids[: orders // len(faults)])
    shipped = sum(result == SHIPPED for result in results.values())
    return (
        f"{orders:,} orders charged under one key, {shipped} shipped and {orders - shipped} "
        f"refunded, {len(insured)} with the new step; {len(requests):,} requests, "
        f"{sum(request.has_failed for request in requests):,} failed, "
        f"{len(evidence.repeats(requests))} repeated after a fault; the join {joined}"
    )


# Other scenarios.


def terminate(shop: Shop, runs: int) -> str:
    """Send SIGTERM to a node whose steps run. They must finish, and the next ones run elsewhere."""
    provider, ids = shop.provider, _ids("term", runs)
    shop.grow(3)
    provider.hold()
    shop.gather("start twice", ids)
    wait_until(lambda: len(provider.open_requests("term")) == runs, "all steps run")
    victim = _busiest(shop, "term", shop.nodes)
    victim.process.send_signal(signal.SIGTERM)
    victim.wait_for_log("running steps")
    provider.release()
    assert victim.end()[0] == 128 + signal.SIGTERM
    results = shop.gather("await", ids)
    assert results == {id_: f"Ok(Ok(plain-{id_} plain-{id_}-again))" for id_ in ids}, results
    requests = provider.requests("term")
    assert len(requests) == 2 * runs, evidence.repeats(requests)
    drained = [request.subject for request in requests if request.client == victim.client]
    assert set(drained) <= set(ids), f"the node began further steps: {drained}"
    return f"{len(drained)} steps finished after SIGTERM, and none of {2 * runs} was repeated"


def fail_over(shop: Shop, runs: int) -> str:
    """Promote a replica that lacks the results of the first steps, which the primary has."""
    provider, ids = shop.provider, _ids("failover", runs)
    assert shop.pair is not None
    shop.grow(2)
    provider.hold()
    shop.gather("start twice", ids)
    wait_until(lambda: len(provider.open_requests("failover")) >= runs, "all steps run")
    shop.pair.cut()
    provider.release()
    store_faults.fail_over(shop)
    results = shop.gather("await", ids)
    assert results == {id_: f"Ok(Ok(plain-{id_} plain-{id_}-again))" for id_ in ids}, results
    requests = provider.requests("failover")
    assert len({request.key for request in requests}) == 2 * runs, requests
    for id_ in ids:
        # If a second step had begun too early, the new primary would repeat the first one later.
        subjects = [each.subject for each in requests if each.subject in (id_, f"{id_}-again")]
        assert subjects == sorted(subjects), subjects
    return f"{runs} runs completed; {len(evidence.repeats(requests))} steps were repeated"


def outage(shop: Shop, nodes: int, scale: float) -> str:
    """Take PostgreSQL down for 40 s, while 20 steps of a minute run and are awaited."""
    ids = _ids("outage", 20)
    provider = shop.provider
    assert shop.server is not None
    shop.grow(nodes)
    shop.settle()
    provider.slow_actions["plain"] = 60 * scale
    shop.gather("start plain", ids)
    results = shop.nodes[0].send("await", *ids, timeout=PATIENCE)
    wait_until(lambda: len(provider.open_requests("outage")) == len(ids), "all steps run")
    members = set(shop.rows("SELECT id FROM _mesh_store_members"))
    shop.server.crash()
    time.sleep(40 * scale)
    shop.server.start()
    _assert_finished(dict(zip(ids, json.loads(results()), strict=True)), "plain")
    requests = provider.requests("outage")
    assert len(requests) == len(ids), evidence.repeats(requests)
    assert set(shop.rows("SELECT id FROM _mesh_store_members")) == members
    return (
        f"{len(ids)} steps of {60 * scale:g} s started {len(requests)} times on "
        f"{len({request.client for request in requests})} of {nodes} nodes, through an outage of "
        f"{40 * scale:g} s; no node was evicted"
    )


def poison(shop: Shop, runs: int) -> str:
    """Run a step that kills its OS process, while slow steps run beside it on every node."""
    provider, ids = shop.provider, _ids("neighbour", runs)
    size = len(shop.nodes) or 3
    shop.grow(size)
    started = len(shop.started)
    # The neighbours are then still running at each crash, unless they are kept apart.
    provider.slow_actions["plain"] = 1.5 * shop.lease
    shop.gather("start plain", ids)
    shop.nodes[0].send("start", "poison", "poison")

    def has_settled() -> bool:
        shop.replace_dead(size)
        return not shop.count_runs("running", "ready", "suspect", "isolated", "retrying")

    wait_until(lambda: provider.requests("poison"), "the step begins")
    wait_until(has_settled, "all runs have settled", 2 * PATIENCE)
    del provider.slow_actions["plain"]
    shop.grow(size)
    _assert_finished(shop.gather("await", ids), "plain")
    result = shop.gather("await", ["poison"])["poison"]
    assert result.startswith("Err(Blocked(its node stalled or crashed 4 times"), result
    repeats = len(evidence.repeats(provider.requests("neighbour")))
    return (
        f"blocked after {len(shop.started) - started} crashes; {runs} other runs completed, "
        f"with {repeats} repeated requests"
    )


def unpatched_upgrade(shop: Shop, orders: int) -> str:
    """Add a step without `Workflow.patched`, before any run is affected, and roll back."""
    early, late, fresh = (_ids(f"unpatched-{name}", orders) for name in ("early", "late", "fresh"))
    shop.build = "old"
    shop.grow(len(shop.nodes) or 3)
    # The store admits the build now. With the runs below, it would refuse it.
    shop.replace(shop.nodes[-1], "unpatched")
    shop.gather("await-orders", ["unknown"], shop.nodes[-1])
    shop.replace(shop.nodes[-1], "old")
    *others, last = shop.nodes
    shop.gather("checkout", early + late)
    shop.wait_for_runs("waiting", 2 * orders)
    for node in others:
        shop.replace(node, "unpatched")
    shop.settle()
    # Either build begins some of these, and the other one then cannot replay them.
    shop.gather("checkout", fresh)
    shop.gather("decide approve", early + fresh)
    results = shop.gather("await-orders", early + fresh)
    assert set(results.values()) == {SHIPPED}, results
    assert {request.client for request in _shipments(shop, "unpatched-early")} == {last.client}

    shop.replace(last, "unpatched")
    shop.gather("decide approve", late)
    for result in shop.gather("await-orders", late).values():
        assert "`receive approval`, but this build has `step insure` there" in result, result
    assert not _shipments(shop, "unpatched-late")

    # One node with the old build suffices, because the others offer the runs to it.
    shop.replace(shop.nodes[0], "old")
    shop.wait_for_runs("blocked", 0)
    results |= shop.gather("await-orders", late)
    assert set(results.values()) == {SHIPPED}, results
    requests = shop.provider.requests("unpatched")
    violations = evidence.saga_violations(requests, results)
    assert not violations, "\n".join(violations[:20])
    return (
        f"{orders} runs finished on the last old node; {orders} were blocked without one, and "
        f"finished after a rollback; the upgrade {shop.assert_no_repeats('unpatched')}"
    )


def _shipments(shop: Shop, prefix: str) -> list[Request]:
    return [request for request in shop.provider.requests(prefix) if request.action == "ship"]


def concurrency(shop: Shop, runs: int) -> str:
    """Check `concurrency:` and the order of its queue through a kill."""
    requests, text = _queue_through_kill(shop, "limited", runs, CONCURRENCY)
    peak = evidence.peak_concurrency(requests)
    assert peak == CONCURRENCY, f"{peak} requests were open at once"
    return f"at most {peak} at once; {text}"


def rate(shop: Shop, runs: int) -> str:
    """Check `rate:` and the order of its queue through a kill. This depends on the machine."""
    requests, text = _queue_through_kill(shop, "metered", runs, RATE)
    span = evidence.shortest_span(requests, RATE + 1)
    assert span > 1 - _JITTER, f"{RATE + 1} requests arrived within {span:.3f} s"
    return f"{RATE + 1} requests took at least {span:.3f} s; {text}"


def _queue_through_kill(shop: Shop, step: str, runs: int, limit: int) -> tuple[list[Request], str]:
    """Queue runs for a step, and kill its limiter's owner. Return the log and a summary."""
    provider, ids = shop.provider, _ids(step, runs)
    shop.grow(3)
    shop.settle()
    victim = shop.successors("@step", f"Main.{step}")[0]
    # The limit fills only if a request takes longer than the commits that pass a permit on.
    provider.latency = 1.0 if shop.cockroach else 0.1
    started = shop.others(victim)[0].send("start-in-order", step, *ids, timeout=PATIENCE)
    wait_until(lambda: len(provider.requests(step)) >= runs // 4, "a quarter has run", PATIENCE)
    _busiest(shop, step, [victim])
    victim.kill()
    started()
    _assert_finished(shop.gather("await", ids), step)
    requests = provider.requests(step)
    # A run can overtake the other holders of a permit, and one whose start the kill has delayed.
    overtaken = evidence.overtaking(requests, ids)
    assert overtaken <= limit, f"a run has overtaken {overtaken} earlier ones"
    return requests, (
        f"{runs} runs on {len({request.client for request in requests})} nodes, none overtook "
        f"more than {overtaken}, {len(evidence.repeats(requests))} repeated after the kill"
    )


def await_across_moves(shop: Shop, runs: int) -> str:
    """Await runs from a process and from other runs, while their shards move three times."""
    ids = _ids("awaited", runs)
    shop.grow(3)
    caller, leaver, victim = shop.nodes[:3]
    shop.gather("start receive", ids)
    waits = [caller.send(verb, *ids, timeout=PATIENCE) for verb in ("await", "watch")]
    shop.wait_for_runs("waiting", 2 * runs)
    shop.grow(4)
    shop.settle()
    leaver.drain()
    victim.kill()
    shop.gather("approve", ids, shop.nodes[-1])
    approved_at = time.monotonic()
    for wait in waits:
        assert json.loads(wait()) == ["Ok(Ok(Some(true)))"] * runs
    delay = time.monotonic() - approved_at
    return f"{2 * runs} waits outlasted a join, a SIGTERM and a kill, and returned in {delay:.2f} s"
