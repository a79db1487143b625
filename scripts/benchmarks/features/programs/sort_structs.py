"""Sort records by a string, by two keys and by a float."""

from dataclasses import dataclass


@dataclass
class Player:
    name: str
    points: int
    time: float


def run(n: int) -> str:
    players = [Player(f"p{i * 7919 % n}", i * 31 % 1000, float(i * 17 % 503)) for i in range(n)]
    by_name = sorted(players, key=lambda p: p.name)
    ranked = sorted(players, key=lambda p: (-p.points, p.time))
    fastest = sorted(players, key=lambda p: p.time)
    return f"{by_name[-1].name} {ranked[0].name} {fastest[-1].name}"
