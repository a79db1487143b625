"""The entities as `meshc observe` sees them, with an in-memory store."""

import sys

import pytest
import trio

from meshrt.durable.entities import observation, runtime
from meshrt.durable.entities.definition import EntityType
from meshrt.durable.entities.rules.activation import Activation
from meshrt.durable.entities.rules.instrument import INSTRUMENTS
from meshrt.durable.entities.rules.turn import State
from meshrt.durable.store.interface import encode_key
from meshrt.process.api import spawn
from meshrt.process.behaviours import job
from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe import cpu_sampler, keys
from tests.unit.durable.entities.driving import increment, result_of


@pytest.fixture(autouse=True)
def _no_samples(monkeypatch):
    monkeypatch.setattr(cpu_sampler, "shares", lambda _accounts_of: {})


def test_state_is_marked_until_the_store_has_confirmed_it(counter):
    started, released = trio.Event(), trio.Event()

    def body(me):
        yield from add(me, 1)
        store = runtime.sandbox().store
        commit = store.commit

        async def held(batch):
            if batch.states:
                started.set()
                await released.wait()
            return await commit(batch)

        store.commit = held
        spawn(add, 1).at_exit(me.send)
        yield from me.trio(started.wait)
        during = keys.find_key("Counter(1)").status, keys.state_details("Counter(1)")
        released.set()
        yield from me.receive()
        return during, keys.state_details("Counter(1)")

    add = counter.call("add", increment, inline=True)
    during, after = result_of(body)
    assert during == ("committing", {"text": "2", "uncommitted": 1})
    assert after == {"text": "2", "uncommitted": 0}


def test_result_of_init_is_not_shown_as_a_stored_state(counter):
    def body(me):
        yield from read(me, 1)
        return keys.find_key("Counter(1)").status, keys.state_details("Counter(1)")["text"]

    read = counter.call("read", lambda _me, count: (count, count))
    assert result_of(body) == ("not stored", None)


def test_samples_count_for_inline_turns_processes_jobs_and_serialization(counter, monkeypatch):
    accounts = {}

    def sample(place):
        source = observation.EntityKeys(runtime.current_driver(), runtime.TYPES)
        accounts[place] = source.account_of(scheduler.running, sys._getframe())

    def handler(place):
        return lambda _me, count: (count + 1, sample(place))

    def with_job(me, count):
        yield from job.wait(me, job.start(me, sample, "job"))
        return count, None

    def row(*arguments, original=Activation.row):
        sample("serialization")
        return original(*arguments)

    def body(me):
        for call in calls:
            yield from call(me, 1)
        sample("caller")

    monkeypatch.setattr(Activation, "row", row)
    calls = [
        counter.call("process", handler("process")),
        counter.call("inline", handler("inline"), inline=True),
        counter.call("job", with_job, suspends=True),
    ]
    result_of(body)
    places = "process", "inline", "job", "serialization"
    address = "Main.Counter", encode_key(1)
    assert accounts == dict.fromkeys(places, address) | {"caller": None}


def test_turns_rank_entities_without_samples_and_are_counted_only_while_observed(
    counter, monkeypatch
):
    def body(me):
        before = list(INSTRUMENTS)
        yield from add(me, 9)
        assert before == INSTRUMENTS
        keys.shares()
        for key in 1, 2, 2, 2, 3, 3:
            yield from add(me, key)
        monkeypatch.setattr(observation, "WINDOW", 0)
        names = [key.name for key in keys.busy_keys({}, 2)]
        monkeypatch.setattr(observation, "IDLE_TIMEOUT", -1)
        observation._TURNS._rotate(None)
        assert before == INSTRUMENTS
        return names

    monkeypatch.setattr(observation, "WINDOW", 600)
    add = counter.call("add", increment, inline=True)
    assert result_of(body) == ["Counter(2)", "Counter(3)"]


def test_search_for_the_largest_of_many_entities_lets_processes_run(counter, monkeypatch):
    pauses = []

    async def checkpoint():
        pauses.append(None)

    def body(me):
        cache = runtime.current_driver().host.owner.cache
        for behaviour, key, size in [
            *((counter, key, key % 7919) for key in range(8000)),
            (counter, "of another build", 10**6),
            (internal, 1, 10**6),
        ]:
            entity = Activation(behaviour, encode_key(key))
            entity.state, entity.used_at = State(0, True), float("inf")
            cache.entities[entity.address] = entity
            cache.resize(entity, size)
        return (yield from me.trio(keys.top_keys, "memory", 2))

    internal = EntityType("@step", lambda _me, _key: 0, key_type="Int", state_type="Int")
    monkeypatch.setattr(observation, "checkpoint", checkpoint)
    assert [key["name"] for key in result_of(body)["keys"]] == ["Counter(7918)", "Counter(7917)"]
    assert len(pauses) >= 8


def test_name_without_a_module_must_be_unambiguous(counter):
    def body(me):
        yield from add(me, 1)
        with pytest.raises(ValueError, match=r"Cart is ambiguous. Use one of: Old.Cart, Shop.Cart"):
            keys.find_key("Cart(1)")
        return keys.find_key("Counter(1)").name

    for name in "Shop.Cart", "Old.Cart", "Shop.Counter":
        EntityType(name, lambda _me, _key: 0, key_type="Int", state_type="Int")
    add = counter.call("add", increment)
    assert result_of(body) == "Counter(1)"
