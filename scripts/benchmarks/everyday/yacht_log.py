"""Drop sentences with bad checksums from a yacht's instrument log, and summarize it by hour."""

import sys
from collections import defaultdict
from dataclasses import dataclass
from functools import reduce
from operator import xor


@dataclass
class Hour:
    fastest: float = 0.0
    gust: int = 0
    shallowest: float = 999.0
    starboard: bool = True
    tacks: int = 0

    def note(self, fields: list[str]) -> None:
        match fields:
            case ["VHW", knots, "N"]:
                self.fastest = max(self.fastest, float(knots))
            case ["MWV", angle, "R", knots, "N"]:
                starboard = int(angle) < 180
                if starboard != self.starboard:
                    self.tacks += 1
                self.starboard = starboard
                self.gust = max(self.gust, int(knots))
            case ["DPT", metres]:
                self.shallowest = min(self.shallowest, float(metres))


def checksum(body: str) -> int:
    return reduce(xor, body.encode(), 0)


def log_line(n: int) -> str:
    match n % 3:
        case 0:
            body = f"VHW,{3 + n * 7 % 5}.{n % 10},N"
        case 1:
            body = f"MWV,{(n // 20 * 140 + n % 30) % 360},R,{8 + n * n % 19},N"
        case _:
            body = f"DPT,{2 + n * 13 % 47}.{n * 3 % 10}"
    sent = body + "#" if n % 41 == 7 else body
    return f"{n * 40} ${sent}*{checksum(body):02X}"


def run(size: int) -> str:
    log = "\n".join(log_line(n) for n in range(size))
    hours: dict[int, Hour] = defaultdict(Hour)
    dropped = 0
    for line in log.splitlines():
        second, _, sentence = line.partition(" $")
        body, _, check = sentence.partition("*")
        if int(check, 16) == checksum(body):
            hours[int(second) // 3600].note(body.split(","))
        else:
            dropped += 1
    lines = [
        f"hour {number}: {hour.fastest:.1f} kn, gusts {hour.gust}, "
        f"{hour.shallowest:.1f} m, {hour.tacks} tacks"
        for number, hour in hours.items()
    ]
    return "\n".join([*lines, f"{dropped} dropped"])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
