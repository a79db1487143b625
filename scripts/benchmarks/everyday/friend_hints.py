import sys
from collections import Counter, defaultdict

NAMES = ["ada", "ben", "cleo", "dan", "eva"]


def person(n):
    return f"{NAMES[n % 5]}{n}"


def friendships(size):
    pairs = [(person(n // 4), person((n // 4 + n * n % 23 + 1) % size)) for n in range(size * 4)]
    return [(a, b) for a, b in pairs if a != b]


def hints(network, name):
    friends = network[name]
    common = Counter(
        other
        for friend in friends
        for other in network[friend]
        if other != name and other not in friends
    )
    return sorted(common.items(), key=lambda item: (-item[1], item[0]))[:3]


def triangles(network):
    corners = sum(
        len(friends & network[friend]) for friends in network.values() for friend in friends
    )
    # Each triangle is counted six times: from three corners, in two directions.
    return corners // 6


def run(size):
    network = defaultdict(set)
    for a, b in friendships(size):
        network[a].add(b)
        network[b].add(a)
    lines = [f"{triangles(network)} triangles"]
    for name in sorted(network):
        shown = ", ".join(f"{other} ({common})" for other, common in hints(network, name))
        lines.append(f"{name}: {shown}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
