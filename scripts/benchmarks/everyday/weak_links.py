import sys
from collections import defaultdict


def connect(network, a, b):
    network[a].append(b)
    network[b].append(a)


def build(size):
    network = defaultdict(list)
    for n in range(1, size):
        connect(network, n, (n - 1) // 3)
        if n > 4 and n % 3 == 0 and n % 7 != 0:
            connect(network, n, n - 2)
    return network


def find_bridges(network):
    order = {}
    bridges = []

    def visit(router, parent):
        """Return the earliest router that is reachable from this router or its descendants."""
        number = low = order[router] = len(order)
        for other in network[router]:
            if other not in order:
                before = len(order)
                reach = visit(other, router)
                if reach > number:
                    bridges.append((len(order) - before, router, other))
                else:
                    low = min(low, reach)
            elif other != parent:
                low = min(low, order[other])
        return low

    visit(0, -1)
    return bridges


def run(size):
    bridges = find_bridges(build(size))
    worst = sorted(bridges, key=lambda bridge: (-bridge[0], bridge[1], bridge[2]))[:20]
    lines = [f"{a}-{b} cuts off {lost}" for lost, a, b in worst]
    return "\n".join([f"{len(bridges)} weak links", *lines])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
