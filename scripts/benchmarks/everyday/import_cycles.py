import sys
from collections import defaultdict


def imports(size):
    edges = []
    for n in range(size):
        package = n // 12 * 12
        targets = [package + (n * 5 + 1) % 12, package + (n * n + n // 12) % 12, n // 3]
        edges += [
            (f"mod{n}", f"mod{target}") for target in targets if target != n and target < size
        ]
    return edges


def graph_of(edges):
    graph = defaultdict(list)
    for source, target in edges:
        graph[source].append(target)
    return graph


def visit(graph, name, seen, finished):
    if name in seen:
        return
    seen.add(name)
    for target in graph.get(name, []):
        visit(graph, target, seen, finished)
    finished.append(name)


def components(edges):
    forward = graph_of(edges)
    backward = graph_of((target, source) for source, target in edges)
    seen, order = set(), []
    for name in forward:
        visit(forward, name, seen, order)
    seen, groups = set(), []
    for name in reversed(order):
        group = []
        visit(backward, name, seen, group)
        if group:
            groups.append(group)
    return groups


def run(size):
    cycles = [sorted(group) for group in components(imports(size)) if len(group) > 1]
    cycles.sort(key=lambda group: (-len(group), group[0]))
    largest = "\n".join(" ".join(group) for group in cycles[:5])
    return f"{len(cycles)} cycles of {sum(len(group) for group in cycles)} modules\n{largest}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
