import sys


def merge(tiles):
    merged = []
    i = 0
    while i < len(tiles):
        if i + 1 < len(tiles) and tiles[i] == tiles[i + 1]:
            merged.append(tiles[i] * 2)
            i += 2
        else:
            merged.append(tiles[i])
            i += 1
    return merged


def slide(row):
    tiles = merge([tile for tile in row if tile])
    return tiles + [0] * (4 - len(tiles))


def transpose(board):
    return [list(column) for column in zip(*board, strict=True)]


def moved(board, direction):
    if direction == "left":
        return [slide(row) for row in board]
    if direction == "right":
        return [slide(row[::-1])[::-1] for row in board]
    return transpose(moved(transpose(board), "left" if direction == "up" else "right"))


def free(board):
    return [(r, c) for r, row in enumerate(board) for c, tile in enumerate(row) if tile == 0]


def add_tile(board, turn):
    cells = free(board)
    row, column = cells[turn * 7919 % len(cells)]
    board[row][column] = 2


def play(turns):
    board = [[0] * 4 for _ in range(4)]
    for turn in range(turns):
        add_tile(board, turn)
        boards = [moved(board, direction) for direction in ("left", "down", "right", "up")]
        options = [option for option in boards if option != board]
        if not options:
            return board, turn
        board = max(options, key=lambda option: len(free(option)))
    return board, turns


def run(size):
    board, turns = play(size)
    rows = "\n".join("".join(f"{tile:5}" for tile in row) for row in board)
    return f"{turns} turns\n{rows}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
