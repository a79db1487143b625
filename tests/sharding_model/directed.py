"""Directed scripts, which force the races that the rules of the protocol exist for.

A short cut holds the data of one link without losing it, so it fixes the order of two messages for
any seed. The scripts treat all rooms alike, so they do not depend on the rooms' owners.
"""

from collections.abc import Callable
from dataclasses import replace

from tests.sharding_model.facts import TAKEOVER_TIME
from tests.sharding_model.scripts import Request, Script

_ROOMS = range(10)
_TAKEOVER_MS = int(TAKEOVER_TIME * 1000) + 100
# A node checks its readiness at growing intervals, so it notices this one after about 630 ms.
_WARM_UP_MS = 400


def _each(action: str = "plain", ms: int = 0, *, after: int = 0) -> list[Request]:
    """Return one cast for each room. The sender waits `after` ms before the first."""
    first, *others = (Request(key, action, ms) for key in _ROOMS)
    return [replace(first, delay=after), *others]


def _to_pids(action: str = "plain", ms: int = 0, *, after: int = 0) -> list[Request]:
    """Return one message for the pid of each room, as `_each` does."""
    return [replace(request, via="pid") for request in _each(action, ms, after=after)]


def _casts(kind: str, count: int, action: str = "plain", *, after: int = 0) -> list[Request]:
    """Return one cast for each of the first keys of a service, as `_each` does."""
    return [replace(request, kind=kind) for request in _each(action, after=after)[:count]]


def _publications(count: int, pace: int) -> list[Request]:
    return [Request(0, delay=pace, via="group")] * count


def _cluster(hosts: str, callers: str = "", action: str = "plain", step: int = 1000) -> Script:
    """Return a script that has started all rooms."""
    script = Script(hosts, callers, step)
    script.send(script.nodes[-1], _each(action))
    script.census()
    return script


def _unready_host() -> Script:
    """Return a script whose host runs all rooms at level 0, so that any new host takes some."""
    script = Script("")
    script.start("a", warm_up=2500)
    script.start("x", is_host=False)
    script.await_members()
    script.send("x", _each())
    script.sleep(300)
    return script


def join_with_slow_sender() -> Script:
    """The new host gets a sender's later requests before the old host gets its earlier ones."""
    script = _cluster("a", "x", "watch")
    script.start("b", warm_up=_WARM_UP_MS)
    script.send("x", _each("alarm", 1500, after=300) + _each(after=200) + _each(after=300))
    script.sleep(450)
    script.do("cut", "x", "a")
    script.sleep(600)
    script.do("heal")
    script.census()
    return script


def join_with_slow_receiver() -> Script:
    """A key sends one message before its move and one after it, and the first is delayed.

    The key exits while the round for a second new host waits for the first one.
    """
    script = _cluster("a", "x")
    script.start("b", warm_up=_WARM_UP_MS)
    script.send("x", _each("emit", 800, after=450) + _each("emit") + _each(after=400))
    script.sleep(300)
    script.start("c", warm_up=_WARM_UP_MS)
    script.sleep(550)
    script.do("cut", "b", "a")
    script.sleep(300)
    script.do("cut", "a", "x")
    script.sleep(250)
    script.do("heal")
    script.do("cut", "a", "x")
    script.sleep(400)
    script.do("heal")
    script.census()
    return script


def stop_with_busy_keys() -> Script:
    """A host and a caller stop while keys call each other, quit, crash or are busy for long."""
    script = _cluster("ab", "x")
    script.send("b", _each("watch"))
    script.sleep(100)
    script.send("b", [Request(key, "slow", 1500) for key in _ROOMS[6:]])
    script.send("b", [Request(key, "relay", 300) for key in _ROOMS[:5]])
    script.send("x", _each(after=200))
    script.sleep(20)
    script.remove("stop", "a")
    script.sleep(300)
    script.remove("stop", "x")
    script.census()
    for key, action in enumerate(["stop", "panic"]):
        script.send("b", [Request(key, "alarm", 10), Request(key, action, 50), Request(key)])
    script.census()
    return script


