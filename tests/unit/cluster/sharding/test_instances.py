"""The keys of a running program, with the images of a pretended peer, and with short periods."""

from collections.abc import Callable, Generator, Iterator
from dataclasses import dataclass, replace
from typing import Any

import pytest

from meshrt.cluster.remote.sharding_interface import KEYS_OF
from meshrt.cluster.sharding import idle_keys, images, samples
from meshrt.cluster.sharding.definition import ShardedService, program_driver
from meshrt.cluster.sharding.instance import Blocked
from meshrt.cluster.sharding.instances import Instances
from meshrt.cluster.sharding.protocol.ownership import shard_of
from meshrt.cluster.sharding.protocol.slots import Saved
from meshrt.cluster.sharding.services import SERVICES
from meshrt.process.core.held_effects import release
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.program.startup import run

NAME = "Main.Tally"
Steps = Generator[Any, Any, Any]


@dataclass
class Tally:
    """A sharded service with its client functions."""

    add: Callable[..., None]
    get: Callable[..., Steps]

    @property
    def host(self) -> Instances:
        return program_driver().hosts[NAME]


def start_at_zero(_me: Process, _key: int) -> Steps:
    yield from ()
    return 0


def define(init: Callable[..., Steps] = start_at_zero, **options: Any) -> Tally:
    service = ShardedService(NAME)
    service.shard(init, "Int", "Int", "", **options)
    return Tally(
        service.cast("add", lambda _me, total, n: total + n, "(Int)"),
        service.call("get", lambda _me, total: (total, total), "() -> Int"),
    )


@pytest.fixture(autouse=True)
def _forget_the_service() -> Iterator[None]:
    yield
    del SERVICES[NAME], KEYS_OF[NAME]


def until(me: Process, condition: Callable[[], object]) -> Steps:
    for _ in range(60_000):
        if condition():
            return
        yield from me.sleep(1)
    raise AssertionError("the condition never held")


def test_newer_image_blocks_its_key_fails_the_trial_and_moves_on_unchanged(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr("meshrt.cluster.sharding.instance.MAX_WAITING", 50)
    tally = define()

    def main(_me: Process) -> None:
        host = tally.host
        data = host.node.terms.pack([images.VERSION + 1, 0, {-99: "a later form"}])
        first = host.restore(1, shard_of(1), Saved(7, 0, 0, [], data))
        assert isinstance(first, Blocked)
        assert host.trial.has_failed
        host.region.add(first)
        for number in range(51):
            tally.add(1, number)
        # No other node exists, so the key comes back to this one.
        first.move()
        second: Any = host.region.running[1]
        assert (second is first, second.data) == (False, data)
        kept = [entry.operation.arguments[0] for entry in second.mailbox]
        assert kept == [*range(50)]

    assert run(main, halt=False) == 0
    error = capfd.readouterr().err
    assert "is blocked until a build can read its state: a newer release of Mesh" in error
    assert "request `add` dropped" in error


def test_sample_whose_upgrade_hangs_fails_the_trial(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(samples, "UPGRADE_TIMEOUT", 0.01)
    tally = define(upgrades={"String": lambda me, _old: me.sleep(10**9)})

    def main(me: Process) -> Steps:
        host = tally.host
        older = replace(host.sharded, state_type="String")
        data = images.encode_image(host.node.terms, older, images.Image("9", [], 0))
        host.trial._is_program_ready = True
        host.trial.update_level()
        assert host.agreement.is_ready
        samples.check_sample(host, 1, data)
        host.trial.update_level()
        assert not (host.agreement.is_ready or host.trial.has_failed)
        yield from until(me, lambda: host.trial.has_failed)

    assert run(main, halt=False) == 0
    assert "Tally(1): its `upgrade` has not returned within 0.01 s" in capfd.readouterr().err


def test_sweep_visits_a_changed_key_once_and_then_stops_its_timer(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    visits: list[int] = []
    visit = idle_keys.IdleKeys._visit_unchanged

    def record(sweeps: idle_keys.IdleKeys, key: int) -> None:
        if getattr(tally.host.region.running.get(key), "has_changed", False):
            visits.append(key)
        visit(sweeps, key)

    monkeypatch.setattr(idle_keys, "UNCHANGED_PERIOD", 0.01)
    monkeypatch.setattr(idle_keys, "_BATCH", 7)
    monkeypatch.setattr(idle_keys.IdleKeys, "_visit_unchanged", record)
    tally = define(init_digest="digest")

    def main(me: Process) -> Steps:
        for key in range(50):
            tally.add(key, 1)
        for key in range(50, 100):
            yield from tally.get(me, key)
        yield from until(me, lambda: not scheduler.timers)
        assert sorted(tally.host.region.running) == [*range(50)]

    assert run(main, halt=False) == 0
    assert sorted(visits) == [*range(50)]


def test_sweep_does_not_keep_the_program_alive() -> None:
    tally, hosts = define(init_digest="digest"), []

    def main(me: Process) -> Steps:
        yield from tally.get(me, 1)
        hosts.append(tally.host)

    assert run(main, halt=False) == 0
    assert [*hosts[0]._idle_keys._unchanged] == [1]


def test_casts_of_init_are_not_copied_for_each_further_one() -> None:
    records: list[object] = []

    def init(me: Any, key: int) -> Steps:
        yield from ()
        for _ in range(100):
            tally.add(key, 1)
            release()
            records.append(me.role.init_casts)
        return 0

    tally = define(init)

    def main(me: Process) -> Steps:
        yield from tally.get(me, 1)
        assert (yield from tally.get(me, 1)) == 100

    assert run(main, halt=False) == 0
    assert len({*map(id, records)}) == 1
