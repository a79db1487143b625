import sys

SHADES = " .:-=+*#%@"


def cold_plate(side):
    hot_edge = [60.0 + column * 7 % 40 for column in range(side)]
    return [hot_edge] + [[15.0] * side for _ in range(side - 1)]


def step(plate):
    last = len(plate) - 1
    warmed = [row.copy() for row in plate]
    for y in range(1, last):
        row = plate[y]
        for x in range(1, last):
            around = plate[y - 1][x] + plate[y + 1][x] + row[x - 1] + row[x + 1]
            warmed[y][x] += 0.2 * (around - 4.0 * row[x])
    return warmed


def shade(degrees):
    return SHADES[min(int(degrees / 10), len(SHADES) - 1)]


def run(size):
    plate = cold_plate(size)
    for _ in range(25):
        plate = step(plate)
    mean = sum(sum(row) for row in plate) / (size * size)
    picture = "\n".join("".join(shade(degrees) for degrees in row) for row in plate)
    return f"mean {mean:.3f}\n{picture}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
