import sys

# A picture is True (black), False (white), or a tuple of its four quarters, clockwise.


def combine(a, b, c, d):
    if isinstance(a, bool) and a == b == c == d:
        return a
    return (a, b, c, d)


def build(is_black, x, y, side):
    if side == 1:
        return is_black(x, y)
    half = side // 2
    return combine(
        build(is_black, x, y, half),
        build(is_black, x + half, y, half),
        build(is_black, x + half, y + half, half),
        build(is_black, x, y + half, half),
    )


def disc(n):
    cx, cy, radius = 6 + n * 7 % 20, 5 + n * 11 % 22, 4 + n % 7
    return build(
        lambda x, y: (x - cx) * (x - cx) + (y - cy) * (y - cy) <= radius * radius, 0, 0, 32
    )


def turn(picture):
    if isinstance(picture, bool):
        return picture
    a, b, c, d = picture
    return (turn(d), turn(a), turn(b), turn(c))


def overlay(first, second):
    if first is True or second is False:
        return first
    if first is False or second is True:
        return second
    return combine(*map(overlay, first, second))


def area(picture, side):
    if isinstance(picture, bool):
        return side * side if picture else 0
    return sum(area(part, side // 2) for part in picture)


def encode(picture):
    if isinstance(picture, bool):
        return "1" if picture else "0"
    return f"({''.join(map(encode, picture))})"


def run(size):
    lines = []
    for n in range(size):
        picture = disc(n)
        pair = overlay(picture, turn(picture))
        flower = overlay(pair, turn(turn(pair)))
        lines.append(f"{area(picture, 32)} -> {area(flower, 32)}: {encode(flower)}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