def stop_with_slow_sender() -> Script:
    """A host without keys gives up its shards while the first requests are on their way to it."""
    script = Script("ab", "x")
    script.census()
    script.do("cut", "b", "a")
    script.remove("stop", "a")
    script.sleep(200)
    script.do("heal")
    script.do("cut", "a", "x")
    script.do("cut", "x", "a")
    script.send("x", _each())
    script.sleep(2000)
    script.do("heal")
    script.census()
    return script


def join_with_broken_link() -> Script:
    """A new host loses the old one for 3 seconds, before that has announced its keys."""
    # With a short tick time, the caller would soon drop one of the two.
    script = Script("a", "x", tick_time=15)
    script.send("x", _each())
    script.census()
    script.start("b", warm_up=_WARM_UP_MS)
    script.sleep(450)
    script.do("cut", "x", "a")
    script.sleep(450)
    script.do("reset", "a", "b")
    script.do("heal")
    script.do("cut", "a", "b")
    script.send("b", _each(after=50))
    script.sleep(2400)
    script.do("heal")
    script.census()
    return script


def broken_link_and_crash() -> Script:
    """Two hosts lose each other for a while, and a caller reaches their round with another view.

    The caller starts that round because it is the last to notice the crash of another caller.
    """
    script = Script("ab", "xy", tick_time=15)
    script.send("x", _each())
    script.census()
    script.do("cut", "a", "b")
    script.do("reset", "a", "b")
    script.sleep(100)
    script.do("cut", "y", "x")
    script.remove("crash", "y")
    script.sleep(100)
    script.do("heal")
    script.do("cut", "a", "b")
    script.send("a", _each(after=50))
    script.sleep(2200)
    script.do("heal")
    script.census()
    return script


def joins_with_faults() -> Script:
    """A node sends requests before it has met its peers. Another joins while a host hangs."""
    script = _cluster("ab")
    script.start("x", is_host=False)
    script.do("cut", "x", "a")
    script.do("cut", "x", "b")
    script.sleep(5)
    script.send("x", _each(), is_early=True)
    script.sleep(500)
    script.do("heal")
    script.census()
    # The new node sends its marker only when it has met the host that hangs.
    script.start("y", is_host=False)
    script.do("cut", "y", "x")
    script.sleep(100)
    script.do("pause", "b")
    script.do("heal")
    script.send("x", _each(after=1100))
    script.sleep(2400)
    script.do("resume", "b")
    script.census()
    return script


def reset_and_crash() -> Script:
    """A host is unreachable for a second, while a sender uses another. Then it crashes."""
    script = _cluster("ab", "x", "watch")
    for name in "bx":
        script.do("cut", name, "a")
        script.do("reset", name, "a")
    script.send("x", _each(after=100) + _each(after=1200))
    script.sleep(500)
    script.do("heal")
    # The detour of the first requests ends only after the next ones have arrived.
    script.do("cut", "x", "b")
    script.sleep(1000)
    script.do("heal")
    script.census()
    script.send("x", _each("slow", 100))
    for key in _ROOMS:
        script.send("x", [Request(key, is_call=True, delay=10), Request(key, delay=50)])
    script.sleep(60)
    script.remove("crash", "a")
    script.census()
    return script


def crash_of_an_intermediate_owner() -> Script:
    """Calls move to a second host, which crashes in their handlers after a third has joined."""
    script = _cluster("ab", "x")
    script.send("x", _each("slow", 300))
    for key in _ROOMS:
        script.send("x", [Request(key, "slow", 3000, is_call=True, delay=50)])
    script.sleep(100)
    script.remove("stop", "a")
    script.sleep(600)
    script.start("c")
    script.sleep(1000)
    script.remove("crash", "b")
    script.census()
    return script


def long_pause() -> Script:
    """A host resumes after two others have restarted its keys, of which some were about to move."""
    script = _cluster("ab")
    script.start("c", warm_up=_WARM_UP_MS)
    script.send("b", _each("slow", 600, after=450))
    script.sleep(900)
    script.do("cut", "b", "a")
    script.sleep(300)
    script.do("pause", "a")
    script.do("heal")
    script.send("b", _each(after=_TAKEOVER_MS))
    script.sleep(_TAKEOVER_MS + 1200)
    script.do("resume", "a")
    script.sleep(1000)
    script.census()
    return script


