import sys


def matrix(size, step):
    return [[(row * step + column * 7) % 10 for column in range(size)] for row in range(size)]


def dot(row, column):
    return sum(a * b for a, b in zip(row, column, strict=True))


def product(a, b):
    columns = list(zip(*b, strict=True))
    return [[dot(row, column) for column in columns] for row in a]


def run(size):
    return sum(sum(row) for row in product(matrix(size, 3), matrix(size, 5)))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
