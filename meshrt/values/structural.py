"""Structural equality, ordering and hashing for values of any depth.

The class of every composite value provides two methods:

`mesh_parts(value)`
    Return the value's fields, payload or elements, in order.
`mesh_pairs(a, b)`
    Return the pairs of parts that must be equal for `a` and `b` to be equal, or None if the values
    differ regardless of their parts. A user's `impl Eq` replaces this method.

The traversals use explicit stacks, so 100,000 nested nodes cannot overflow the Python or C stack.
For the first few levels of structs and variants, equality and hashing call the faster methods of
`meshrt.values.derived_equality` instead. Classes without `mesh_parts` and `mesh_pairs`, such as
pids, are compared with Python's operators.

NaN is not equal to itself, so identical objects cannot be assumed to be equal.
"""

from _contextvars import ContextVar
from types import NoneType
lazy from collections.abc import Iterable
lazy from typing import Any

from meshrt.values.atom import Atom
from meshrt.values.native import is_plain
from meshrt.values.python_objects import object_panic

__mesh_preemptible__ = True

# The user classes with an `impl` of Eq or Hash. While this set is empty, structural hashing and
# equality never call user code.
OWN_EQUALITY: set[type] = set()

# The user classes with an `impl` of Eq, which may equate different variants of a sum type.
CUSTOM_EQUALITY: set[type] = set()

# The classes whose hashing and equality never call user code: built-in classes, user classes marked
# `mesh_plain`, and external classes that `is_computed` has seen. `float` is omitted because NaN
# needs special handling.
PLAIN: set[type] = {int, str, bool, bytes, NoneType, Atom}

LEAVES = frozenset({int, str, float, bool, bytes, NoneType, Atom})

MAX_RECURSION = 16
"""The number of levels of a value that equality and hashing visit by recursion."""

UNORDERED = 2
"""The result of `order` if a NaN decides the comparison."""


class NanRank:
    """A context manager in which `order` is a total order, as a sort needs it.

    Two NaNs are equal in this order. A process that is preempted keeps its greenlet, and with it
    the context variable, so the order of other processes does not change.

    Attributes:
        sign: 1 if NaN is greater than every number, and -1 if it is less.
        was_used: Whether `order` has met a NaN.
    """

    __slots__ = ("_token", "sign", "was_used")

    def __init__(self, sign: int) -> None:
        self.sign = sign
        self.was_used = False

    def __enter__(self) -> NanRank:
        self._token = _NAN_RANK.set(self)
        return self

    def __exit__(self, *_failure: object) -> None:
        _NAN_RANK.reset(self._token)


_NAN_RANK: ContextVar[NanRank | None] = ContextVar("nan_rank", default=None)


def is_computed(value: Any) -> bool:
    """Return whether hashing or comparing `value` may call user code.

    The check is conservative and does not inspect every part. It assumes that `OWN_EQUALITY` is not
    empty.
    """
    cls = value.__class__
    if cls is tuple:
        for part in value:  # noqa: SIM110 - a generator takes twice as long
            if part.__class__ not in PLAIN and is_computed(part):
                return True
        return False
    if hasattr(cls, "mesh_pairs"):
        return True
    if cls is not float:
        # This class's own hashing and equality are short and are never preempted.
        PLAIN.add(cls)
    return False


def distinct(key: Any) -> Any:
    """Return `key`, or a new NaN object if it is NaN.

    A dict treats identical objects as equal, so each NaN key must be a distinct object.
    """
    return float("nan") if key.__class__ is float and key != key else key


def derived_pairs(a: Any, b: Any) -> Iterable[tuple[Any, Any]] | None:
    """Implement `mesh_pairs` for a struct or variant without an `impl` of Eq."""
    parts_of = a.__class__.mesh_parts
    return zip(parts_of(a), parts_of(b))  # noqa: B905 - same class


def equal(a: Any, b: Any, depth: int = MAX_RECURSION) -> bool:
    """Return `a == b` for two values of one static type. Panics if a Python object raises.

    `depth` is the number of levels that may still use recursion.
    """
    cls = a.__class__
    if cls in LEAVES:
        same: bool = cls is b.__class__ and a == b
        return same
    if cls is tuple:
        if depth and is_plain(a):
            is_same: bool = a == b
            return is_same
    elif depth and getattr(cls, "mesh_pairs", None) is derived_pairs:
        are_equal: bool = a.mesh_equals(b, depth - 1)
        return are_equal
    stack: list[tuple[Any, Any]] = [(a, b)]
    while stack:
        a, b = stack.pop()
        cls = a.__class__
        if cls is not b.__class__ and not (cls in CUSTOM_EQUALITY and _are_variants(a, b)):
            return False
        pairs: Iterable[tuple[Any, Any]] | None
        if cls is tuple:
            if len(a) != len(b):
                return False
            pairs = zip(a, b)  # noqa: B905 - same length
        else:
            pairs_of = getattr(cls, "mesh_pairs", None)
            if depth and pairs_of is derived_pairs:
                if a.mesh_equals(b, depth - 1):
                    continue
                return False
            if pairs_of is None:
                try:
                    if a == b:
                        continue
                except Exception as failure:
                    raise object_panic("comparing", a, failure)  # noqa: B904 - the cause is already set
                return False
            pairs = pairs_of(a, b)
            if pairs is None:
                return False
        for pair in pairs:
            x, y = pair
            cls = x.__class__
            if cls in LEAVES:
                if cls is not y.__class__ or x != y:
                    return False
            else:
                stack.append(pair)
    return True