def even_partition() -> Script:
    """Both sides run all keys, and each key is busy and has a mailbox when they meet again."""
    script = _cluster("ab")
    script.do("partition", "a")
    for name in "ab":
        script.send(name, _each("slow", 9000, after=_TAKEOVER_MS) + _each())
    script.sleep(_TAKEOVER_MS + 1200)
    script.do("heal")
    script.sleep(9000)
    script.census()
    return script


def pause_with_waiting_requests() -> Script:
    """A host still has a sender's request in a slot when the sender has moved on without it."""
    script = _cluster("abc")
    script.do("cut", "c", "a")
    script.do("reset", "a", "b")
    script.send("b", _each(after=1000) + _each(after=_TAKEOVER_MS))
    script.sleep(1200)
    script.do("pause", "a")
    script.sleep(_TAKEOVER_MS + 200)
    script.do("resume", "a")
    script.sleep(100)
    script.do("heal")
    script.sleep(1000)
    script.census()
    return script


def brief_host_in_own_view() -> Script:
    """A host sends requests to a new host, which leaves before any round has finished."""
    script = _unready_host()
    script.do("cut", "x", "a")
    script.start("b", warm_up=5000)
    script.send("a", _each(after=400) + _each(after=400))
    script.sleep(600)
    script.do("cut", "x", "b")
    script.remove("stop", "b")
    script.sleep(400)
    script.do("heal")
    script.sleep(1500)
    script.census()
    return script


def brief_host_in_view_of_caller() -> Script:
    """A caller sends requests to a new host, which leaves before the old host's view has it."""
    script = _unready_host()
    script.start("b", warm_up=5000)
    script.do("pause", "x")
    script.sleep(200)
    # The old host has the connection, but does not learn that the join is complete.
    script.do("cut", "b", "a")
    script.do("resume", "x")
    script.send("x", _each(after=300) + _each(after=400))
    script.sleep(500)
    script.remove("stop", "b")
    script.sleep(400)
    script.do("heal")
    script.sleep(1500)
    script.census()
    return script


def publications_in_a_move() -> Script:
    """A sender alternates between publications, casts and messages while a host stops in steps."""
    script = _cluster("ab", "x", step=2)
    mixed = []
    for key in _ROOMS:
        listing = Request(0, "list", via="group")
        mixed += [*_publications(2, 6), Request(key), *_publications(1, 0), listing]
        mixed += [Request(9 - key, via="pid"), Request(key * 3 % 10)]
    script.send("x", mixed)
    script.send("b", _publications(12, 9))
    script.remove("stop", "a")
    script.census()
    return script


def publications_behind_slow_handlers() -> Script:
    """Busy keys collect entries on both hosts. A subscriber then hears late from the new one."""
    script = _cluster("a", "xy")
    script.send("x", _each("slow", 600))
    script.start("b", subscribes=False)
    script.send("x", (_each(after=200) + _publications(1, 0) + _to_pids()) * 2)
    script.sleep(590)
    script.send("y", [Request(0, "list", delay=10, via="group")] * 8)
    script.send("x", _publications(15, 4))
    script.census()
    return script


def publisher_outside_the_view() -> Script:
    """A new node that cannot reach one member publishes. The keys' new host receives it late."""
    script = _cluster("ab", "x", step=2)
    script.start("y", is_host=False)
    script.do("cut", "y", "x")
    script.do("cut", "x", "y")
    script.sleep(200)
    script.do("cut", "y", "b")
    script.send("y", _publications(5, 25), is_early=True)
    script.send("x", _each(after=50))
    script.remove("stop", "a")
    script.sleep(1500)
    script.do("heal")
    script.census()
    return script


