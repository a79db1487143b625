import sys
from dataclasses import dataclass
from typing import NamedTuple


class Score(NamedTuple):
    mine: int
    theirs: int
    serving: bool


@dataclass
class Rules:
    goal: int
    on_serve: float
    on_return: float


def game_chance(point):
    miss = 1 - point
    deuce = point * point / (1 - 2 * point * miss)
    before_deuce = point**4 * (1 + 4 * miss + 10 * miss * miss)
    return before_deuce + 20 * (point * miss) ** 3 * deuce


def chance(rules, score, memo):
    if score in memo:
        return memo[score]
    if score.mine == rules.goal:
        return 1.0
    if score.theirs == rules.goal:
        return 0.0
    game = rules.on_serve if score.serving else rules.on_return
    won = chance(rules, Score(score.mine + 1, score.theirs, not score.serving), memo)
    lost = chance(rules, Score(score.mine, score.theirs + 1, not score.serving), memo)
    memo[score] = game * won + (1 - game) * lost
    return memo[score]


def table_row(player):
    serve = 0.55 + player % 17 / 100
    back = 0.3 + player % 13 / 100
    rules = Rules(12, game_chance(serve), game_chance(back))
    memo = {}
    cells = [f"{chance(rules, Score(0, behind, True), memo):.4f}" for behind in range(4)]
    return f"player {player}: {' '.join(cells)}"


def run(size):
    return "\n".join(table_row(player) for player in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
