"""Assign standby seats by reason, status, fare and time, without splitting parties."""

import sys
from collections import defaultdict
from dataclasses import dataclass

CAUSES = ["cancelled", "missed connection", "earlier flight", "staff"]
STATUSES = ["platinum", "gold", "silver", "none"]
SURNAMES = ["Okafor", "Lindqvist", "Tanaka", "Moreau", "Silva", "Novak", "Haddad"]


@dataclass
class Booking:
    name: str
    flight: str
    cause: str
    status: str
    fare: int
    checked_in: int
    party: int


def make_booking(n: int) -> Booking:
    return Booking(
        name=f"{SURNAMES[n % 7]}/{n}",
        flight=f"MX{100 + n * 13 % 29}",
        cause=CAUSES[n * n // 5 % 4],
        status=STATUSES[min(n * 7 % 9, 3)],
        fare=80 + n * 31 % 6 * 45,
        checked_in=n * 7919 % 600,
        party=1 + n * n % 11 % 4,
    )


def priority(booking: Booking) -> tuple[int, int, int, int]:
    return (
        CAUSES.index(booking.cause),
        STATUSES.index(booking.status),
        -booking.fare,
        booking.checked_in,
    )


def allot(waiting: list[Booking], free: int) -> tuple[list[Booking], list[Booking]]:
    seated, left = [], []
    for booking in sorted(waiting, key=priority):
        if booking.party <= free:
            free -= booking.party
            seated.append(booking)
        else:
            left.append(booking)
    return seated, left


def names(bookings: list[Booking]) -> str:
    return " ".join(booking.name for booking in bookings)


def run(size: int) -> str:
    flights = defaultdict(list)
    for booking in map(make_booking, range(size)):
        flights[booking.flight].append(booking)
    results = [
        (flight, *allot(waiting, 5 + len(waiting) * 3 // 2)) for flight, waiting in flights.items()
    ]
    lines = []
    for flight, seated, left in sorted(results, key=lambda result: (-len(result[2]), result[0])):
        called = sorted(seated, key=lambda booking: (-booking.party, booking.name))
        lines.append(f"{flight} calls {names(called)}; {len(left)} wait, first {names(left[:3])}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
