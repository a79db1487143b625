"""Every traversal of values, with a value of every library type in every container."""

from collections.abc import Callable
from typing import Any

import pytest

from meshc.tools.values.term_text import term_text
from meshrt.cluster.terms.codec import TermCodec
from meshrt.library.types import LIBRARY_TYPES
from meshrt.process.core.sendable import sendable
from meshrt.process.multicore.serialization import NotPortable, decode, encode
from meshrt.process.observe.value_preview import preview
from meshrt.testing.diff import difference
from meshrt.testing.exact_printer import format_exactly
from meshrt.testing.snapshots import take_snapshot
from meshrt.values import List, Map, Ok, Panic, Queue, Set, Some, Struct, equal
from meshrt.values.containers import container_of
from meshrt.values.printer import format_value
from meshrt.values.stream_event import Emitted
from tests.support.library_values import VALUES


class Box(Struct):
    __slots__ = ("content",)
    mesh_type = "ContainersTest.Box"
    mesh_name = "Box"
    mesh_derives = frozenset({"Debug", "Eq", "Hash"})

    def __init__(self, content: Any) -> None:
        self.content = content


# For each container, a function that puts a value into it, and the printed form of the result.
HOLDERS: dict[str, tuple[Callable[[Any], Any], str]] = {
    "List": (List.of, "[?]"),
    "Queue": (lambda part: Queue(List.of(part)), "Queue[?]"),
    "Set": (lambda part: Set.from_iterable([part]), "#{?}"),
    "Map": (lambda part: Map.from_pairs([(0, part)]), "%{0 => ?}"),
    "Map key": (lambda part: Map.from_pairs([(part, 0)]), "%{? => 0}"),
    "Tuple": (lambda part: (0, part), "(0, ?)"),
    "Option": (Some, "Some(?)"),
    "Result": (Ok, "Ok(?)"),
    "StreamEvent": (Emitted, "Emitted(?)"),
    "struct": (Box, "Box { content: ? }"),
}
# The values of these types do not store values of their type arguments.
WITHOUT_PARTS = {"Channel", "Iter", "Pid", "Name", "Group", "Run", "Signal", "Stream", "Watch"}

each_type = pytest.mark.parametrize("name", VALUES)


def nested(value: Any) -> list[Any]:
    return [value, *(hold(value) for hold, _ in HOLDERS.values())]


def test_every_generic_library_type_is_in_the_table() -> None:
    generic = {name for name, type_ in LIBRARY_TYPES.items() if type_.parameters} - WITHOUT_PARTS
    assert generic <= HOLDERS.keys()
    assert [name for name in generic if container_of(VALUES[name].__class__) is None] == []


@each_type
def test_only_an_iterator_cannot_be_sent(name: str) -> None:
    for value in nested(VALUES[name]):
        if name == "Iter":
            with pytest.raises(Panic, match="an iterator cannot be sent"):
                sendable(value)
        else:
            assert sendable(value) is value


@each_type
def test_serialization_for_a_worker_restores_or_rejects_a_value(name: str) -> None:
    is_local = name in ("Iter", "Pid") or (LIBRARY_TYPES[name].unsendable and name != "Regex")
    for value in nested(VALUES[name]):
        if is_local:
            with pytest.raises(NotPortable):
                encode(value, timeout=60)
        else:
            assert equal(decode(encode(value, timeout=60)), value)


@each_type
@pytest.mark.parametrize(
    "printer",
    [format_value, format_exactly, lambda value: preview([value])],
    ids=["repl", "exact", "preview"],
)
def test_value_has_the_same_text_in_every_container(
    printer: Callable[[Any], str], name: str
) -> None:
    value = VALUES[name]
    for hold, form in HOLDERS.values():
        assert printer(hold(value)) == form.replace("?", printer(value))


@pytest.mark.parametrize("holder", HOLDERS)
def test_stored_term_has_the_text_of_its_value(holder: str) -> None:
    value = HOLDERS[holder][0]((1.0, 1e20, 'a"${\x1b', b"a", VALUES["Atom"], True, None))
    data = TermCodec(lambda value: None, lambda triple: triple).pack(value)
    assert term_text(data).removeprefix("ContainersTest.") == format_value(value)


@pytest.mark.parametrize("holder", HOLDERS)
def test_long_value_is_split_in_snapshots_and_diffs(holder: str) -> None:
    left, right = (HOLDERS[holder][0](letter * 90) for letter in "ab")
    assert f'"{"a" * 90}"' in take_snapshot(left).text.split("\n", 1)[1]
    assert {line[0] for line in difference(left, right)} == {" ", "-", "+"}
