"""Play stones on a Go board, capturing groups without liberties and rejecting suicide moves."""

import sys

SIDE = 13


def neighbours(point):
    x, y = point
    around = [(x - 1, y), (x + 1, y), (x, y - 1), (x, y + 1)]
    return [(a, b) for a, b in around if 0 <= a < SIDE and 0 <= b < SIDE]


def dead_group(board, point):
    """Return the stones of a group that has no liberties, or an empty list otherwise."""
    colour = board[point]
    group = {point}
    stack = [point]
    while stack:
        around = neighbours(stack.pop())
        if any(other not in board for other in around):
            return set()
        for other in around:
            if board[other] == colour and other not in group:
                group.add(other)
                stack.append(other)
    return group


def place(board, point, colour):
    if point in board:
        return None
    board[point] = colour
    taken = set()
    for other in neighbours(point):
        if board.get(other, colour) != colour:
            taken |= dead_group(board, other)
    if not taken and dead_group(board, point):
        del board[point]
        return None
    for stone in taken:
        del board[stone]
    return len(taken)


def play(game):
    board = {}
    colour = "X"
    prisoners = {"X": 0, "O": 0}
    for n in range(300):
        spot = (n * n * 31 + n * 7919 + game * (n + 5) * 101) % 1009 % (SIDE * SIDE)
        taken = place(board, (spot % SIDE, spot // SIDE), colour)
        if taken is not None:
            prisoners[colour] += taken
            colour = "O" if colour == "X" else "X"
    rows = ["".join(board.get((x, y), ".") for x in range(SIDE)) for y in range(SIDE)]
    return f"X took {prisoners['X']}, O took {prisoners['O']}\n" + "\n".join(rows)


def run(size):
    return "\n\n".join(play(game) for game in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
