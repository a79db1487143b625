"""Find each commuter's cheapest mix of day, week and month tickets by dynamic programming."""

import sys
from collections import Counter
from dataclasses import dataclass


@dataclass
class Ticket:
    name: str
    days: int
    cents: int


@dataclass
class Entry:
    """The minimum cost of travel up to a given day, and the ticket that expires on that day."""

    cents: int
    ticket: Ticket | None


DAY_TICKET = Ticket("day", 1, 880)
TICKETS = [
    DAY_TICKET,
    Ticket("three-day", 3, 2150),
    Ticket("week", 7, 3650),
    Ticket("month", 30, 13400),
]
PERIOD = 120


def travels(commuter: int, day: int) -> bool:
    on_leave = (day + commuter * 11) % 67 < 9
    at_home = (day * day + commuter * 7 + day) % 11 < commuter % 6
    return day % 7 < 5 and not on_leave and not at_home


def cheapest(diary: list[bool]) -> list[Entry]:
    table = [Entry(0, None)]

    def total(ticket: Ticket) -> int:
        return table[max(0, len(table) - ticket.days)].cents + ticket.cents

    for travelling in diary:
        if travelling:
            best = min(TICKETS, key=total)
            table.append(Entry(total(best), best))
        else:
            table.append(Entry(table[-1].cents, None))
    return table


def purchases(table: list[Entry]) -> list[str]:
    bought = []
    day = PERIOD
    while day > 0:
        if ticket := table[day].ticket:
            bought.append(ticket.name)
            day -= ticket.days
        else:
            day -= 1
    return bought[::-1]


def advice(commuter: int) -> str:
    diary = [travels(commuter, day) for day in range(PERIOD)]
    table = cheapest(diary)
    saved = sum(diary) * DAY_TICKET.cents - table[-1].cents
    counts = [f"{count} {name}" for name, count in sorted(Counter(purchases(table)).items())]
    return f"commuter {commuter}: {', '.join(counts)} for {table[-1].cents}, which saves {saved}"


def run(size: int) -> str:
    return "\n".join(map(advice, range(size)))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
