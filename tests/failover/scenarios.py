"""The faults of a Patroni cluster, and the load under which they strike."""

import json
import signal
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager, nullcontext
from typing import Final, Literal, NamedTuple

from meshrt.durable.entities.definition import CALL_TIMEOUT
from tests.cluster.acceptance import running
from tests.cluster.store_cluster import Application, Node, wait_until
from tests.entities import faults, large_state
from tests.entities.cluster import Cluster
from tests.entities.large_state import Archive
from tests.failover import verdict
from tests.failover.patroni import PATIENCE, Machine, Patroni, url_of
from tests.workflows.provider import Provider

# The start and the signal have the default timeout, and nothing repeats them.
_WORKFLOW: Final = """
@step fn post(action :: String, id :: String) -> String ! String do
  let request = Http.build(:post, "${Env.get("PROVIDER", "")}/${action}/${id}")
    |> Http.header("Idempotency-Key", Workflow.idempotency_key())
    |> Http.header("Client", Env.get("CLIENT", ""))
    |> Http.timeout(600000)
  Ok(Http.send(request)?.body)
end

fn go() -> Signal<Bool> = Signal.of("go")

@workflow fn relay(id :: String) -> String ! String do
  let first = post("first", id)?
  let _ = Workflow.receive(go(), 86400000)
  Ok("${first} ${post("second", id)?}")
end

fn run_relay(id :: String) do
  let run = Workflow.start(id, relay, id)
  Timer.sleep(2000)
  Workflow.signal(run, go(), true)
  Workflow.await(run, 150000)
end

fn relays(prefix :: String, number :: Int) -> Map<String, String> do
  if flag("runs") do
    let id = "${prefix}-${number}"
    let job = Job.async(fn -> run_relay(id) end)
    Timer.sleep(1000)
    relays(prefix, number + 1).put(id, "${Job.await(job)}")
  else
    %{}
  end
end
"""

_DEFINITION: Final = 'fn done(_) = "done"\n'
_COMMAND: Final = '    ["owners"] ->'
_BUILD: Final = {
    _DEFINITION: _DEFINITION + _WORKFLOW,
    _COMMAND: f'    ["relays", prefix] -> Json.encode(relays(prefix, 0))\n{_COMMAND}',
}

# The seconds that a step takes at most, unless the provider holds it.
_STEP_TIME: Final = 4.0

# The seconds for which a primary that is about to crash sends nothing to its replicas.
_REPLICATION_LAG: Final = 1.0


class Bank(Cluster):
    """The nodes of the bank, with a workflow of two steps that call `provider`."""

    APPLICATION = Application(Cluster.APPLICATION.folder, {"old": _BUILD})

    patroni: Patroni
    provider: Provider

    def start(self, **environment: str) -> Node:
        # Only the harness is told which server is the primary.
        return super().start(MESH_STORE=url_of(*self.patroni.machines), **environment)


@contextmanager
def running_bank(patroni: Patroni) -> Iterator[Bank]:
    """Yield three nodes whose store is on `patroni`."""
    with ExitStack() as resources:
        provider = resources.enter_context(closing(Provider()))
        provider.latency = _STEP_TIME
        settings = {"CALL_TIMEOUT_MS": str(CALL_TIMEOUT), "CLIENTS": "6", "CLIENT_PAUSE_MS": "200"}
        store = nullcontext(url_of(patroni.roles().primary))
        bank = resources.enter_context(
            running(Bank, "postgres", lambda: store, PROVIDER=provider.url, **settings)
        )
        bank.patroni = patroni
        bank.provider = provider
        bank.history.has_replica = True
        bank.grow(3)
        bank.settle()
        yield bank


Repair = Callable[[], object]


class Fault(NamedTuple):
    """A fault that makes a machine lose its `role`.

    `inject` returns the repair, which runs after the calls have resumed.
    """

    role: Literal["primary", "replica"]
    inject: Callable[[Machine], Repair]


def _switch_over(machine: Machine) -> Repair:
    machine.request("/switchover", {"leader": machine.name})
    return lambda: None


def _crash(machine: Machine) -> Repair:
    machine.kill()
    return machine.start


def _crash_ahead_of_replicas(machine: Machine) -> Repair:
    # The primary then has commits that the next one lacks.
    machine.send_signal(signal.SIGSTOP, "walsender")
    time.sleep(_REPLICATION_LAG)
    return _crash(machine)


def _crash_postgres(machine: Machine) -> Repair:
    machine.send_signal(signal.SIGKILL, "postgres")
    return lambda: None


def _freeze(machine: Machine) -> Repair:
    # The kernel still accepts connections and acknowledges data, so TCP detects nothing.
    machine.send_signal(signal.SIGSTOP)
    return lambda: machine.send_signal(signal.SIGCONT)


FAULTS: Final[dict[str, Fault]] = {
    "switchover": Fault("primary", _switch_over),
    "crash": Fault("primary", _crash_ahead_of_replicas),
    "postgres-crash": Fault("primary", _crash_postgres),
    "freeze": Fault("primary", _freeze),
    "replica-crash": Fault("replica", _crash),
    "replica-freeze": Fault("replica", _freeze),
}


