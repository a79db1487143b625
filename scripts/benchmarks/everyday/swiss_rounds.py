import sys
from dataclasses import dataclass, field

ROUNDS = 7


@dataclass
class Player:
    id: int
    name: str
    rating: int
    points: int = 0
    opponents: list[int] = field(default_factory=list)

    def record(self, opponent, points):
        self.points += points
        self.opponents.append(opponent.id)


def pair_up(waiting):
    pairs = []
    while waiting:
        first = waiting.pop(0)
        i = next((i for i, other in enumerate(waiting) if other.id not in first.opponents), 0)
        pairs.append((first, waiting.pop(i)))
    return pairs


def white_points(white, black, number):
    edge = white.rating - black.rating + (white.id * 31 + black.id * 17 + number * 101) % 500 - 250
    if edge > 60:
        return 2
    return 0 if edge < -60 else 1


def play_round(players, number):
    order = sorted(players, key=lambda p: (-p.points, -p.rating, p.name))
    for white, black in pair_up(order):
        points = white_points(white, black, number)
        white.record(black, points)
        black.record(white, 2 - points)


def run(size):
    players = [Player(n, f"Player {n}", 1400 + n * 137 % 900) for n in range(size * 2)]
    for number in range(ROUNDS):
        play_round(players, number)
    strength = {p.id: sum(players[other].points for other in p.opponents) for p in players}
    table = sorted(players, key=lambda p: (-p.points, -strength[p.id], -p.rating, p.name))
    return "\n".join(
        f"{place}. {p.name} ({p.rating}): {p.points} points, opponents {strength[p.id]}"
        for place, p in enumerate(table, 1)
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
