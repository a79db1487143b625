import sys
from functools import cache


def puzzle(n):
    cells = []
    for i in range(30 + n % 11):
        roll = (n * 31 + i * i * 7 + n * i) % 23
        cells.append("#" if roll < 2 else "." if roll < 5 else "?")
    blocks = [str(1 + (n + i * i) % 4) for i in range(5 + n % 3)]
    return f"{''.join(cells)} {','.join(blocks)}"


def fits(row, at, length):
    stop = at + length
    return stop <= len(row) and "." not in row[at:stop] and row[stop : stop + 1] != "#"


def count_ways(row, blocks):
    @cache
    def ways(at, block):
        if at >= len(row):
            return 1 if block == len(blocks) else 0
        total = 0
        if row[at] != "#":
            total += ways(at + 1, block)
        if block < len(blocks) and fits(row, at, blocks[block]):
            total += ways(at + blocks[block] + 1, block + 1)
        return total

    return ways(0, 0)


def run(size):
    lines = []
    for n in range(size):
        line = puzzle(n)
        row, clue = line.split(" ")
        blocks = [int(length) for length in clue.split(",")]
        lines.append(f"{line}: {count_ways(row, blocks)}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
