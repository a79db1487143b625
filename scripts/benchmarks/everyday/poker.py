import sys
from collections import Counter
from dataclasses import dataclass
from enum import IntEnum

Kind = IntEnum("Kind", "HighCard Pair TwoPairs Three Straight Flush FullHouse Four")


@dataclass
class Card:
    rank: int
    suit: int


def deal(n):
    # 53 is prime, so no step size selects the same card twice.
    step = n * 7 % 52 + 1
    numbers = [k for i in range(6) if (k := (n * 31 + i * step) % 53) < 52]
    return [Card(k % 13 + 2, k // 13) for k in numbers[:5]]


def score(hand):
    tally = Counter(card.rank for card in hand)
    groups = sorted(((count, rank) for rank, count in tally.items()), reverse=True)
    counts, ranks = zip(*groups, strict=True)
    match counts:
        case [4, 1]:
            kind = Kind.Four
        case [3, 2]:
            kind = Kind.FullHouse
        case [3, 1, 1]:
            kind = Kind.Three
        case [2, 2, 1]:
            kind = Kind.TwoPairs
        case [2, 1, 1, 1]:
            kind = Kind.Pair
        case _ if all(card.suit == hand[0].suit for card in hand):
            kind = Kind.Flush
        case _ if ranks[0] - ranks[-1] == 4:
            kind = Kind.Straight
        case _:
            kind = Kind.HighCard
    return kind, ranks


def run(size):
    scores = [score(deal(n)) for n in range(size)]
    wins = sum(first > second for first, second in zip(scores[::2], scores[1::2], strict=False))
    tally = Counter(kind for kind, _ in scores)
    lines = "\n".join(f"{kind.name}: {count}" for kind, count in sorted(tally.items()))
    return f"the first player wins {wins} times\n{lines}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
