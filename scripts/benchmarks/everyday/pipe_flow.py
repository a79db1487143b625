import sys
from collections import defaultdict, deque


def pipes(size):
    room = {}
    for start in range(size):
        for stride in (1, 3, 7, 12):
            if start + stride < size:
                room[start, start + stride] = 3 + (start * 13 + stride * 5) % 17
                room[start + stride, start] = 0
    return room


def explore(links, room):
    parents = {0: 0}
    queue = deque([0])
    while queue:
        node = queue.popleft()
        for neighbour in links[node]:
            if neighbour not in parents and room[node, neighbour] > 0:
                parents[neighbour] = node
                queue.append(neighbour)
    return parents


def path_to(parents, node):
    path = []
    while node != 0:
        path.append((parents[node], node))
        node = parents[node]
    return path


def augment(links, room, sink):
    amounts = []
    while sink in (parents := explore(links, room)):
        path = path_to(parents, sink)
        amount = min(room[pipe] for pipe in path)
        for start, end in path:
            room[start, end] -= amount
            room[end, start] += amount
        amounts.append(amount)
    return amounts


def run(size):
    room = pipes(size)
    links = defaultdict(list)
    for start, end in room:
        links[start].append(end)
    amounts = augment(links, room, size - 1)
    return f"{sum(amounts)} litres along {len(amounts)} paths: {amounts}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
