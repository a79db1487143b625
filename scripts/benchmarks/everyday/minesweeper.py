import sys
from dataclasses import dataclass
from typing import NamedTuple

STEPS = [(-1, -1), (-1, 0), (-1, 1), (0, -1), (0, 1), (1, -1), (1, 0), (1, 1)]


class Cell(NamedTuple):
    row: int
    column: int


@dataclass
class Board:
    side: int
    mines: set[Cell]


def around(board, cell):
    cells = [Cell(cell.row + down, cell.column + right) for down, right in STEPS]
    return [near for near in cells if 0 <= near.row < board.side and 0 <= near.column < board.side]


def open_cell(board, start, shown):
    pending = [start]
    while pending:
        cell = pending.pop()
        if cell in shown:
            continue
        neighbours = around(board, cell)
        shown[cell] = sum(near in board.mines for near in neighbours)
        if shown[cell] == 0:
            pending.extend(neighbours)


def symbol(danger):
    if danger is None:
        return "#"
    return str(danger) if danger else "."


def run(size):
    mines = {
        Cell(n // size, n % size) for n in range(size * size) if (n * n * 31 + n * 7) % 101 < 9
    }
    board = Board(size, mines)
    clicks = [Cell(n * 7 % size, n * n // 3 % size) for n in range(size * 2)]
    shown = {}
    for cell in clicks:
        if cell not in board.mines:
            open_cell(board, cell, shown)
    rows = [
        "".join(symbol(shown.get(Cell(row, column))) for column in range(size))
        for row in range(size)
    ]
    return f"{len(shown)} open\n" + "\n".join(rows)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
