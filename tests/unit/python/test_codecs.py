"""The built-in codecs of `:data` types."""

import re
from importlib.util import find_spec
from pathlib import Path
from struct import pack

import pytest

from meshrt.python.codecs.checks import check_class, check_stream, check_time_units
from tests.python.pytest_runs import run

END = pack("<iI", -1, 0)


def message(kind: int, header: bytes, size: int = 0, version: int = 4) -> bytes:
    """Return an Arrow message. `header` is a vtable of 12 bytes, its table and their parts."""
    metadata = pack("<I6HihBxIQ", 16, 12, 20, 4, 6, 8, 12, 12, version, kind, 24, size) + header
    metadata += bytes(-len(metadata) % 8)
    return pack("<iI", -1, len(metadata)) + metadata + bytes(size)


def schema(depth: int, width: int = 1) -> bytes:
    """Return a schema that refers `width` times to one struct at each level."""
    children = pack(f"<{1 + width}I", width, *(4 * (width - at) + 16 for at in range(width)))
    field = pack("<8HiIIB3x2Hi", 16, 16, 0, 0, 12, 4, 0, 8, 16, 16, 16, 13, 4, 4, 4)
    return message(
        1, pack("<6HiI", 12, 8, 0, 4, 0, 0, 12, 4) + (children + field) * depth + bytes(4)
    )


def column(type_: int) -> bytes:
    """Return a schema with one field, whose type has the number `type_`."""
    field = pack("<8HiIIB3x2Hi", 16, 16, 0, 0, 12, 4, 0, 8, 16, 16, 16, type_, 4, 4, 4)
    return message(1, pack("<6HiI2I", 12, 8, 0, 4, 0, 0, 12, 4, 1, 20) + field + bytes(4))


def batch(rows: int = 1, buffer: int = 8, *, is_compressed: bool = False) -> bytes:
    """Return a record batch with one column, one buffer and a body of 8 bytes."""
    table = pack("<6Hi3I", 12, 16, 0, 4, 8, 12 * is_compressed, 12, 12, 28, 0)
    return message(3, table + pack("<I2QI2Q", 1, rows, 0, 1, 0, buffer), 8)


def views(rows: int, length: int) -> bytes:
    """Return a stream with a column of string views, each of which claims `length` bytes."""
    table = pack("<6Hi3I", 12, 16, 0, 4, 8, 0, 12, 12, 28, 0)
    parts = pack("<I2QI4Q", 1, rows, 0, 2, 0, 0, 0, 16 * rows)
    head = message(3, table + parts, 16 * rows)[: -16 * rows]
    return column(24) + head + pack("<I12x", length) * rows + END


def test_complete_stream_is_accepted() -> None:
    check_stream(schema(64) + END)
    check_stream(schema(1) + batch() + END)
    check_stream(views(1000, 1000))


def test_python_objects_count_towards_the_expanded_size() -> None:
    empty_structs = schema(1) + batch(rows=10**6) + END
    check_stream(empty_structs)
    with pytest.raises(ValueError, match="expands"):
        check_stream(empty_structs, member_size=40)


@pytest.mark.parametrize(
    ("stream", "problem"),
    [
        (schema(1) + batch(), "truncated"),
        (schema(1) + END + END, "unpack"),
        (schema(1) + batch(is_compressed=True) + END, "compressed"),
        (schema(1) + batch(rows=2**40) + END, "expands to more than 64 times"),
        (views(1000, 10**6), "expands"),
        (schema(2) + batch() + END, "does not match its schema"),
        (schema(1) + schema(1) + END, "exactly one"),
        (column(27) + END, "unknown type"),
        (column(12) + END, "unknown type"),
        (schema(1) + batch(buffer=2**40) + END, "exceed their message"),
        (schema(65) + END, "nested too deeply"),
        (schema(20, width=2) + END, "expands"),
        (message(1, bytes(16), version=3) + END, "version 5"),
        (message(1, b"arrow.py_extension_type") + END, "pickled"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_hostile_stream_is_rejected_before_a_reader_sees_it(stream: bytes, problem: str) -> None:
    with pytest.raises(Exception, match=problem):
        check_stream(stream)


def test_subclass_is_rejected() -> None:
    with pytest.raises(ValueError, match="`bool` is a subclass"):
        check_class(True, int)


@pytest.mark.parametrize("dtype", ["<M8[s/0]", "i1,timedelta64[0s]"])
def test_time_unit_that_crashes_numpy_is_rejected(dtype: str) -> None:
    check_time_units([("speed [km/h]", "<M8[10ms]"), "datetime64[ns, Europe/Berlin]"])
    with pytest.raises(ValueError, match="invalid time unit"):
        check_time_units({"descr": dtype})


@pytest.mark.external
def test_codecs_with_their_libraries(tmp_path: Path) -> None:
    """The cases need their own OS process, because polars adds threads and a signal handler."""
    if not all(map(find_spec, ("numpy", "pandas", "polars", "pyarrow"))):
        pytest.skip("needs the dependency group `test-all`")
    cases = Path(__file__).with_name("library_codec_cases.py")
    (tmp_path / "test_cases.py").write_text(cases.read_text())
    output = run(tmp_path, "-q")
    assert re.fullmatch(r"\d+ passed(, \d+ warnings?)?", output.splitlines()[-1]), output
