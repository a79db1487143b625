"""Interpret shunting orders for a freight yard: pull wagons, push them and dispatch trains."""

import sys
from collections import Counter
from dataclasses import dataclass, field

TRACK_LENGTH = 14
SIDINGS = ["north", "south", "docks"]


class Refused(Exception):
    pass


@dataclass
class Yard:
    tracks: dict[str, list[str]]
    engine: list[str] = field(default_factory=list)
    trains: list[str] = field(default_factory=list)

    def pull(self, track: str, count: int) -> None:
        standing = self.tracks[track]
        if count > len(standing):
            raise Refused(f"too few wagons on {track}")
        self.engine += standing[:count]
        del standing[:count]

    def push(self, track: str, count: int) -> None:
        standing = self.tracks[track]
        kept = len(self.engine) - count
        if kept < 0 or len(standing) + count > TRACK_LENGTH:
            raise Refused(f"cannot push to {track}")
        self.tracks[track] = self.engine[kept:] + standing
        del self.engine[kept:]

    def obey(self, line: str) -> None:
        match line.split():
            case ["arrive", track, *wagons]:
                self.tracks[track] += wagons
            case ["pull", count, "from", track] if count.isdigit():
                self.pull(track, int(count))
            case ["push", count, "to", track] if count.isdigit():
                self.push(track, int(count))
            case ["depart", track]:
                self.trains.append(f"{track}: {'-'.join(self.tracks[track])}")
                self.tracks[track] = []
            case _:
                raise Refused("unknown order")


def orders_for(n: int) -> list[str]:
    count = 3 + n % 4
    wagons = [f"W{n * 10 + k}" for k in range(count)]
    pushes = [
        f"push {[1, count - 2, 1][k]} to {SIDINGS[(n * n + k * (1 + n % 2)) % 3]}" for k in range(3)
    ]
    match n % 13:
        case 0:
            last = "pull 9 from entry"
        case 7:
            last = "wait for signal"
        case _:
            last = f"depart {SIDINGS[n % 3]}"
    return [f"arrive entry {' '.join(wagons)}", f"pull {count} from entry", *pushes, last]


def run(size: int) -> str:
    script = "\n".join(line for n in range(size) for line in orders_for(n))
    yard = Yard({name: [] for name in ["entry", *SIDINGS]})
    refused: Counter[str] = Counter()
    for line in script.splitlines():
        try:
            yard.obey(line)
        except Refused as reason:
            refused[str(reason)] += 1
    refusals = [f"{count} times {reason}" for reason, count in refused.items()]
    summary = f"{len(yard.trains)} trains, {len(yard.engine)} wagons left on the engine"
    return "\n".join([summary, *yard.trains[-5:], *refusals])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
