"""Simulate daily flashcard reviews: known cards move up a box and forgotten cards start over."""

import sys
from dataclasses import dataclass

PAUSES = [1, 2, 4, 8, 16]
NEW_PER_DAY = 6
MOST_PER_DAY = 40


@dataclass
class Card:
    number: int
    box: int
    due: int
    lapses: int


def recalled(card, day):
    chance = 90 - card.number * 37 % 40 + 4 * card.box - 2 * (day - card.due)
    return (card.number * 7919 + day * day * 104_729) % 1009 % 100 < chance


def review(card, day):
    if recalled(card, day):
        card.due = day + PAUSES[card.box]
        card.box += 1
    else:
        card.box = 0
        card.due = day + 1
        card.lapses += 1


def study(deck, day):
    deck = deck + [Card(day * NEW_PER_DAY + i, 0, day, 0) for i in range(NEW_PER_DAY)]
    due = [card for card in deck if card.due <= day]
    due.sort(key=lambda card: (card.due, card.number))
    for card in due[:MOST_PER_DAY]:
        review(card, day)
    return [card for card in deck if card.box < len(PAUSES)]


def report(deck, day):
    boxes = [str(sum(card.box == box for card in deck)) for box in range(len(PAUSES))]
    learned = (day + 1) * NEW_PER_DAY - len(deck)
    behind = sum(card.due <= day for card in deck)
    hard = sum(card.lapses >= 4 for card in deck)
    return (
        f"week {day // 7 + 1}: boxes {'/'.join(boxes)}, "
        f"{learned} learned, {behind} behind, {hard} hard"
    )


def run(size):
    deck = []
    lines = []
    for day in range(size):
        deck = study(deck, day)
        if day % 7 == 6:
            lines.append(report(deck, day))
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
