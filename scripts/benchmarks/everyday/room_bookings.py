import sys
from collections import Counter, defaultdict
from dataclasses import dataclass


@dataclass
class Booking:
    team: str
    rank: int
    room: str
    day: int
    start: int
    stop: int


def request(n):
    start = 480 + n * 7919 % 37 * 15
    room = ["Oak", "Elm", "Ash", "Yew"][n % 4]
    return Booking(f"team {n * 5 % 13}", n * n % 3, room, n // 29, start, start + 30 + n % 5 * 15)


def overlap(a, b):
    return a.start < b.stop and b.start < a.stop


def fee(booking):
    rate = 50 if booking.room == "Oak" else 30
    late = max(booking.stop - max(booking.start, 1020), 0)
    return (booking.stop - booking.start) * rate + late * 20


def run(size):
    requests = [request(n) for n in range(size)]
    requests.sort(key=lambda booking: (-booking.rank, booking.start, booking.team))
    calendar = defaultdict(list)
    for wanted in requests:
        taken = calendar[wanted.room, wanted.day]
        if not any(overlap(wanted, other) for other in taken):
            taken.append(wanted)
    granted = [booking for taken in calendar.values() for booking in taken]
    bills = Counter()
    for booking in granted:
        bills[booking.team] += fee(booking)
    ranked = sorted(bills.items(), key=lambda entry: (-entry[1], entry[0]))
    lines = "\n".join(f"{team}: {cents}" for team, cents in ranked)
    return f"{len(granted)} of {size} granted\n{lines}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
