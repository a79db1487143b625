import sys


def picture(size):
    return [[(x * x * 3 + y * 17 + x * y) % 256 for x in range(size)] for y in range(size)]


def contrast(row):
    last = len(row) - 1
    return [abs(row[min(x + 1, last)] - row[max(x - 1, 0)]) for x in range(len(row))]


def costs(energy):
    table = [energy[0]]
    for row in energy[1:]:
        above = table[-1]
        table.append([value + min(above[max(x - 1, 0) : x + 2]) for x, value in enumerate(row)])
    return table


def cheapest(row, start, stop):
    return min(range(max(start, 0), min(stop, len(row))), key=lambda x: row[x])


def seam(table):
    path = [cheapest(table[-1], 0, len(table[-1]))]
    for row in reversed(table[:-1]):
        path.append(cheapest(row, path[-1] - 1, path[-1] + 2))
    return path[::-1]


def run(size):
    image = picture(size)
    for _ in range(5):
        path = seam(costs([contrast(row) for row in image]))
        for row, x in zip(image, path, strict=True):
            del row[x]
    return " ".join(str(sum(row)) for row in image)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