def publishers_that_leave() -> Script:
    """A member and a node outside the view publish and exit, just before the slots are sent."""
    script = _cluster("ab", "xz")
    script.start("y", is_host=False)
    script.do("cut", "y", "x")
    script.do("cut", "x", "y")
    script.send("b", _each("slow", 500))
    script.sleep(200)
    script.remove("stop", "a")
    script.sleep(250)
    script.do("cut", "a", "x")
    script.sleep(150)
    for name, verb in ("z", "stop"), ("y", "crash"):
        script.send(name, _publications(1, 0), is_early=True)
        script.sleep(50)
        script.remove(verb, name)
        script.sleep(100)
    # The slots arrive before their new host has finished the round.
    script.do("heal")
    script.do("cut", "x", "b")
    script.sleep(200)
    script.do("heal")
    script.census()
    return script


def first_hosts_with_requests() -> Script:
    """The only two hosts start together, and each has requests for all keys.

    No fault can separate a marker from the handshake before it, so the script makes six attempts.
    """
    script = Script("")
    for attempt in range(6):
        for name in "ab":
            if attempt:
                script.do("restart", name)
            else:
                script.start(name)
        script.sleep(2)
        for name in "ab":
            script.send(name, _each()[:2] + _each(after=150)[:2], is_early=True)
        script.do("await_jobs")
        script.sleep(100)
    script.census()
    return script


def first_request_between_reconnections() -> Script:
    """A caller loses both hosts, and sends its first request when only one is back."""
    script = Script("ab", "x")
    script.send("a", _each())
    script.census()
    script.do("cut", "x", "a")
    for name in "ab":
        script.do("reset", "x", name)
    script.send("x", _each(after=300))
    script.sleep(400)
    script.do("heal")
    script.census()
    return script


def open_calls_and_monitors_in_a_move() -> Script:
    """Keys panic, and move with open calls and monitors. Some then stop, and some start again."""
    script = _cluster("ab", "x")
    panics = [*_each("panic", after=50), Request(0, "panic", is_call=True)]
    script.send("x", _to_pids("watch") + panics)
    for key in _ROOMS:
        script.send("x", [Request(key, "later" if key % 2 else "park", 900, is_call=True)])
    script.sleep(100)
    script.remove("stop", "a")
    script.send("x", _each("stop", after=300)[:6])
    script.census()
    script.send("x", _to_pids() + _to_pids("watch"))
    script.census()
    # The sender's node still has the pids of the stopped keys.
    script.do("cut", "b", "x")
    script.send("x", _each() + _to_pids(after=100))
    script.sleep(200)
    script.do("heal")
    script.census()
    return script


def work_in_a_move() -> Script:
    """Workers finish before their keys move, during the move, and long after it."""
    script = _cluster("ab", "x")
    for ms in (15, 30, 45, 60, 400, 900):
        script.send("b", _each("work", ms))
    script.send("b", _each("slow", 500, after=5)[:5])
    script.sleep(15)
    script.remove("stop", "a")
    script.census()
    # The results and the exits wait in closed shards. The workers' node has a higher serial number.
    script.send("b", _each("work", 900) + _publications(1, 300))
    script.start("c", subscribes=False)
    script.sleep(400)
    script.do("cut", "x", "c")
    script.start("y", is_host=False)
    script.sleep(2)
    script.send("y", [Request(0)], is_early=True)
    script.sleep(800)
    script.do("heal")
    script.census()
    return script


def children_in_a_move() -> Script:
    """Linked children crash, and then their keys move."""
    script = Script("ab")
    script.send("b", _casts("den", 6) + _casts("den", 6, "kill"))
    script.census()
    script.remove("stop", "a")
    script.send("b", _casts("den", 6, after=30))
    script.census()
    return script


def children_in_a_pause() -> Script:
    """Linked children crash, and a pause outlasts the time limit of their `terminate`."""
    script = Script("a")
    script.send("a", _casts("den", 2))
    script.census()
    script.send("a", _casts("den", 2, "kill"))
    script.sleep(20)
    script.do("pause", "a")
    script.sleep(6000)
    script.do("resume", "a")
    script.census()
    return script


def stop_with_hung_handlers() -> Script:
    """Handlers outlast the shutdown timeout of their host."""
    script = _cluster("ab")
    script.send("b", _each("panic", 27000) + _each())
    script.sleep(100)
    script.remove("stop", "a")
    script.sleep(27000)
    script.census()
    return script


