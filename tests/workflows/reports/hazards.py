"""Steps that hold the interpreter lock, leak memory or crash."""

import ctypes
import json
import re
import time

from history import record_start

_RECORD = '{"id": 1234567, "tags": ["a", "b"], "text": "%s"}' % ("x" * 52)

_retained: list[bytes] = []


def parse(id: str, megabytes: int) -> int:
    record_start("parse", id)
    return len(json.loads(f"[{','.join([_RECORD] * (megabytes * 10_000))}]")) // 10_000


def retain(id: str, megabytes: int) -> int:
    record_start("retain", id)
    _retained.append(b"x" * (megabytes << 20))
    return megabytes


def backtrack(id: str) -> int:
    record_start("backtrack", id)
    return len(re.findall(r"(a+)+$", "a" * 64 + "!"))


def segfault(id: str) -> int:
    record_start("segfault", id)
    return len(ctypes.string_at(0))


def exhaust(id: str) -> int:
    record_start("exhaust", id)
    while True:
        _retained.append(b"x" * (32 << 20))
        time.sleep(0.05)
