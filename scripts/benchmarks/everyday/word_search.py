import sys

DIRECTIONS = [(0, 1), (1, 1), (1, 0), (1, -1), (0, -1), (-1, -1), (-1, 0), (-1, 1)]
WORDS = ["tea", "rain", "star", "nest", "inert", "sir", "east", "art"]


def puzzle(size):
    return [
        [
            "aeinrst"[(row * row * 31 + column * column * 17 + row * column * 7 + column) % 101 % 7]
            for column in range(size)
        ]
        for row in range(size)
    ]


def spells(grid, word, row, column, down, right):
    for letter in word:
        if not (0 <= row < len(grid) and 0 <= column < len(grid)) or grid[row][column] != letter:
            return False
        row += down
        column += right
    return True


def places(grid, cells, word):
    return [
        [(row + step * down, column + step * right) for step in range(len(word))]
        for row, column in cells
        if grid[row][column] == word[0]
        for down, right in DIRECTIONS
        if spells(grid, word, row, column, down, right)
    ]


def run(size):
    grid = puzzle(size)
    cells = [(row, column) for row in range(size) for column in range(size)]
    found = {word: places(grid, cells, word) for word in WORDS}
    used = {cell for hits in found.values() for hit in hits for cell in hit}
    picture = "\n".join(
        "".join(letter if (row, column) in used else "." for column, letter in enumerate(letters))
        for row, letters in enumerate(grid)
    )
    counts = ", ".join(f"{word} {len(hits)}" for word, hits in found.items())
    return f"{counts}\n{picture}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