def _are_variants(a: Any, b: Any) -> bool:
    """Return whether `b` is a variant of the sum type of `a`. Python can pass any object."""
    return hasattr(b, "mesh_tag") and a.mesh_type == b.mesh_type


def structural_hash(value: Any, depth: int = MAX_RECURSION) -> int:
    """Return a hash for Python's dict that is consistent with `equal`.

    `depth` is the number of levels that may still use recursion.
    """
    cls = value.__class__
    if not depth:
        return _flat_hash(value)
    if cls is tuple:
        parts = value
    elif cls in PLAIN or not hasattr(cls, "mesh_parts"):
        return hash(value)
    elif cls.mesh_hash is not None:
        return hash(cls.mesh_hash(value))
    elif cls.mesh_pairs is derived_pairs:
        number: int = value.mesh_dict_hash(depth - 1)
        return number
    else:
        parts = tuple(cls.mesh_parts(value))
    for part in parts:
        if part.__class__ not in LEAVES:
            hashes = [structural_hash(part, depth - 1) for part in parts]
            return hash(tuple(hashes))
    return hash(parts)


def _flat_hash(value: Any) -> int:
    """Hash the flattened parts, interleaved with the class and size of each composite."""
    flat: list[Any] = []
    stack = [value]
    while stack:
        item = stack.pop()
        cls = item.__class__
        if cls is tuple:
            parts = item
        else:
            parts_of = getattr(cls, "mesh_parts", None)
            if parts_of is None or getattr(cls, "mesh_plain", False):
                flat.append(item)
                continue
            user_hash = cls.mesh_hash
            if user_hash is not None:
                flat.append(user_hash(item))
                continue
            parts = parts_of(item)
        flat.append(cls)
        flat.append(len(parts))
        for index, part in enumerate(parts):
            if part.__class__ not in LEAVES:
                # Push this part and the remaining ones in reverse, so that they pop in order.
                stack.extend(parts[: index - len(parts) - 1 : -1] if index else parts[::-1])
                break
            flat.append(part)
    return hash(tuple(flat))


def order(a: Any, b: Any) -> int:
    """Compare two values and return -1, 0, 1 or `UNORDERED`.

    Structs, tuples and lists are ordered lexicographically, with a proper prefix first. Variants
    are ordered by declaration and then by payload. A NaN on either side returns `UNORDERED`, which
    is positive, so that `compare` treats it as greater. Within `NanRank`, NaN is ordered too.
    """
    stack: list[tuple[Any, Any]] = [(a, b)]
    while stack:
        a, b = stack.pop()
        cls = a.__class__
        if cls is int or cls is str or cls is float or cls is bool:
            if a == b:
                continue
            result = -1 if a < b else 1 if a > b else _order_with_nan(a, b)
            if result:
                return result
            continue
        if cls is NoneType:
            continue
        if cls is tuple:
            left, right = a, b
        else:
            user_order = getattr(cls, "mesh_order", None)
            if user_order is not None:
                own_result: int = user_order(a, b)
                if own_result:
                    return own_result
                continue
            parts_of = getattr(cls, "mesh_parts", None)
            if parts_of is None:
                result = _foreign_order(a, b)
                if result:
                    return result
                continue
            if cls is not b.__class__:
                return -1 if a.mesh_tag < b.mesh_tag else 1
            left, right = parts_of(a), parts_of(b)
        # Compare leading leaves directly, which often decides without using the stack.
        pending = min(len(left), len(right))
        if len(left) != len(right):
            stack.append((len(left), len(right)))
        at = 0
        while at < pending:
            x = left[at]
            y = right[at]
            if x.__class__ not in LEAVES:
                break
            if x != y:
                if x < y:
                    return -1
                if x.__class__ is not float or x > y:
                    return 1
                break
            at += 1
        for position in range(pending - 1, at - 1, -1):
            stack.append((left[position], right[position]))
    return 0


def _order_with_nan(a: float, b: float) -> int:
    if (rank := _NAN_RANK.get()) is None:
        return UNORDERED
    rank.was_used = True
    return rank.sign * ((a != a) - (b != b))


def _foreign_order(a: Any, b: Any) -> int:
    try:
        if a == b:
            return 0
        return -1 if a < b else 1
    except Exception as failure:
        raise object_panic("ordering", a, failure)  # noqa: B904 - the cause is already set


# Generic code mostly compares these. A Float needs `order`, which can rank NaN.
_ORDERED_BY_PYTHON = frozenset({int, str})


def less(a: Any, b: Any) -> bool:
    """Return Mesh's `a < b`, which is also `b > a`."""
    return a < b if a.__class__ in _ORDERED_BY_PYTHON else order(a, b) < 0


def at_least(a: Any, b: Any) -> bool:
    """Return Mesh's `a >= b`, which is also `b <= a`. It is false if a NaN decides it."""
    return a >= b if a.__class__ in _ORDERED_BY_PYTHON else 0 <= order(a, b) < UNORDERED
