import sys
from collections import deque
from dataclasses import dataclass

SWITCH_COST = 1


@dataclass
class Task:
    arrival: int
    work: int
    left: int


def task(n):
    work = 60 + n % 50 if n % 9 == 0 else 2 + n * n % 13
    return Task(n * 20 + n * 7 % 19, work, work)


def admit(coming, ready, clock):
    while coming and coming[0].arrival <= clock:
        ready.append(coming.popleft())


def simulate(tasks, time_slice):
    coming, ready = deque(tasks), deque()
    clock = turns = 0
    waits = []
    while coming or ready:
        if not ready:
            clock = coming[0].arrival
            admit(coming, ready, clock)
        current = ready.popleft()
        used = min(time_slice, current.left)
        current.left -= used
        clock += used + SWITCH_COST
        turns += 1
        admit(coming, ready, clock)
        if current.left > 0:
            ready.append(current)
        else:
            waits.append(clock - current.arrival - current.work)
    return clock, turns, waits


def run(size):
    lines = []
    for time_slice in [2, 5, 10, 40]:
        clock, turns, waits = simulate([task(n) for n in range(size)], time_slice)
        summary = f"mean wait {sum(waits) // size}, longest {max(waits)}"
        lines.append(f"slice {time_slice}: done at {clock} after {turns} turns, {summary}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
