"""`Test`, continued: properties, which hold for all values, tried with many.

    test("reversing twice changes nothing") do
      Test.property(fn ->
        let xs = Test.any_list(fn -> Test.any_int(0..100) end)
        assert_eq(xs.reverse().reverse(), xs)
      end)
    end

A value is made where it is needed, by the functions `any_…`; structs and all others are made of
these. When a try fails, the simplest values are looked for with which it still does
(`meshrt.testing.shrinking`).
"""

from __future__ import annotations

from meshrt.library import mesh
from meshrt.std import test
from meshrt.values import List, Panic, Range, inspect

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    from meshrt.testing.shrinking import Choices

__mesh_preemptible__ = True

TRIES = 100
"""With how many values a property is tried."""


class _Try:
    """One call of a property: what its values are made of, and the texts of these. `depth` counts
    the values that are being made, of which only the outermost are told."""

    def __init__(self, choices: Choices) -> None:
        self.choices = choices
        self.values: list[str] = []
        self.depth = 0


_current: list[_Try] = []


@mesh("Test.property", "(() -> T) -> ()")
def holds(function: Callable[[], Any]) -> None:
    """Calls the function 100 times, each time with other values from `Test.any_int` and the like.
    When an assertion in it fails, or it panics, the failure is told that comes with the simplest
    values, and these with it. The values are the same in every run of the test;
    `meshc test --shuffle SEED` takes others.

    Example: Test.property(fn -> Test.assert(Test.any_int(1..7) < 7) end) == ()
    """
    from random import Random

    from meshrt.testing.shrinking import Choices, simplest

    def failures_with(choices: Choices) -> tuple[list[str], list[str]]:
        this = _Try(choices)
        _current.append(this)
        try:
            return test.failures_of(function), this.values
        finally:
            _current.remove(this)

    record = test.running()
    name = record.name if record is not None else ""
    random = Random(f"{test.SETTINGS.seed} {name}")
    for number in range(1, TRIES + 1):
        choices = Choices(random=random)
        if failures_with(choices)[0]:
            made = simplest(choices.made, lambda tried: bool(failures_with(tried)[0]))
            failures, values = failures_with(Choices(made))
            told = "".join(f"\n  with {value}" for value in values)
            for failure in failures or ["the property fails only sometimes with the same values"]:
                test.fail(f"{failure}{told}\n  (try {number} of {TRIES})")
            return


def _made(make: Callable[[Choices], Any]) -> Any:
    if not _current:
        raise Panic("this makes values for Test.property, and is called outside of one")
    this = _current[-1]
    this.depth += 1
    try:
        value = make(this.choices)
    finally:
        this.depth -= 1
    if not this.depth:
        this.values.append(inspect(value))
    return value


@mesh("Test.any_int", "(Range) -> Int")
def any_int(numbers: Range) -> int:
    """One of the numbers of the range, for `Test.property`. The nearest to 0 is the simplest.
    Panics if there is none.

    Example: Test.property(fn -> Test.assert(Test.any_int(-5..6) < 6) end) == ()
    """
    if not numbers:
        raise Panic("Test.any_int: the range is empty")
    nearest = min(max(0, numbers.start), numbers.stop - 1)

    def make(choices: Choices) -> int:
        # From the nearest to 0 upwards, then downwards.
        above = numbers.stop - nearest
        number = choices.below(numbers.size())
        return nearest + number if number < above else nearest - 1 - (number - above)

    value: int = _made(make)
    return value


@mesh("Test.any_bool", "() -> Bool")
def any_bool() -> bool:
    """`false` or `true`, for `Test.property`.

    Example: Test.property(fn -> Test.assert(Test.any_bool() or true) end) == ()
    """
    value: bool = _made(lambda choices: choices.below(2) == 1)
    return value


@mesh("Test.any_float", "() -> Float")
def any_float() -> float:
    """A finite number, for `Test.property`: whole ones, fractions, very large and very small ones.

    Example: Test.property(fn -> Test.assert(Test.any_float() < 1.0 / 0.0) end) == ()
    """

    def make(choices: Choices) -> float:
        shift = (0, 1, 2, 10, -1000, 1000)[choices.below(6)]
        number = choices.below(2**20) * 2.0**-shift
        return -number if choices.below(2) else number

    value: float = _made(make)
    return value


@mesh("Test.any_string", "() -> String")
def any_string() -> str:
    """A text, for `Test.property`: letters, digits and blanks, but also line ends, quotes, and
    characters of other writings.

    Example: Test.property(fn -> Test.assert(String.length(Test.any_string()) >= 0) end) == ()
    """
    letters = (
        "abcdefghijklmnopqrstuvwxyz0123456789 ABCXYZ_-.,:;/\\'\"\n\t\r\0äßéİıЖ中한\u0301\u200d😀👩"
    )

    def make(choices: Choices) -> str:
        text = ""
        while choices.below(8):
            text += letters[choices.below(len(letters))]
        return text

    value: str = _made(make)
    return value


@mesh("Test.any_of", "(List<T>) -> T")
def any_of(values: List) -> Any:
    """One of the values, for `Test.property`. The first is the simplest. Panics if there is none.

    Example: Test.property(fn -> Test.assert(Test.any_of(["tea", "cake"]) != "") end) == ()
    """
    if not values:
        raise Panic("Test.any_of: the list is empty")
    return _made(lambda choices: values[choices.below(len(values))])


@mesh("Test.any_list", "(() -> T) -> List<T>")
def any_list(element: Callable[[], Any]) -> List:
    """A list of what the function gives, for `Test.property`; the empty one is the simplest.

    Example: Test.property(fn -> Test.assert(Test.any_list(Test.any_bool).length() >= 0) end) == ()
    """

    def make(choices: Choices) -> List:
        found = []
        while choices.below(8):
            found.append(element())
        return List.adopt(found)

    value: List = _made(make)
    return value
