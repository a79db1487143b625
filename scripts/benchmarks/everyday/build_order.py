import sys
from collections import defaultdict, deque
from dataclasses import dataclass


@dataclass
class Task:
    name: str
    needs: list[str]


def tasks(size):
    result = []
    for n in range(size):
        needs = {other for other in [n // 2, n // 3] if other % 3 == 1}
        result.append(Task(f"task{n}", [f"task{other}" for other in needs]))
    return result


def order(tasks):
    users = defaultdict(list)
    for task in tasks:
        for need in task.needs:
            users[need].append(task.name)
    missing = {task.name: len(task.needs) for task in tasks}
    ready = deque(task.name for task in tasks if not task.needs)
    done = []
    while ready:
        name = ready.popleft()
        done.append(name)
        for user in users[name]:
            missing[user] -= 1
            if missing[user] == 0:
                ready.append(user)
    return done


def run(size):
    return " ".join(order(tasks(size)))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
