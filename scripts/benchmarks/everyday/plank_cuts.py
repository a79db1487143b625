import sys


def marks(size):
    places = [0]
    for n in range(size):
        places.append(places[-1] + n * 37 % 23 + 1)
    return places


def cheapest(places, left, right, known):
    if right - left < 2:
        return 0
    if (left, right) not in known:
        best = min(
            cheapest(places, left, cut, known) + cheapest(places, cut, right, known)
            for cut in range(left + 1, right)
        )
        known[left, right] = places[right] - places[left] + best
    return known[left, right]


def from_the_left(places):
    return sum(places[-1] - place for place in places[:-2])


def run(size):
    places = marks(size)
    known = {}
    cost = cheapest(places, 0, size, known)
    return f"{cost} instead of {from_the_left(places)}, after {len(known)} pieces"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
