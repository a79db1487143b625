"""Python baselines for `calls.mpl` and `called.mpl`, and the data that those programs use."""

import asyncio
import math
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from queue import SimpleQueue
from time import perf_counter_ns

import trio

INTS = list(range(1000))
FLOATS = [float(n) for n in INTS]
PRICES = {f"item {n}": float(n) for n in INTS}
ITEM = {"name": "tea", "price": 4}


class Item:
    __slots__ = ("name", "price")

    def __init__(self, name: str, price: int) -> None:
        self.name = name
        self.price = price


def sqrt(x: float) -> float:
    return math.sqrt(x)


def _call(function: Callable[..., object], *arguments: object) -> Callable[[int], None]:
    def work(count: int) -> None:
        for _ in range(count):
            function(*arguments)

    return work


def in_threads(count: int) -> None:
    async def work() -> None:
        for _ in range(count):
            await trio.to_thread.run_sync(sqrt, 2.0)

    trio.run(work)


def in_trio(count: int) -> None:
    async def work() -> None:
        for _ in range(count):
            await trio.lowlevel.checkpoint()

    trio.run(work)


def in_asyncio(count: int) -> None:
    async def work() -> None:
        for _ in range(count):
            await asyncio.sleep(0)

    asyncio.run(work())


def resident() -> int:
    """Return this process's resident memory in KB, or 0 without `/proc`."""
    status = Path("/proc/self/status")
    return int(status.read_text().partition("VmRSS:")[2].split()[0]) if status.exists() else 0


_stopped = threading.Event()


def compute() -> None:
    """Use the CPU until `stop` is called."""
    while not _stopped.is_set():
        sum(INTS)
    _stopped.clear()


def stop() -> None:
    """Signal `compute` to return."""
    _stopped.set()


def in_queues(count: int) -> None:
    """Run `count` queue round trips to a thread while another thread is CPU-bound."""
    there: SimpleQueue[int | None] = SimpleQueue()
    back: SimpleQueue[int] = SimpleQueue()

    def echo() -> None:
        while (item := there.get()) is not None:
            back.put(item)

    threads = [threading.Thread(target=echo), threading.Thread(target=compute)]
    for thread in threads:
        thread.start()
    for number in range(count):
        there.put(number)
        back.get()
    there.put(None)
    stop()
    for thread in threads:
        thread.join()


def in_executor(count: int) -> None:
    """Run `count` sequential calls in an executor thread."""
    with ThreadPoolExecutor(1) as executor:
        for _ in range(count):
            executor.submit(sqrt, 2.0).result()


# For each measurement: its label, the baseline's label, a function that runs the baseline a given
# number of times, and a divisor that reduces the number of calls.
PEERS: dict[str, tuple[str, str, Callable[[int], None], int]] = {
    "sqrt": ("`math.sqrt` declared `:here`", "a wrapper function", _call(sqrt, 2.0), 1),
    "try_sqrt": ("the same with `Float!String`", "a wrapper function", _call(sqrt, 2.0), 1),
    "thread": ("in a thread", "`trio.to_thread`", in_threads, 100),
    "trio": ("`:trio`", "`await` in Trio", in_trio, 100),
    "asyncio": ("`:asyncio`", "`await` in asyncio", in_asyncio, 100),
    "beside": (
        "an actor round trip next to a CPU-bound thread",
        "a queue round trip to a thread",
        in_queues,
        1000,
    ),
    "list_to": ("1,000 Ints to Python", "copying the list", _call(list, INTS), 10),
    "ints_from": ("1,000 Ints from Python", "copying the list", _call(list, INTS), 100),
    "floats_from": ("1,000 Floats from Python", "copying the list", _call(list, FLOATS), 100),
    "map_to": ("a map of 1,000 to Python", "copying the dict", _call(dict, PRICES), 100),
    "map_from": ("a map of 1,000 from Python", "copying the dict", _call(dict, PRICES), 100),
    "struct_from": ("a struct from a dict", "creating an object", _call(Item, "tea", 4), 10),
    "called": ("Python calls a Mesh function", "a Python function", _call(sqrt, 2.0), 1),
    "service": ("Python calls a service", "an executor with one thread", in_executor, 100),
}


def nanoseconds(name: str, count: int) -> float:
    """Return the nanoseconds per call of the named baseline."""
    *_, work, share = PEERS[name]
    count = max(count // share, 1)
    start = perf_counter_ns()
    work(count)
    return (perf_counter_ns() - start) / count
