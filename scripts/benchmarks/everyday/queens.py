import sys


def safe(column, queens):
    return all(
        column != queen and abs(column - queen) != distance
        for distance, queen in enumerate(queens, start=1)
    )


def placed(size, rows):
    if rows == 0:
        return [[]]
    return [
        [column, *queens]
        for queens in placed(size, rows - 1)
        for column in range(size)
        if safe(column, queens)
    ]


def run(size):
    return len(placed(size, size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
