"""The memory probe of a node, which the test controls through standard input."""

import gc
import json
import sys
import tracemalloc
from collections import Counter
from types import FrameType, FunctionType

from meshrt.web.client.requests import REQUESTS

# A program may send a request again, so the last ones are kept on purpose. Keep only one.
REQUESTS._max_sent_bytes = 0

# The runtime must neither hide the garbage of a case nor add that of earlier cases.
_freeze = gc.freeze
gc.freeze = gc.unfreeze = lambda: None


def next_case(outcome: bool) -> str:
    """Report the outcome of the last case, and answer commands until one names the next case."""
    answer: object = outcome
    while True:
        print(json.dumps(answer), flush=True)
        command = sys.stdin.readline().strip()
        if command not in COMMANDS:
            return command
        answer = COMMANDS[command]()


def start() -> None:
    """Turn the collector off, and ignore everything that exists now."""
    gc.disable()
    # Even an explicit collection frees nothing now.
    gc.set_debug(gc.DEBUG_SAVEALL)
    gc.garbage.clear()
    _freeze()
    tracemalloc.start()


def retained() -> list[str]:
    """Return the size and origin of each large block that was allocated since `start`."""
    # This is less than the pieces of a payload, and more than the tables of the runtime.
    blocks = [str(trace) for trace in tracemalloc.take_snapshot().traces if trace.size > 50_000]
    # The library keeps the last frame of a client's connection until the next ping is answered.
    return [block for block in blocks if "/websockets/streams.py" not in block]


def stop() -> dict[str, int]:
    """Count the objects, by name or type, that only reference cycles have kept since `start`."""
    tracemalloc.stop()
    gc.collect()
    return Counter(map(_name, gc.garbage))


def _name(value: object) -> str:
    if type(value) is FrameType:
        return value.f_code.co_qualname
    return (value if type(value) is FunctionType else type(value)).__qualname__


COMMANDS = {"start": start, "retained": retained, "stop": stop}


def make_cycle() -> bool:
    """Leave cyclic garbage, for the test of the probe itself."""

    def itself() -> object:
        return itself

    return True