def unreadable_states() -> Script:
    """A rollback follows an upgrade. Its host returns the keys, and blocks them as the last host.

    Another host takes the blocked keys, and the newer build finally recovers them.
    """
    script = Script("a")
    script.send("a", _casts("desk", 10) + _each()[:2])
    script.start("b", build=4)
    script.await_members()
    script.remove("stop", "a")
    script.census()
    script.start("c")
    script.send("b", [Request(key % 10, delay=3, kind="desk") for key in range(60)])
    script.census()
    script.remove("stop", "b")
    script.census()
    script.start("d")
    script.census()
    script.start("e", build=4)
    script.await_members()
    for name in "cd":
        script.remove("stop", name)
    script.census()
    return script


def pages_in_a_pause() -> Script:
    """Watchers start the keys of a paused host again, on the larger side."""
    script = _cluster("abc")
    for page in _each("page", _TAKEOVER_MS + 3000):
        script.send("b", [page])
    script.sleep(100)
    script.do("pause", "a")
    script.sleep(_TAKEOVER_MS + 1000)
    script.do("resume", "a")
    script.census()
    return script


def _stop_until_the_first_move(source: str, target: str) -> Script:
    """Return a script in which `a` stops, and a link is cut as its first keys leave for `b`."""
    script = _cluster("ab", "x", "watch")
    script.send("x", _each("slow", 100) + _each() + _publications(20, 10))
    script.sleep(50)
    script.do("cut_at_move", source, target)
    script.remove("stop", "a")
    script.await_move(1000)
    return script


def _reset_with_held_data(source: str, target: str) -> Script:
    script = _stop_until_the_first_move(source, target)
    script.sleep(100)
    script.do("reset", "a", "b")
    script.do("heal")
    script.census()
    return script


def reset_before_the_keys_arrive() -> Script:
    """The sender must repeat its moves."""
    return _reset_with_held_data("a", "b")


def reset_before_the_confirmation_arrives() -> Script:
    """The sender must not repeat its moves, whose requests have run."""
    return _reset_with_held_data("b", "a")


def crash_before_the_confirmation_arrives() -> Script:
    """The sender restores its keys without the requests that have run, and a new host gets them."""
    script = _stop_until_the_first_move("b", "a")
    script.start("c")
    script.sleep(100)
    script.do("reset", "a", "b")
    script.remove("crash", "b")
    script.do("heal")
    script.census()
    return script


def stop_beside_a_hung_node() -> Script:
    """A host must stop before its peers remove a node that hangs."""
    script = Script("abc", "x", shutdown_ms=2200)
    script.send("x", _each("watch"))
    script.census()
    script.do("pause", "c")
    script.remove("stop", "a")
    script.send("x", _each(after=1300) + _each(after=100) + _each(after=600))
    script.send("b", _publications(20, 100))
    script.sleep(2300)
    script.do("resume", "c")
    script.census()
    return script


# A build is compiled at its first use, which repeats the earlier scripts.
SCRIPTS: list[Callable[[], Script]] = [
    unreadable_states,
    publications_in_a_move,
    publications_behind_slow_handlers,
    publisher_outside_the_view,
    publishers_that_leave,
    first_hosts_with_requests,
    first_request_between_reconnections,
    open_calls_and_monitors_in_a_move,
    work_in_a_move,
    children_in_a_move,
    stop_with_hung_handlers,
    join_with_slow_sender,
    join_with_slow_receiver,
    stop_with_busy_keys,
    stop_with_slow_sender,
    join_with_broken_link,
    joins_with_faults,
    reset_and_crash,
    long_pause,
    even_partition,
    pause_with_waiting_requests,
    broken_link_and_crash,
    crash_of_an_intermediate_owner,
    brief_host_in_own_view,
    brief_host_in_view_of_caller,
    children_in_a_pause,
    pages_in_a_pause,
    reset_before_the_keys_arrive,
    reset_before_the_confirmation_arrives,
    crash_before_the_confirmation_arrives,
    stop_beside_a_hung_node,
]
