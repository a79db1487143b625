"""Update maps in the state of a service. The Python version is an object with a lock."""

import threading


class Store:
    def __init__(self) -> None:
        self.levels: dict[str, int] = {}
        self.sold: set[str] = set()
        self.orders = 0
        self.lock = threading.Lock()

    def change(self, item: str, by: int) -> int:
        with self.lock:
            level = self.levels[item] = self.levels.get(item, 0) + by
            if by < 0:
                self.sold.add(item)
            self.orders += 1
            return level


def run(n: int) -> str:
    store = Store()
    return str(sum(store.change(f"item{i % (n // 10)}", i % 7 - 2) for i in range(n)))
