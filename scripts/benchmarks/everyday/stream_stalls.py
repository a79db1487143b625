"""Compute stall times and quality drops for each CDN from a video player's log."""

import sys
from collections import defaultdict
from dataclasses import dataclass

NETWORKS = ["north", "east", "south", "west", "island"]
BITRATES = [800, 1800, 3500, 6000]


@dataclass
class Viewing:
    network: str
    bitrate: int = 0
    drops: int = 0
    stalled_at: int | None = None
    stalled_ms: int = 0

    def note(self, time: int, event: list[str]) -> None:
        match event:
            case ["stall"] if self.stalled_at is None:
                self.stalled_at = time
            case ["play"] if self.stalled_at is not None:
                self.stalled_ms += time - self.stalled_at
                self.stalled_at = None
            case ["quality", text]:
                bitrate = int(text)
                if bitrate < self.bitrate:
                    self.drops += 1
                self.bitrate = bitrate


def log_line(n: int) -> str:
    viewer = n // 240 * 12 + n % 12
    match n % 240 // 12, n * n // 7 % 9:
        case 0, _:
            event = f"open {NETWORKS[viewer % 5]}"
        case _, 0:
            event = "stall"
        case _, 1 | 2 | 3:
            event = "play"
        case _, 4:
            event = f"volume {n % 100}"
        case _:
            event = f"quality {BITRATES[n * 31 % 13 % 4]}"
    return f"{n * 40 + n % 17} v{viewer} {event}"


def read_viewings(log: str) -> dict[str, Viewing]:
    viewings = {}
    for line in log.splitlines():
        match line.split():
            case [_, viewer, "open", network]:
                viewings[viewer] = Viewing(network)
            case [time, viewer, *event]:
                viewings[viewer].note(int(time), event)
    return viewings


def summary(network: str, viewings: list[Viewing]) -> str:
    stalled = sum(v.stalled_ms for v in viewings) // len(viewings)
    drops = sum(v.drops for v in viewings)
    gave_up = sum(v.stalled_at is not None for v in viewings)
    return (
        f"{network}: {len(viewings)} viewings, {stalled} ms stalled each, "
        f"{drops} drops, {gave_up} gave up"
    )


def run(size: int) -> str:
    log = "\n".join(map(log_line, range(size)))
    by_network = defaultdict(list)
    for viewing in read_viewings(log).values():
        by_network[viewing.network].append(viewing)
    return "\n".join(summary(network, by_network[network]) for network in sorted(by_network))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
