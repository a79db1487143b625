"""The keys of entities and sharded services, as `meshc observe` finds and ranks them.

Each of the two layers provides a `KeySource`. A query only reads the node's memory, so it starts no
key, runs no code of the program, and waits neither for a handler nor for the store.
"""

import re
import sys
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from types import FrameType
from typing import Any, Final, NamedTuple, Protocol

from meshrt.process.core.key_pid import KeyPid
from meshrt.process.core.process import Process
from meshrt.process.observe import cpu_sampler
from meshrt.process.observe.memory import Meter
from meshrt.process.observe.providers import PROVIDERS
from meshrt.process.observe.value_preview import outline, type_name
from meshrt.values import INT_MAX
from meshrt.values.printer import format_scalar

KEY_ORDERS: Final = ("time", "memory")

NO_STATE = sentinel("NO_STATE")
"""The state of a key that has none in memory, or has not decoded it."""

type Literal = str | int | None
"""The value of a key. It is None for a type with a single instance."""

type Shares = Mapping[Hashable, float]

_KEY_CLASSES: Final = {"String": str, "Int": int, None: type(None)}
_EXAMPLES: Final = {"String": '("key")', "Int": "(7)", None: ""}

# A key such as `Room("red")`, `Seat(7)` or `Clock`, or its pid.
# The last group is an argument that is not a literal, as in `Room(red)` after a shell has removed
# the quotes.
_KEY: Final = re.compile(
    r'<?([^()<>"]+)(?:\((?:"(.*)"|(-?[0-9]{1,19})|(.+))?\))?(?:\.[0-9]+>)?', re.DOTALL
)
_ESCAPE: Final = re.compile(r"\\(?:u\{([0-9a-fA-F]{1,6})\}|(.))", re.DOTALL)
_ESCAPED: Final = {"n": "\n", "t": "\t", "r": "\r"}

# The innermost frames that a sample searches for its key. A stack can have a million.
_SEARCHED_FRAMES: Final = 40


@dataclass(frozen=True, slots=True, kw_only=True)
class Key:
    """A key of this node at one moment. It need not be in memory.

    Attributes:
        definition: The qualified name of its type in the source.
        kind: `entity` or `sharded`.
        account: Its entry in the result of `shares`, or None if it cannot have one.
        queue: The number of its waiting requests.
        stored: Its bytes in the store, or None unless it is a loaded entity.
        turns: Its recent turns per second, or None if they are not counted.
        uncommitted: The number of turns that `state` includes, and the store has not confirmed.
        process: The process that runs its handlers at the moment, or None.
        pid: The pid of a sharded key that exists, or None.
    """

    definition: str
    literal: Literal
    kind: str
    status: str
    account: Hashable = None
    queue: int = 0
    stored: int | None = None
    turns: float | None = None
    state: object = NO_STATE
    uncommitted: int = 0
    process: Process | None = None
    pid: KeyPid | None = None

    @property
    def name(self) -> str:
        """The text that `find_key` accepts, such as `Room("red")`."""
        name = self.definition.removeprefix("Main.")
        return name if self.literal is None else f"{name}({format_scalar(self.literal)})"


class KeyType(NamedTuple):
    """An entity type or a sharded service. Both names are qualified.

    Attributes:
        key_type: `String`, `Int`, or None for a single instance.
        find: Returns a key, or the name of the other node that owns it.
    """

    name: str
    stored_name: str
    key_type: str | None
    find: Callable[[Any], Key | str]


class KeySource(Protocol):
    """The keys of one kind."""

    def types(self) -> Iterable[KeyType]:
        """Return the types of the program."""

    def account_of(self, process: Process | None, frame: FrameType | None) -> Hashable:
        """Return the account of the key for which the running code works, or None.

        A signal handler calls this, so it must only read.
        """

    def busy(self, shares: Shares, limit: int) -> Iterable[Key]:
        """Return the keys that have a share, and up to about `limit` other busy ones."""

    async def largest(self, limit: int, meter: Meter) -> tuple[list[tuple[Key, int]], int]:
        """Return the largest keys with their bytes, and the number that had no time left."""


def local_variable(frame: FrameType | None, module: str, name: str) -> object:
    """Return the variable `name` of the innermost nearby frame of `module` that has it, or None."""
    for _ in range(_SEARCHED_FRAMES):
        if frame is None:
            break
        if frame.f_globals.get("__name__") == module and name in frame.f_locals:
            return frame.f_locals[name]
        frame = frame.f_back
    return None


def shares() -> Shares | None:
    """Return `cpu_sampler.shares` for the processes and the accounts of the keys."""
    return cpu_sampler.shares([source.account_of for source in _sources()])


