"""For each burst water main, find the valves to close and the number of homes cut off."""

import sys
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass

RESERVOIR = 0
COLUMNS = 12


@dataclass
class Pipe:
    id: int
    start: int
    end: int
    valve: bool


Network = dict[int, list[tuple[int, Pipe]]]


def homes(junction: int) -> int:
    return 4 + junction * 17 % 23


def make_pipes(size: int) -> list[Pipe]:
    along = [(n - 1, n) for n in range(1, size) if n % COLUMNS != 0]
    across = [(n - COLUMNS, n) for n in range(COLUMNS, size) if n % COLUMNS == 0 or n * n % 11 == 3]
    return [
        Pipe(number, start, end, start == RESERVOIR or number * 7 % 10 < 4)
        for number, (start, end) in enumerate(along + across)
    ]


def connect(pipes: list[Pipe]) -> Network:
    network = defaultdict(list)
    for pipe in pipes:
        network[pipe.start].append((pipe.end, pipe))
        network[pipe.end].append((pipe.start, pipe))
    return network


def reach(network: Network, start: int, is_open: Callable[[Pipe], bool]) -> set[int]:
    seen = {start}
    pending = [start]
    while pending:
        for neighbour, pipe in network[pending.pop()]:
            if is_open(pipe) and neighbour not in seen:
                seen.add(neighbour)
                pending.append(neighbour)
    return seen


def repair(network: Network, burst: int) -> str:
    section = reach(network, burst, lambda pipe: not pipe.valve)
    shut = {
        pipe.id
        for junction in section
        for neighbour, pipe in network[junction]
        if neighbour not in section
    }
    supplied = reach(network, RESERVOIR, lambda pipe: pipe.id not in shut)
    dry = sum(homes(junction) for junction in network if junction not in supplied)
    return f"burst at {burst}: shut {', '.join(map(str, sorted(shut)))}; {dry} homes dry"


def run(size: int) -> str:
    network = connect(make_pipes(size))
    return "\n".join(repair(network, 1 + k * 7919 % (size - 1)) for k in range(1, 21))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
