"""The random plan of one call of `Sim.chaos`. All functions are pure, apart from their generator.

A mixed plan uses a random subset of the kinds, because faults that are always mixed mask each other
(Groce et al., "Swarm Testing", 2012). A focused plan has a single kind, and aims at few events.

Most faults are *aimed*: they have a window, in which they strike at each boundary with the
probability `PlannedFault.hazard`. It falls with each repetition of an event, so that a poll cannot
absorb the faults that a commit needs.

A focused pause finds a leader that writes after its lease has expired. Focused delays find a reader
that fills a cache after its invalidation.
"""

from collections.abc import Iterable, Sequence
from random import Random
from typing import Any, Final, NamedTuple

from meshrt.sim.boundaries import PROCESS_EVENT
from meshrt.sim.results import MACHINE, Variables
from meshrt.system import settings

KINDS: Final = (
    *("crash", "stop", "pause", "partition", "cut", "reset"),
    *("skew", "outage", "drop", "delay", "stall", "repeat"),
)

OPERATION_EVENTS: Final = {
    "drop": ("before request ", "before response "),
    "delay": (
        *("before request ", "before response ", "before sql ", "after sql "),
        *("before step ", "after step ", "after reply "),
    ),
    "stall": (PROCESS_EVENT,),
    "repeat": ("after step ",),
}
"""The kinds that affect one operation, each with the prefixes of the events that announce one."""

# At these events, a fault makes the program act on outdated information. A pause holds an effect
# that the program has already decided on, and a delay holds a value that it has read.
_FOCUS_EVENTS: Final = {
    "pause": (
        *(f"before sql {write} " for write in ("INSERT", "UPDATE", "DELETE", "REPLACE")),
        *("before commit ", "before request ", "before step "),
    ),
    "delay": ("after sql SELECT ", "after reply "),
}

# The kind of the focused plan of each seed, or "". The length shares no factor with the periods of
# the other choices that depend on the seed's remainder.
_FOCUS_CYCLE: Final = ("", "", "", "", "pause", "delay", "")
_FOCUSED_DELAYS: Final = 10

NETWORK_KINDS: Final = ("partition", "cut", "reset")
"""The kinds that need two machines."""

# Crashes and pauses expose the most bugs, because they separate any two effects. The default is 1.
_WEIGHTS: Final = {
    **dict.fromkeys(("crash", "pause", "drop", "repeat"), 3),
    **dict.fromkeys(("partition", "outage", "delay", "stall"), 2),
}

# The other machines notice these kinds only if the fault outlasts a timeout.
_LASTING_KINDS: Final = ("pause", "partition", "cut", "outage")
_LONG_SHARE: Final = 0.35

# A fault that the default heartbeat timeout just misses delivers its messages as late as possible.
_UNDETECTED_SHARE: Final = 0.2

_AIMED_SHARE: Final = 0.75

# This share of the aimed faults waits from the start, because some work happens only once.
_EARLY_SHARE: Final = 0.3

_MAX_FAULTS: Final = 10
"""The faults of one call of `Sim.chaos`. Five delays, stalls or repeats count as one.

Limit (simulation, faults): A longer duration adds no faults. For more, call it several times.
"""

# These kinds hardly disturb the other work, so a plan can have several in place of another fault.
_MILD_KINDS: Final = ("delay", "stall", "repeat")
_MILD_PER_FAULT: Final = 5

_INSTANT_KINDS: Final = ("reset", "repeat")

_MAX_DELAY: Final = 8000
"""The duration of a delay or a stall that `Sim.chaos` injects.

Limit (simulation, milliseconds): A longer one needs `Sim.delay` or `Sim.stall`.
"""

_SHORTEST: Final = 100

_MAX_SKEW: Final = 60_000
"""The amount by which one fault of `Sim.chaos` moves a wall clock.

Limit (simulation, milliseconds): A larger offset needs `Sim.skew`.
"""

_MIN_TIMEOUT: Final = 1000


class PlannedFault(NamedTuple):
    """A call of `Sim.<kind>(*arguments)`. Times are milliseconds since the start of the chaos.

    From `earliest` on, it may strike any machine at a boundary. That machine replaces `MACHINE` in
    the arguments. Otherwise it strikes `victim` at `latest`. It is repaired after `duration`.
    A kind in `OPERATION_EVENTS` needs an operation, so it strikes at a boundary or not at all.

    Attributes:
        breadth: The typical number of different events that the fault lets pass.
        focus: The prefixes of the events that the fault prefers. Once the run has had such an
            event, the fault lets all others pass.
    """

    kind: str
    victim: str
    arguments: tuple[Any, ...]
    earliest: int
    latest: int
    duration: int
    breadth: float
    focus: tuple[str, ...] = ()

    def ignores(self, event: str, seen: Iterable[str]) -> bool:
        """Return whether `event` is outside the focus, and an event of `seen` is inside it."""
        if not self.focus or event.startswith(self.focus):
            return False
        return any(other.startswith(self.focus) for other in seen)

    def hazard(self, elapsed: float, repetitions: int, rarity: float) -> float:
        """Return the probability that the fault strikes at a boundary.

        Each kind of event gets a similar chance, however often it occurs. The probability rises
        towards `latest`, so that few faults have to fall back on a random time.

        Args:
            elapsed: The time since the start of the chaos.
            repetitions: The number of times that this event has occurred since `earliest`.
            rarity: The average number of occurrences of an event, divided by that of this one.
        """
        remaining = (self.latest - elapsed) / (self.latest - self.earliest)
        return min(0.5, rarity / (self.breadth * repetitions * max(remaining, 0.01) ** 2))


