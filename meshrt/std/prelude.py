"""The prelude: functions that are available without a module prefix."""

lazy from collections.abc import Callable
lazy from typing import Any, NoReturn

from meshrt.library.functions import mesh
from meshrt.std import list as lists
from meshrt.system.stdio import write_out
from meshrt.values import List, Panic, Variant
from meshrt.values import compare as compare_values

__mesh_preemptible__ = True


@mesh("println", "(String) -> ()", parks=True)
def println(text: str) -> None:
    """Write a string and a newline to standard output.

    Example: println("hi")
    """
    write_out(text + "\n")


@mesh("print", "(String) -> ()", parks=True)
def print_text(text: str) -> None:
    """Write a string to standard output, without a newline.

    Example: print("hi")
    """
    write_out(text)


@mesh("panic", "(String) -> T")
def panic(message: str) -> NoReturn:
    """Crash the calling process with an error message.

    Example: if balance < 0 do panic("the balance is negative") end
    """
    raise Panic(message)


@mesh("exit", "(Int) -> T")
def exit_program(status: int) -> NoReturn:
    """Exit the whole program with the given status, from any process.

    A status outside 0 to 255 becomes 1. Output is flushed, `terminate` blocks run, and a node
    leaves its cluster. Supervision trees and services stop in order, as on SIGTERM.

    Example: if Env.args().contains("--version") do exit(0) end
    """
    raise SystemExit(status if 0 <= status <= 255 else 1)


@mesh("compare", "(T, T) -> Ordering where T: Ord")
def compare(a: Any, b: Any) -> Variant:
    """Compare two values and return `Less`, `Equal` or `Greater`.

    A comparison with NaN returns `Greater`, except during a sort, which puts NaN last.

    Example: compare("abc", "abd")  # => Less
    """
    return compare_values(a, b)


@mesh("map", "(List<T>, (T) -> U) -> List<U>")
def map_list(items: List, function: Callable[[Any], Any]) -> List:
    """Apply `function` to each element of a list. Alias of `List.map`.

    Cost: O(n).

    Example: map([1, 2], fn n -> n * 2 end)  # => [2, 4]
    """
    return lists.map_items(items, function)


@mesh("filter", "(List<T>, (T) -> Bool) -> List<T>")
def filter_list(items: List, predicate: Callable[[Any], bool]) -> List:
    """Return the elements of a list that satisfy `predicate`. Alias of `List.filter`.

    Cost: O(n).

    Example: filter([1, 2, 3], fn n -> n > 1 end)  # => [2, 3]
    """
    return lists.filter_items(items, predicate)


@mesh("reduce", "(List<T>, U, (U, T) -> U) -> U")
def reduce_list(items: List, initial: Any, function: Callable[[Any, Any], Any]) -> Any:
    """Fold a list from left to right, starting with `initial`. Alias of `List.reduce`.

    Cost: O(n).

    Example: reduce([1, 2, 3], 10, fn(acc, n) -> acc - n end)  # => 4
    """
    return lists.reduce(items, initial, function)


@mesh("head", "(List<T>) -> T")
def head(items: List) -> Any:
    """Return the first element of a list, or panic if it is empty. Alias of `List.head`.

    Cost: O(1), or O(log n) after an update of a shared list.

    Example: head([7, 8])  # => 7
    """
    return lists.head(items)


@mesh("tail", "(List<T>) -> List<T>")
def tail(items: List) -> List:
    """Return a list without its first element, or panic if it is empty. Alias of `List.tail`.

    Cost: O(1).

    Example: tail([7, 8])  # => [8]
    """
    return lists.tail(items)
