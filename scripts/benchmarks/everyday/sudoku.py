import sys

CELLS = [divmod(i, 9) for i in range(81)]


def puzzle(n):
    return {
        (row, column): (row * 3 + row // 3 + column + n) % 9 + 1
        for row, column in CELLS
        if (row * row * 5 + column * 7 + n) % 11 > 4
    }


def peers(cell):
    row, column = cell
    found = []
    for i in range(9):
        found += [(row, i), (i, column), (row // 3 * 3 + i // 3, column // 3 * 3 + i % 3)]
    return found


def candidates(board, cell):
    taken = {board[peer] for peer in peers(cell) if peer in board}
    return [digit for digit in range(1, 10) if digit not in taken]


def solve(board, empty):
    if not empty:
        return True
    cell, *rest = empty
    for digit in candidates(board, cell):
        board[cell] = digit
        if solve(board, rest):
            return True
        del board[cell]
    return False


def run(size):
    lines = []
    for n in range(size):
        board = puzzle(n)
        if solve(board, [cell for cell in CELLS if cell not in board]):
            lines.append("".join(str(board[cell]) for cell in CELLS))
        else:
            lines.append("no solution")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
