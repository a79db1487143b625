"""Schedule tasks in turns with a queue, and keep a window of the latest waits."""

from collections import deque
from dataclasses import dataclass


@dataclass
class Task:
    id: int
    left: int


def run(n: int) -> str:
    ready = deque(Task(id, id * 13 % 90) for id in range(n))
    window = deque[int](maxlen=100)
    clock = 0
    while ready:
        task = ready.popleft()
        if task.left > 10:
            task.left -= 10
            ready.append(task)
            clock += 10
        else:
            window.append(clock)
            clock += task.left
    return f"{clock} {window[0]}"
