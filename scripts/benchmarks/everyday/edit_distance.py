import sys


def distance(start, goal):
    row = list(range(len(goal) + 1))
    for i, letter in enumerate(start, start=1):
        above, row = row, [i]
        for j, other in enumerate(goal, start=1):
            if letter == other:
                row.append(above[j - 1])
            else:
                row.append(1 + min(above[j - 1], above[j], row[j - 1]))
    return row[-1]


def text(size, step):
    return "".join(chr(97 + n * n * step % 23) for n in range(size))


def run(size):
    return distance(text(size, 7), text(size, 5))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
