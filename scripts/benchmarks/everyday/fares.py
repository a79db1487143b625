import sys
from dataclasses import dataclass


@dataclass
class Flight:
    to: str
    price: int


@dataclass
class Trip:
    price: int
    stops: list[str]


def timetable(size):
    return {
        f"A{n}": [
            Flight(f"A{(n * i + i * i) % size}", 30 + (n * 7919 + i * 131) % 200)
            for i in range(1, 5)
        ]
        for n in range(size)
    }


def search(flights, start):
    pending = {start: Trip(0, [start])}
    done = {}
    while pending:
        airport = min(pending, key=lambda name: pending[name].price)
        trip = done[airport] = pending.pop(airport)
        for flight in flights[airport]:
            if flight.to in done:
                continue
            price = trip.price + flight.price
            if flight.to not in pending or price < pending[flight.to].price:
                pending[flight.to] = Trip(price, [*trip.stops, flight.to])
    return done


def run(size):
    trips = list(search(timetable(size), "A0").values())
    total = sum(trip.price for trip in trips)
    return f"{len(trips)} airports for {total}; the dearest: {' > '.join(trips[-1].stops)}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
