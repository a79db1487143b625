"""The `--sim-*` options, which `meshc test` and the pytest plugin share.

Every pytest session loads this module, so it imports nothing else of Mesh.
"""

import re
from argparse import ArgumentTypeError, Namespace
from collections.abc import Callable
from typing import NamedTuple

DEFAULT_LIMIT = 10
"""The CPU time of one seed, unless `--sim-limit` changes it.

Limit (simulation, seconds): The seed is truncated as soon as all its processes wait. It fails if
they stay busy for as long again.
"""

_NUMBER = "[0-9]{1,18}"
_POSITIVE = "[1-9][0-9]{0,8}"
_FAULT = rf"({_NUMBER})(?:=([0-9a-f]{{6}})\.({_POSITIVE}))?"

Replay = tuple[int, frozenset[int] | None, tuple[tuple[int, str, int], ...]]


class SimOptions(NamedTuple):
    """The options of each `Sim.run`.

    Attributes:
        replay: The only seed to run, the numbers of its enabled faults (None for all), and the
            events at which some of them strike. See `meshrt.sim.results.Options`.
        seeds: A number of seeds or a range of seeds, which overrides the test's own number.
        seconds: The minimum duration of the search, in seconds of real time.
        limit: The CPU time limit of one run, in seconds.
        shrink: Whether to remove the faults that a failure does not need.
        shuffle: The integer that selects the first seed, or None to start at 0.
        cores: The number of cores for all test files together, or 0 for all available cores.
    """

    replay: Replay | None = None
    seeds: int | range | None = None
    seconds: int = 0
    limit: int = DEFAULT_LIMIT
    shrink: bool = True
    shuffle: int | None = None
    cores: int = 0


def add_sim_options(declare: Callable[..., object], prefix: str = "") -> None:
    """Declare the options by calling `declare`, which takes the arguments of `add_argument`.

    `prefix` is inserted after the `--` of each option.
    """

    def add(option: str, **details: object) -> None:
        declare(f"--{prefix}{option.removeprefix('--')}", **details)

    add(
        "--sim-seed",
        type=_replay,
        metavar="N[:FAULTS]",
        help="replay seed N and print its trace, without checking `Sim.sometimes` and the events "
        "of `Sim.at`; 9:2,4 enables only faults 2 and 4, 9:none enables none, and 9:2=a527e1.3 "
        "anchors fault 2 to the third occurrence of an event; faults are numbered from 0, and "
        "short timeouts count as fault 0",
    )
    add(
        "--sim-seeds",
        type=_seeds,
        metavar="N",
        help="run N seeds in each simulation, or a range such as 100..200, which excludes 200; "
        "with fewer seeds than the test's own, a `Sim.sometimes` that is never true or a "
        "`Sim.chaos` without a fault is only a warning",
    )
    add(
        "--sim-seconds",
        type=_seconds,
        default=0,
        metavar="N",
        help="run further seeds until each simulation has taken N seconds of real time",
    )
    add(
        "--sim-limit",
        type=_seconds,
        default=DEFAULT_LIMIT,
        metavar="N",
        help=f"truncate a seed after N seconds of CPU time (default: {DEFAULT_LIMIT})",
    )
    add(
        "--sim-no-shrink",
        action="store_true",
        help="report a failing seed with all its faults, and without a regression test",
    )


def sim_options(parsed: Namespace, shuffle: int | None, cores: int = 0) -> SimOptions:
    """Return the options of a parsed command line. Raises ValueError if they conflict."""
    if parsed.sim_seed and (parsed.sim_seeds or parsed.sim_seconds):
        raise ValueError("--sim-seed cannot be used with --sim-seeds or --sim-seconds")
    return SimOptions(
        parsed.sim_seed,
        range(*parsed.sim_seeds) if isinstance(parsed.sim_seeds, tuple) else parsed.sim_seeds,
        parsed.sim_seconds,
        parsed.sim_limit,
        not parsed.sim_no_shrink,
        shuffle,
        cores,
    )


def _replay(text: str) -> Replay:
    if not re.fullmatch(f"{_NUMBER}(:none|:{_FAULT}(,{_FAULT})*)?", text):
        raise ArgumentTypeError(f"not a seed such as 9, 9:2,4 or 9:none: '{text}'")
    seed, has_faults, listing = text.partition(":")
    faults = re.findall(_FAULT, listing)
    numbers = frozenset(int(number) for number, _, _ in faults)
    anchors = tuple((int(number), digest, int(count)) for number, digest, count in faults if digest)
    return int(seed), numbers if has_faults else None, anchors


def _seconds(text: str) -> int:
    if not re.fullmatch(_POSITIVE, text):
        raise ArgumentTypeError(f"not a time in seconds: '{text}'")
    return int(text)


def _seeds(text: str) -> int | tuple[int, int]:
    # pytest-xdist sends the parsed options to its workers, and cannot serialize a range.
    if re.fullmatch(_POSITIVE, text):
        return int(text)
    ends = re.fullmatch(rf"({_NUMBER})\.\.({_NUMBER})", text)
    if ends is None or int(ends[1]) >= int(ends[2]):
        raise ArgumentTypeError(f"not a number of seeds or a range such as 100..200: '{text}'")
    return int(ends[1]), int(ends[2])
