import sys
from collections import defaultdict


def add_grain(pile, unstable, place):
    pile[place] += 1
    if pile[place] == 4:
        unstable.append(place)


def topple(pile, unstable):
    count = 0
    while unstable:
        x, y = unstable[-1]
        pile[x, y] -= 4
        if pile[x, y] < 4:
            unstable.pop()
        for neighbour in [(x + 1, y), (x - 1, y), (x, y + 1), (x, y - 1)]:
            add_grain(pile, unstable, neighbour)
        count += 1
    return count


def draw(pile):
    reach = max(max(abs(x), abs(y)) for x, y in pile)
    span = range(-reach, reach + 1)
    return ["".join(" .o#"[pile.get((x, y), 0)] for x in span) for y in span]


def run(size):
    pile = defaultdict(int)
    slides = []
    for n in range(size):
        unstable = []
        add_grain(pile, unstable, (n % 3 - 1, n % 2))
        slides.append(topple(pile, unstable))
    return "\n".join([*draw(pile), f"{sum(slides)} topplings, at most {max(slides)} at once"])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
