import sys


def lead(cards, start, stop, memo):
    if start == stop:
        return 0
    if (start, stop) not in memo:
        after_left = lead(cards, start + 1, stop, memo)
        after_right = lead(cards, start, stop - 1, memo)
        memo[start, stop] = max(cards[start] - after_left, cards[stop - 1] - after_right)
    return memo[start, stop]


def play(cards, memo):
    moves = []
    start, stop = 0, len(cards)
    while start < stop:
        best = lead(cards, start, stop, memo)
        if cards[start] - lead(cards, start + 1, stop, memo) == best:
            moves.append(f"L{cards[start]}")
            start += 1
        else:
            moves.append(f"R{cards[stop - 1]}")
            stop -= 1
    return moves


def run(size):
    games = []
    for game in range(size):
        cards = [(n * n * 7 + game * 31 + n * game) % 13 + 1 for n in range(24 + game % 9)]
        memo = {}
        margin = lead(cards, 0, len(cards), memo)
        games.append(f"game {game}, lead {margin}: {' '.join(play(cards, memo))}")
    return "\n".join(games)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