class Report(NamedTuple):
    """The effects of a fault. Times are in seconds.

    Attributes:
        outage: The longest time in which no plain client could commit.
        longest: The duration of the longest call or query.
        delay: The longest time for which one has waited while the database was available.
        held_steps: The number of steps that ran throughout the outage.
    """

    outage: float
    longest: float
    delay: float
    calls: int
    runs: int
    held_steps: int


def check(bank: Bank, fault: Fault) -> Report:
    """Inject `fault` under load, and repair it. Assert that nothing fails or runs twice."""
    patroni, provider = bank.patroni, bank.provider
    victim = getattr(patroni.roles(), fault.role)
    first_call, first_commit = len(bank.history.calls), len(patroni.commits)
    prefix = f"run{first_call}-"
    results: dict[str, str] = {}
    held_steps = 0

    def under_load(_bank: Cluster) -> None:
        nonlocal held_steps
        for node in bank.nodes:
            node.set_flag("runs")
        runs = [node.send("relays", prefix + node.client, timeout=PATIENCE) for node in bank.nodes]
        wait_until(lambda: len(provider.requests(prefix)) >= 15, "runs are at all stages")
        # The earlier steps finish during the outage, and the next ones outlast it.
        provider.hold()
        unheld = len(provider.requests(prefix))
        wait_until(lambda: len(provider.requests(prefix)) >= unheld + 6, "steps are held")
        held_steps = len(provider.requests(prefix)) - unheld
        repair = fault.inject(victim)
        patroni.wait_for_commits()
        # The repair must not be what releases a call.
        waiting = [name for name, call in bank.history.calls.items() if call.ended is None]
        wait_until(lambda: all(bank.history.calls[name].ended for name in waiting), "calls return")
        provider.release()
        # New connections must also be fast while a server is still missing.
        time.sleep(_STEP_TIME)
        repair()
        roles = patroni.roles()
        assert getattr(roles, fault.role) is not victim, f"{victim.name} is still the {fault.role}"
        bank.url = url_of(roles.primary)
        for node in bank.nodes:
            node.set_flag("runs", False)
        for finished in runs:
            results.update(json.loads(finished()))

    # This checks the history, the casts, the view and the lease.
    faults.check(bank, under_load, strict=False)
    calls = list(bank.history.calls.values())[first_call:]
    violations = verdict.violations(calls, results, provider.requests(prefix))
    assert not violations, "\n".join(violations[:20])
    outages = verdict.outages(patroni.commits[first_commit:])
    return Report(
        outage=max((end - start for start, end in outages), default=0.0),
        longest=max(call.ended - call.started for call in calls if call.ended),
        delay=verdict.delay(calls, outages),
        calls=len(calls),
        runs=len(results),
        held_steps=held_steps,
    )


class ReplicatedArchive(Archive):
    """The nodes with one large entity, whose store is on `patroni`."""

    patroni: Patroni

    def start(self, **environment: str) -> Node:
        return super().start(MESH_STORE=url_of(*self.patroni.machines), **environment)


def check_large_state(patroni: Patroni) -> Iterator[tuple[str, large_state.Report]]:
    """Edit a state of 60 MB during failovers, and yield the name and the report of each."""

    def fail_over_in_rewrite(cluster: Archive) -> None:
        primary = patroni.roles().primary
        rewritten = cluster.owner.send("rewrite", "interrupted", timeout=PATIENCE)
        is_writing = """SELECT 1 FROM pg_stat_activity WHERE backend_xid IS NOT NULL
            AND state = 'active' AND query_start < clock_timestamp() - interval '0.2 s'"""
        wait_until(lambda: cluster.rows(is_writing), "the pages are being written", PATIENCE)
        _switch_over(primary)
        assert rewritten() == "2"
        cluster.url = url_of(patroni.roles().primary)

    def fail_over_and_move(cluster: Archive) -> Node:
        repair = _crash_ahead_of_replicas(patroni.roles().primary)
        patroni.wait_for_commits()
        cluster.wait_for_edits()
        repair()
        cluster.url = url_of(patroni.roles().primary)
        # Only a new owner shows what the next primary has stored.
        return large_state.kill_owner(cluster)

    store = nullcontext(url_of(patroni.roles().primary))
    # An edit waits for a rewrite, the failover and the repeated commit, which can exceed 30 s.
    settings = {"ITEMS": str(large_state.ITEMS), "CALL_TIMEOUT_MS": "120000"}
    with running(ReplicatedArchive, "postgres", lambda: store, **settings) as cluster:
        cluster.patroni = patroni
        cluster.create()
        yield "switchover in a rewrite", large_state.check(cluster, fail_over_in_rewrite)
        yield "crash, then a kill", large_state.check(cluster, fail_over_and_move)


def lose_commits(bank: Bank) -> list[str]:
    """Crash a primary whose replicas are asynchronous. Return the violations of the history."""
    roles = bank.patroni.roles()
    for node in bank.nodes:
        bank.start_load(node)
    faults.write_all(bank.nodes)
    roles.primary.send_signal(signal.SIGSTOP, "walsender")
    faults.write_all(bank.nodes)
    roles.primary.kill()
    bank.patroni.wait_for_commits()
    bank.stop_load()
    roles.primary.start()
    bank.url = url_of(bank.patroni.roles().primary)
    return bank.violations()
