"""Play the card game War with shuffled decks, and report the winners and game lengths."""

import sys
from collections import defaultdict, deque
from dataclasses import dataclass

MOST_TURNS = 400


@dataclass
class Outcome:
    winner: str
    turns: int
    wars: int


def shuffled(game):
    deck = [7 + card // 4 for card in range(32)]
    seed = game + 1
    for i in range(31, 0, -1):
        seed = (seed * 1_103_515_245 + 12_345) % 2_147_483_648
        j = seed // 65_536 % (i + 1)
        deck[i], deck[j] = deck[j], deck[i]
    return deck


def play(north, south):
    pot = []
    turns = wars = 0
    while north and south and turns < MOST_TURNS:
        a, b = north.popleft(), south.popleft()
        turns += 1
        if a > b:
            north.extend([*pot, a, b])
            pot = []
        elif b > a:
            south.extend([*pot, b, a])
            pot = []
        else:
            pot += [a, b]
            wars += 1
    if north and not south:
        return Outcome("north", turns, wars)
    if south and not north:
        return Outcome("south", turns, wars)
    return Outcome("nobody", turns, wars)


def run(size):
    by_winner = defaultdict(list)
    for game in range(size):
        deck = shuffled(game)
        outcome = play(deque(deck[:16]), deque(deck[16:]))
        by_winner[outcome.winner].append(outcome)
    lines = []
    for winner, games in by_winner.items():
        turns = [game.turns for game in games]
        wars = sum(game.wars for game in games)
        lines.append(
            f"{winner}: {len(games)} games, {min(turns)} to {max(turns)} turns, {wars} wars"
        )
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
