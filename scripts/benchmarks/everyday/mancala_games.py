"""Play Kalah (mancala) with a greedy player against a random player."""

import sys
from functools import partial

# A board lists the current player's six pits and store, followed by those of the opponent.
STORE = 6
OTHER_STORE = 13
WORTH_OF_A_TURN = 3


def capture(board: list[int], last: int) -> None:
    opposite = 12 - last
    if last < STORE and board[last] == 1 and board[opposite] > 0:
        board[STORE] += board[opposite] + 1
        board[last] = board[opposite] = 0


def sow(board: list[int], pit: int) -> tuple[list[int], bool]:
    """Return the board after the move, and whether the player moves again."""
    places = [(pit + k) % OTHER_STORE for k in range(1, board[pit] + 1)]
    sown = board.copy()
    sown[pit] = 0
    for place in places:
        sown[place] += 1
    capture(sown, places[-1])
    return sown, places[-1] == STORE


def promise(board: list[int], pit: int) -> int:
    sown, again = sow(board, pit)
    return sown[STORE] + WORTH_OF_A_TURN if again else sown[STORE]


def play(board: list[int], greedy: bool, seed: int) -> tuple[int, int]:
    """Return the seed counts of the greedy player and the opponent."""
    while pits := [pit for pit in range(STORE) if board[pit] > 0]:
        pit = max(pits, key=partial(promise, board)) if greedy else pits[seed % len(pits)]
        seed = (seed * 75 + 74) % 65537
        board, again = sow(board, pit)
        if not again:
            board = board[7:] + board[:7]
            greedy = not greedy
    own, other = sum(board[:7]), sum(board[7:])
    return (own, other) if greedy else (other, own)


def run(size: int) -> str:
    side = [4] * 6 + [0]
    scores = [play(side + side, game % 2 == 0, game * 97 + 5) for game in range(size)]
    wins = sum(greedy > other for greedy, other in scores)
    results = " ".join(f"{greedy}:{other}" for greedy, other in scores)
    return f"greed wins {wins} of {size}: {results}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
