import sys
from collections import deque


def graph(size):
    return {n: [(n + 1) % size, n * 2 % size, (n * 3 + 7) % size] for n in range(size)}


def search(graph, start):
    distances = {start: 0}
    queue = deque([start])
    while queue:
        node = queue.popleft()
        for following in graph[node]:
            if following not in distances:
                distances[following] = distances[node] + 1
                queue.append(following)
    return distances


def run(size):
    return sum(search(graph(size), 0).values())


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
