"""Simulate passengers boarding a plane and stowing bags, and compare boarding orders."""

import sys
from collections import deque
from dataclasses import dataclass, replace


@dataclass
class Passenger:
    row: int
    seat: int
    ticket: int
    stowing: int
    place: int = -1


def passengers(rows: int) -> list[Passenger]:
    return [
        Passenger(n // 6, n % 6, (n * n * 31 + n * 7919) % 1009, 1 + n * n % 7)
        for n in range(rows * 6)
    ]


def advance(aisle: list[Passenger], rows: int) -> list[Passenger]:
    """Advance the aisle by one tick, front to back. Passengers sit once their bags are stowed."""
    moved = []
    blocked = rows
    for person in aisle:
        if person.place < person.row:
            person.place = min(person.place + 1, blocked - 1)
        elif person.stowing > 0:
            person.stowing -= 1
        else:
            continue
        moved.append(person)
        blocked = person.place
    return moved


def board(order: list[Passenger], rows: int) -> tuple[int, int]:
    gate = deque(replace(person) for person in order)
    aisle: list[Passenger] = []
    ticks = standing = 0
    while gate or aisle:
        door_free = not aisle or aisle[-1].place >= 0
        if gate and door_free:
            aisle.append(gate.popleft())
        ticks += 1
        standing += len(aisle)
        aisle = advance(aisle, rows)
    return ticks, standing


def run(size: int) -> str:
    everyone = sorted(passengers(size), key=lambda person: person.ticket)
    orders = {
        "as they come": everyone,
        "back to front": sorted(everyone, key=lambda person: -(person.row // 5)),
        "front to back": sorted(everyone, key=lambda person: person.row // 5),
        "windows first": sorted(everyone, key=lambda person: min(person.seat, 5 - person.seat)),
    }
    lines = []
    for name, order in orders.items():
        ticks, standing = board(order, size)
        lines.append(f"{name}: {ticks} ticks, each stands for {standing // len(order)}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
