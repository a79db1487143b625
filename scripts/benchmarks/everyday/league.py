import sys
from dataclasses import dataclass


@dataclass
class Game:
    home: str
    away: str
    home_goals: int
    away_goals: int


@dataclass
class Standing:
    team: str
    won: int = 0
    drawn: int = 0
    lost: int = 0
    scored: int = 0
    conceded: int = 0

    @property
    def points(self):
        return 3 * self.won + self.drawn


def season(size):
    return [
        Game(f"Team {a}", f"Team {b}", (a * 7 + b * b) % 5, (a * b + b) % 4)
        for a in range(size)
        for b in range(size)
        if a != b
    ]


def record(table, team, scored, conceded):
    if team not in table:
        table[team] = Standing(team)
    standing = table[team]
    if scored > conceded:
        standing.won += 1
    elif scored == conceded:
        standing.drawn += 1
    else:
        standing.lost += 1
    standing.scored += scored
    standing.conceded += conceded


def run(size):
    table = {}
    for game in season(size):
        record(table, game.home, game.home_goals, game.away_goals)
        record(table, game.away, game.away_goals, game.home_goals)
    ranked = sorted(
        table.values(), key=lambda s: (-s.points, s.conceded - s.scored, -s.scored, s.team)
    )
    return "\n".join(
        f"{place}. {s.team:<10} {s.won}-{s.drawn}-{s.lost} {s.scored}:{s.conceded} {s.points}"
        for place, s in enumerate(ranked, 1)
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