def _sources() -> list[KeySource]:
    return [source for provide in PROVIDERS.key_sources if (source := provide()) is not None]


# ---------------------------------------------------------------- lookup


def find_key(text: str) -> Key | str | None:
    """Return the key with this name or pid, or the name of the other node that owns it.

    Returns None if there is no such type or pid. Raises ValueError if the type is ambiguous, or the
    key does not suit it.
    """
    if (parts := _KEY.fullmatch(text)) is None or (key_type := _find_type(parts[1])) is None:
        return None
    name, string, number, malformed = parts.groups()
    is_pid = text.startswith("<")
    literal: Literal = None
    if number is not None:
        literal = int(number)
    elif string is not None and not is_pid:
        literal = _ESCAPE.sub(_unescape, string)
    elif key_type.key_type is not None:
        # A pid has no escapes, and that of a single instance has an empty string.
        literal = string
    is_in_range = not isinstance(literal, int) or -INT_MAX - 1 <= literal <= INT_MAX
    if malformed or type(literal) is not _KEY_CLASSES[key_type.key_type] or not is_in_range:
        keys = f"keys of the type {key_type.key_type}" if key_type.key_type else "no keys"
        raise ValueError(f"{name} has {keys}. Write it as {name}{_EXAMPLES[key_type.key_type]}")
    found = key_type.find(literal)
    return None if is_pid and isinstance(found, Key) and str(found.pid) != text else found


def _find_type(name: str) -> KeyType | None:
    """Return the type with this source name, or else stored name, or else name without a module."""
    types = [key_type for source in _sources() for key_type in source.types()]
    spellings = name, f"Main.{name}"
    matches = (
        [key_type for key_type in types if key_type.name in spellings]
        or [key_type for key_type in types if key_type.stored_name in spellings]
        or [key_type for key_type in types if key_type.name.endswith(f".{name}")]
    )
    if len(matches) > 1:
        names = ", ".join(sorted(key_type.name for key_type in matches))
        raise ValueError(f"{name} is ambiguous. Use one of: {names}")
    return matches[0] if matches else None


def _unescape(escape: re.Match[str]) -> str:
    digits, character = escape.groups()
    if digits is None:
        return _ESCAPED.get(character, character)
    if int(digits, 16) > sys.maxunicode:
        raise ValueError(f"{escape[0]} is not a Unicode character")
    return chr(int(digits, 16))


# ---------------------------------------------------------------- replies


async def key_details(key: Key) -> dict[str, Any]:
    """Return the figures of a key, without its state."""
    size = key.stored
    if size is None and key.state is not NO_STATE:
        size = await Meter().size([key.state], {})
    return _row(key, size, shares())


def state_details(name: str) -> dict[str, Any]:
    """Return the abbreviated `text` of a key's state, and its `uncommitted` turns.

    The text is None unless the state is in this node's memory. Raises like `find_key`.
    """
    key = find_key(name)
    if not isinstance(key, Key) or key.state is NO_STATE:
        return {"text": None, "uncommitted": 0}
    return {"text": outline(key.state), "uncommitted": key.uncommitted}


def busy_keys(used: Shares | None, limit: int) -> Sequence[Key]:
    """Return the busiest keys: by their share in `used`, then by their turns and their queues."""
    known = used or {}
    keys = [key for source in _sources() for key in source.busy(known, limit)]
    keys.sort(key=lambda key: (known.get(key.account, 0), key.turns or 0, key.queue), reverse=True)
    return keys[:limit]


async def top_keys(order: str, limit: int) -> dict[str, Any]:
    """Return the first `limit` `keys` in one of `KEY_ORDERS`.

    `unmeasured` counts the keys for whose size there was no time. `has_times` is false until the
    CPU usage has been sampled.
    """
    used = shares()
    unmeasured = 0
    if order == "time":
        rows = [_row(key, key.stored, used) for key in busy_keys(used, limit)]
    else:
        rows = []
        meter = Meter()
        for source in _sources():
            sizes, skipped = await source.largest(limit, meter)
            rows += [_row(key, size, used) for key, size in sizes]
            unmeasured += skipped
        rows.sort(key=lambda row: -row["size"])
    return {"keys": rows[:limit], "unmeasured": unmeasured, "has_times": used is not None}


def _row(key: Key, size: int | None, used: Shares | None) -> dict[str, Any]:
    return {
        "name": key.name,
        "kind": key.kind,
        "status": key.status,
        "time": None if used is None else used.get(key.account, 0.0),
        "turns": key.turns,
        "queue": key.queue,
        "size": size,
        "state_type": None if key.state is NO_STATE else type_name(key.state),
    }
