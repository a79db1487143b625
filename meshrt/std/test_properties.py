"""`Test`: property-based testing.

    test("reversing twice changes nothing") do
      Test.property(fn ->
        let xs = Test.any_list(fn -> Test.any_int(0..100) end)
        assert_eq(xs.reverse().reverse(), xs)
      end)
    end

A property draws random values from the `any_…` generators as it runs, and builds structs and other
values from them. After a failure, the values are shrunk to the simplest ones that still fail
(`meshrt.testing.shrinking`).
"""

lazy from collections.abc import Callable
lazy from random import Random
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.std import test
from meshrt.testing.failure_printer import format_for_failure
from meshrt.values import List, Panic, Range
lazy from meshrt.testing.shrinking import Choices, simplest

__mesh_preemptible__ = True

TRIES = 100
"""The number of trials for each property."""


class _Trial:
    """One trial of a property: its choice sequence and the generated values as strings.

    `depth` counts nested generator calls, because only the outermost values are reported.
    """

    def __init__(self, choices: Choices) -> None:
        self.choices = choices
        self.values: list[str] = []
        self.depth = 0


_current: list[_Trial] = []


@mesh("Test.property", "(() -> T) -> ()")
def holds(function: Callable[[], Any]) -> None:
    """Check a property by calling `function` 100 times with random values.

    The function draws its values from generators such as `Test.any_int`. If an assertion fails, or
    the function panics or returns `false`, the failure is reported with the simplest such values.
    The values are the same in every run; use `meshc test --shuffle SEED` to vary them.

    Example: Test.property(fn do
               let text = Test.any_string()
               Test.assert_eq(Base64.decode(Base64.encode(text)), Ok(text))
             end)
    """

    def failures_with(choices: Choices) -> tuple[list[str], list[str]]:
        this = _Trial(choices)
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
            shrunk_choices = simplest(choices.drawn, lambda tried: bool(failures_with(tried)[0]))
            failures, values = failures_with(Choices(shrunk_choices))
            details = "".join(f"\n  with {value}" for value in values)
            for failure in failures or [
                "the property is flaky: it passed on a retry with the same values"
            ]:
                test.fail(f"{failure}{details}\n  (try {number} of {TRIES})")
            return


def _generate[T](make: Callable[[Choices], T]) -> T:
    if not _current:
        raise Panic("a `Test.any_*` generator was called outside `Test.property`")
    this = _current[-1]
    this.depth += 1
    try:
        value = make(this.choices)
    finally:
        this.depth -= 1
    if not this.depth:
        this.values.append(format_for_failure(value))
    return value


@mesh("Test.any_int", "(Range) -> Int")
def any_int(numbers: Range) -> int:
    """Generate an Int from a range, inside `Test.property`.

    It shrinks towards 0. Panics if the range is empty.

    Example: let die = Test.any_int(1..7)
    """
    if not numbers:
        raise Panic("Test.any_int: the range is empty")
    nearest = min(max(0, numbers.start), numbers.stop - 1)

    def make(choices: Choices) -> int:
        # Small choices map upwards from the number nearest to 0, and the rest map downwards.
        above = numbers.stop - nearest
        number = choices.below(numbers.size())
        return nearest + number if number < above else nearest - 1 - (number - above)

    return _generate(make)


@mesh("Test.any_bool", "() -> Bool")
def any_bool() -> bool:
    """Generate a Bool, inside `Test.property`. It shrinks to `false`.

    Example: let is_member = Test.any_bool()
    """
    return _generate(lambda choices: choices.below(2) == 1)


@mesh("Test.any_float", "() -> Float")
def any_float() -> float:
    """Generate a finite Float, inside `Test.property`.

    The values include integers, fractions, and very large and very small numbers.

    Example: let weight = Test.any_float()
    """

    def make(choices: Choices) -> float:
        shift = (0, 1, 2, 10, -1000, 1000)[choices.below(6)]
        number = choices.below(2**20) * 2.0**-shift
        return -number if choices.below(2) else number

    return _generate(make)


@mesh("Test.any_string", "() -> String")
def any_string() -> str:
    """Generate a String, inside `Test.property`.

    It may contain letters, digits, spaces, newlines, quotes and non-Latin characters.

    Example: let name = Test.any_string()
    """
    letters = (
        "abcdefghijklmnopqrstuvwxyz0123456789 ABCXYZ_-.,:;/\\'\"\n\t\r\0äßéİıЖ中한\u0301\u200d😀👩"
    )

    def make(choices: Choices) -> str:
        text = ""
        while choices.below(8):
            text += letters[choices.below(len(letters))]
        return text

    return _generate(make)


@mesh("Test.any_of", "(List<T>) -> T")
def any_of(values: List) -> Any:
    """Pick one of `values`, inside `Test.property`.

    It shrinks towards the first value. Panics if the list is empty.

    Example: let drink = Test.any_of(["tea", "coffee"])
    """
    if not values:
        raise Panic("Test.any_of: the list is empty")
    return _generate(lambda choices: values[choices.below(len(values))])


@mesh("Test.any_list", "(() -> T) -> List<T>")
def any_list(element: Callable[[], Any]) -> List:
    """Generate a list by calling `element` repeatedly, inside `Test.property`.

    It shrinks towards the empty list.

    Example: let names = Test.any_list(Test.any_string)
    """

    def make(choices: Choices) -> List:
        elements = []
        while choices.below(8):
            elements.append(element())
        return List.adopt(elements)

    return _generate(make)