def draw_plan(
    random: Random, names: Sequence[str], external: Sequence[str], kinds: Sequence[str], ms: int
) -> list[PlannedFault]:
    """Return 1 to 10 faults for the machines `names`, or more mild ones, all over within `ms`.

    The machines `external` are only the far end of network faults.
    """
    subset = list(kinds)
    for _ in range(random.randrange(len(kinds))):
        subset.remove(random.choices(subset, [1 / _WEIGHTS.get(kind, 1) for kind in subset])[0])
    weights = [_WEIGHTS.get(kind, 1) for kind in subset]
    chosen = random.choices(subset, weights, k=random.randint(1, _MAX_FAULTS))
    chosen += [kind for kind in chosen if kind in _MILD_KINDS] * (_MILD_PER_FAULT - 1)
    plan = [_draw_fault(random, names, external, kind, ms) for kind in chosen]
    return sorted(plan, key=lambda fault: fault.earliest)


def focused_kind(seed: int) -> str:
    """Return the kind of fault for `draw_focused_plan`, or "" if the seed has a mixed plan."""
    return _FOCUS_CYCLE[seed % len(_FOCUS_CYCLE)]


def draw_focused_plan(
    random: Random, names: Sequence[str], kind: str, ms: int
) -> list[PlannedFault]:
    """Return one long pause or several delays, which make the program act on outdated information.

    Such a bug shows only if the other machines keep working, so any other fault masks it.
    """
    plan = []
    for _ in range(1 if kind == "pause" else _FOCUSED_DELAYS):
        fault = _draw_fault(random, names, (), kind, ms)
        if kind == "pause":
            fault = fault._replace(duration=_long_duration(random, ms))
        # Few events are in the focus, so the fault lets few pass. Its start spreads it over time.
        last = ms - fault.duration
        earliest = random.randint(0, last * 3 // 4)
        plan.append(
            fault._replace(earliest=earliest, latest=last, breadth=1, focus=_FOCUS_EVENTS[kind])
        )
    return sorted(plan, key=lambda fault: fault.earliest)


def _draw_fault(
    random: Random, names: Sequence[str], external: Sequence[str], kind: str, ms: int
) -> PlannedFault:
    victim, *others = random.sample(names, len(names))
    is_aimed = kind in OPERATION_EVENTS or (kind != "cut" and random.random() < _AIMED_SHARE)
    duration = _draw_duration(random, kind, ms)
    arguments: tuple[Any, ...] = (MACHINE,)
    if kind == "partition":
        allies = [] if is_aimed else others[: random.randrange(max(len(names) // 2, 1))]
        arguments = (tuple(sorted([victim, *allies])) if allies else (MACHINE,),)
    elif kind == "cut" or (kind == "reset" and not is_aimed):
        arguments = tuple(random.sample([victim, random.choice([*others, *external])], 2))
    elif kind == "skew":
        arguments = (MACHINE, random.choice((-1, 1)) * log_uniform(random, _SHORTEST, _MAX_SKEW))
    elif kind == "outage":
        arguments = (random.choice([(MACHINE,), tuple(names)]),)
    elif kind in ("drop", "delay", "stall"):
        arguments = (MACHINE, duration)
    last = ms - duration
    earliest = latest = random.randint(0, last)
    if is_aimed:
        earliest = 0 if random.random() < _EARLY_SHARE else earliest
        latest = random.randint((earliest + last) // 2, last)
    breadth = 4 * 10 ** random.random()
    return PlannedFault(kind, victim, arguments, earliest, latest, duration, breadth)


def _draw_duration(random: Random, kind: str, ms: int) -> int:
    if kind in _INSTANT_KINDS:
        return 0
    if kind in ("delay", "stall"):
        return log_uniform(random, _SHORTEST, min(ms // 2, _MAX_DELAY))
    draw = random.random() if kind in _LASTING_KINDS else 1
    if draw < _LONG_SHARE:
        return _long_duration(random, ms)
    if draw < _LONG_SHARE + _UNDETECTED_SHARE:
        return round(min(ms, settings.NET_TICKTIME_MS.default) * random.uniform(0.4, 0.9))
    return log_uniform(random, _SHORTEST, ms)


def _long_duration(random: Random, ms: int) -> int:
    return round(ms * random.uniform(0.55, 0.8))


def log_uniform(random: Random, shortest: int, longest: int) -> int:
    """Return a number up to `longest` whose order of magnitude is uniform from `shortest` on."""
    return min(longest, round(shortest * (longest / shortest) ** random.random()))


def short_timeouts(ms: int) -> Variables:
    """Return the settings with which a long fault within `ms` of chaos causes a failover."""
    shortened = (settings.NET_TICKTIME_MS, ms // 6), (settings.LEASE_MS, ms // 4)
    return tuple(
        (setting.name, str(max(value, _MIN_TIMEOUT)))
        for setting, value in shortened
        if value < setting.default
    )
