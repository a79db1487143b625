"""The cases of test_codecs.py that import NumPy, pyarrow, pandas and polars."""

import io
import json
import subprocess
import sys
from decimal import Decimal
from importlib import import_module
from struct import pack
from typing import Any

import pytest


def codec_and_value(name: str, expression: str) -> tuple[Any, Any]:
    packages = {"np": "numpy", "pa": "pyarrow", "pd": "pandas", "pl": "polars"}
    scope = {alias: import_module(package) for alias, package in packages.items()}
    value = eval(expression, {"Decimal": Decimal, **scope})
    return import_module(f"meshrt.python.codecs.{name}"), value


@pytest.mark.parametrize(
    "expression",
    [
        "np.arange(24).reshape(2, 3, 4).T",
        "np.arange(24).reshape(2, 3, 4).T[::2, ::-1]",
        "np.array(1.5)",
        "np.zeros((0, 3))",
        "np.arange(3, dtype='>i2')",
        "np.array([(1, 2.5)], [('id', 'i1'), ('speed [km/h]', 'f8')])",
        "np.array(['2020-01-01'], 'M8[10s]')",
    ],
)
def test_array_is_npy_and_is_decoded_without_a_copy(expression: str) -> None:
    codec, array = codec_and_value("numpy_array", expression)
    numpy, data = sys.modules["numpy"], codec.encode(array)
    decoded = codec.decode(data)
    numpy.testing.assert_array_equal(decoded, array, strict=True)
    numpy.testing.assert_array_equal(numpy.load(io.BytesIO(data)), array, strict=True)
    assert (decoded.base is data, decoded.flags.writeable) == (True, False)


@pytest.mark.parametrize(
    ("name", "expression"),
    [
        ("arrow_table", "pa.table({'a': [[1], None], 'b': pa.array('xy').dictionary_encode()})"),
        ("pandas_frame", "pd.DataFrame({'a': ['x', None]}, pd.date_range('2020', periods=2))"),
        ("pandas_frame", "pd.DataFrame({'a': [1], 'b': 2.5, 'c': 'x'}).set_index(['a', 'c'])"),
        ("pandas_frame", "pd.DataFrame({'a': ['x', None]}, [3, 3], dtype=object)"),
        ("pandas_frame", "pd.DataFrame({'a': [True, np.nan], 'b': ['x', pd.NA]}, dtype=object)"),
        ("pandas_frame", "pd.DataFrame({'a': pd.to_datetime(['2020', None]).date})"),
        ("pandas_frame", "pd.DataFrame({'a': pd.Categorical(['x'])}).iloc[:0]"),
        ("polars_frame", "pl.DataFrame({'a': [{'x': [1]}, None], 'b': ['x' * 30, None]})"),
    ],
)
def test_frame_is_restored_exactly(name: str, expression: str) -> None:
    codec, frame = codec_and_value(name, expression)
    decoded = codec.decode(codec.encode(frame))
    assert decoded.equals(frame)
    assert repr(getattr(decoded, "index", None)) == repr(getattr(frame, "index", None))


def test_periods_are_decoded_in_an_os_process_that_has_not_encoded_any() -> None:
    months = "pd.period_range('2020', periods=1, freq='M')"
    codec, frame = codec_and_value("pandas_frame", f"pd.DataFrame({{'a': 1}}, [{months}, ['x']])")
    script = f"import sys, {codec.__name__} as c; print([*c.decode(sys.stdin.buffer.read()).index])"
    output = subprocess.check_output([sys.executable, "-c", script], input=codec.encode(frame))
    assert output.decode().strip() == "[(Period('2020-01', 'M'), 'x')]"


def test_missing_key_of_a_group_is_kept() -> None:
    groups = "pd.DataFrame({'a': ['x', None], 'b': 1, 'c': 2}).groupby(['a', 'b'], dropna=False)"
    codec, frame = codec_and_value("pandas_frame", f"{groups}.sum()")
    assert codec.decode(codec.encode(frame)).reset_index().equals(frame.reset_index())


def test_categorical_column_is_writable() -> None:
    codec, frame = codec_and_value("pandas_frame", "pd.DataFrame({'a': pd.Categorical([*'xy'])})")
    decoded = codec.decode(codec.encode(frame))
    decoded.loc[0, "a"] = "y"
    assert [*decoded["a"]] == ["y", "y"]


def test_slice_does_not_carry_the_strings_of_its_frame() -> None:
    rows = "[[f'{n:100}'] for n in range(1000)]"
    codec, frame = codec_and_value("polars_frame", f"pl.DataFrame({{'a': {rows}}})")
    assert len(codec.encode(frame.slice(5, 1))) < 2000


@pytest.mark.filterwarnings("ignore:The DataFrame has column names of mixed type")
@pytest.mark.parametrize(
    ("name", "expression", "problem"),
    [
        ("numpy_array", "np.array([{}])", "not plain data"),
        ("numpy_array", "np.ma.array([1])", "subclass"),
        ("pandas_frame", "pd.DataFrame([[1, 2]], columns=['a', 'a'])", "Duplicate"),
        ("pandas_frame", "pd.DataFrame({'a': 1, 'b': pd.cut([1, 9], 2)})", "the column 'b'"),
        ("pandas_frame", "pd.DataFrame({1: [1], 'a': [2]})", "labels"),
        ("pandas_frame", "pd.DataFrame({'a': [1, 2.5]}, dtype=object)", "the column 'a'"),
        ("pandas_frame", "pd.DataFrame({'a': [Decimal('1.5'), Decimal('1.25')]})", "Convert it"),
        ("polars_frame", "pl.DataFrame({'a': [object()]})", "holds Python objects"),
    ],
)
def test_value_that_would_change_is_rejected(name: str, expression: str, problem: str) -> None:
    codec, value = codec_and_value(name, expression)
    with pytest.raises(ValueError, match=problem):
        codec.encode(value)


@pytest.mark.parametrize(
    ("descr", "shape", "problem"),
    [
        ("O", "(1,)", "not plain data"),
        ("V0", "(10000000000000,)", "not plain data"),
        ("i8", "(10000000000000,)", "does not match"),
        ("i4", "(1,)", "does not match"),
        ("i8", "(-1,)", "does not match"),
        ("M8[0s]", "(1,)", "invalid time unit"),
        (r"M8[s\x2f0]", "(1,)", "invalid time unit"),
    ],
)
def test_hostile_npy_header_is_rejected(descr: str, shape: str, problem: str) -> None:
    codec, _ = codec_and_value("numpy_array", "None")
    header = f"{{'descr': '{descr}', 'fortran_order': False, 'shape': {shape}}}\n".encode()
    with pytest.raises(ValueError, match=problem):
        codec.decode(b"\x93NUMPY\1\0" + pack("<H", len(header)) + header + bytes(8))


@pytest.mark.parametrize("name", ["arrow_table", "pandas_frame", "polars_frame"])
def test_offset_beyond_its_buffer_is_rejected(name: str) -> None:
    arrow, table = codec_and_value("arrow_table", "pa.table({'a': ['abc', 'de']})")
    data = arrow.encode(table).replace(pack("<3i", 0, 3, 5), pack("<3i", 0, 2**30, 5))
    with pytest.raises(Exception, match=r"(?i)offset"):
        import_module(f"meshrt.python.codecs.{name}").decode(data)


def test_hostile_dtype_in_the_metadata_of_pandas_is_rejected() -> None:
    codec, frame = codec_and_value("pandas_frame", "pd.DataFrame({'a': np.zeros(1, 'M8[ms]')})")
    with pytest.raises(ValueError, match="invalid time unit"):
        codec.decode(codec.encode(frame).replace(b'"datetime64[ms]"', b'"M8[s/0]"       '))


def stream_of(table: Any) -> bytes:
    """Return the stream of a table, as a hostile client would write it."""
    sink = io.BytesIO()
    with import_module("pyarrow").ipc.new_stream(sink, table.schema) as writer:
        writer.write_table(table)
    return sink.getvalue()


ZEROS = "pa.array(np.zeros(20_000, 'i4'))"
ONES = "pa.array(np.ones(20_000, 'i4'))"
TEXT = "pa.array(['x' * 100_000])"
CATEGORIES = f"pa.DictionaryArray.from_arrays({ZEROS}, {TEXT})"
TAGS = f"pa.ListArray.from_arrays([0, 20_000], {CATEGORIES})"
VIEW = "np.array([100_000, 0x78787878, 0, 0], 'i4').tobytes()"
VIEW_BUFFERS = f"[None, pa.py_buffer({VIEW} * 20_000), pa.py_buffer(b'x' * 100_000)]"


@pytest.mark.parametrize("name", ["arrow_table", "pandas_frame", "polars_frame"])
@pytest.mark.parametrize(
    "column",
    [
        f"pa.Array.from_buffers(pa.string_view(), 20_000, {VIEW_BUFFERS})",
        f"pa.Array.from_buffers(pa.binary_view(), 20_000, {VIEW_BUFFERS})",
        f"pa.ListViewArray.from_arrays({ZEROS}, {ONES}, {TEXT})",
        f"pa.LargeListViewArray.from_arrays([0] * 20_000, [20_000] * 20_000, {ZEROS})",
        f"pa.RunEndEncodedArray.from_arrays([20_000], {TEXT})",
        "pa.RunEndEncodedArray.from_arrays([2**30], [1])",
        "pa.RunEndEncodedArray.from_arrays([3 * 10**6], pa.array([1], pa.decimal256(9)))",
        f"pa.RunEndEncodedArray.from_arrays([2], {TAGS})",
        f"pa.ListViewArray.from_arrays([0], [1], {TAGS})",
        f"pa.UnionArray.from_dense({ZEROS}.cast('int8'), {ZEROS}, [{TEXT}])",
        f"pa.StructArray.from_arrays([{CATEGORIES}], ['a'])",
        f"pa.DictionaryArray.from_arrays({ZEROS}, {TEXT}.cast(pa.binary(100_000)))",
        "pa.DictionaryArray.from_arrays(pa.nulls(999, 'int8'), pa.array([], pa.binary(10**6)))",
        f"pa.chunked_array([{CATEGORIES}[:1]] * 5000)",
        "pa.Array.from_buffers(pa.null(), 2**30, [None])",
        "pa.Array.from_buffers(pa.struct([]), 2**30, [None])",
    ],
)
def test_stream_that_expands_is_rejected(name: str, column: str) -> None:
    codec, table = codec_and_value(name, f"pa.table({{'a': {column}}})")
    with pytest.raises(ValueError, match="expands"):
        codec.decode(stream_of(table))


def test_categories_that_become_python_objects_are_rejected() -> None:
    codec, table = codec_and_value("pandas_frame", f"pa.table({{'a': {TAGS}}})")
    with pytest.raises(ValueError, match="expands"):
        codec.decode(stream_of(table))


def test_batches_with_different_dictionaries_are_not_merged() -> None:
    chunks = f"[{CATEGORIES}[:1]] * 5000 + [pa.array(['y']).dictionary_encode()]"
    codec, table = codec_and_value("arrow_table", f"pa.table({{'a': pa.chunked_array({chunks})}})")
    with pytest.raises(ValueError, match="expands"):
        codec.encode(table)


@pytest.mark.parametrize(
    ("name", "expression"),
    [
        ("arrow_table", "pa.table(pl.DataFrame({'a': ['x' * 200] * 10**5, 'b': [['y']] * 10**5}))"),
        ("arrow_table", "pa.table({'a': pa.RunEndEncodedArray.from_arrays([10**5], ['x'])})"),
        ("arrow_table", "pa.table({'a': pa.array([[1], []], pa.list_view(pa.int8()))})"),
        ("arrow_table", "pa.table({'a': pa.array([{'x': 1}], pa.map_(pa.utf8(), pa.int8()))})"),
        ("arrow_table", "pa.table({'a': np.zeros(10**8, bool)})"),
        ("arrow_table", f"pa.table({{'a': {CATEGORIES}, 'b': pa.nulls(20_000)}})"),
        (
            "pandas_frame",
            "pd.DataFrame({'a': pd.Categorical.from_codes([0] * 10**6, ['x' * 999])})",
        ),
        ("pandas_frame", "pd.DataFrame({'a': pd.Categorical(np.arange(10**6) % 100)})"),
        ("pandas_frame", "pd.DataFrame({'a': [1]}, pd.CategoricalIndex(['x']))"),
        ("pandas_frame", "pd.DataFrame(np.eye(2))"),
        ("pandas_frame", "pd.DataFrame([[1]], columns=pd.to_datetime(['2020'], utc=True))"),
        ("pandas_frame", "pd.DataFrame([[1]], columns=pd.MultiIndex.from_tuples([('a', 'b')]))"),
        ("pandas_frame", "pd.DataFrame()"),
        ("pandas_frame", "pd.concat([pd.DataFrame({'a': [1, 2, 3]})], keys=['x'])"),
        ("pandas_frame", "pd.DataFrame({'a': [1, 2]}, pd.MultiIndex.from_arrays([range(2)] * 2))"),
        ("arrow_table", f"pa.table({{'a': pa.chunked_array([{CATEGORIES}[:1]] * 5000)}})"),
        ("arrow_table", "pa.table({'a': pa.RunEndEncodedArray.from_arrays([3 * 10**6], [0.5])})"),
        ("arrow_table", f"pa.table({{'a': {TAGS}}})"),
        ("polars_frame", f"pl.from_arrow(pa.table({{'a': {TAGS}}}))"),
        ("polars_frame", "pl.DataFrame({'a': ['x' * 999] * 10**5}, {'a': pl.Categorical})"),
        ("polars_frame", "pl.DataFrame({'a': [['x', 'y']]}, {'a': pl.List(pl.Enum(['x', 'y']))})"),
        (
            "polars_frame",
            "pl.DataFrame({'a': [[1, 2]], 'b': None}, {'a': pl.Array(int, 2), 'b': None})",
        ),
    ],
)
def test_ordinary_repetition_is_accepted(name: str, expression: str) -> None:
    codec, value = codec_and_value(name, expression)
    assert codec.decode(codec.encode(value)).equals(value)


RANGE = {"kind": "range", "name": None, "start": 0, "stop": 1, "step": 1}
CODES = {"name": "a", "field_name": "a", "pandas_type": "categorical", "numpy_type": "int8"}


@pytest.mark.parametrize(
    "change",
    [
        {"index_columns": [RANGE, RANGE]},
        {"index_columns": ["a", RANGE, RANGE]},
        {"index_columns": ["a", "a"]},
        {"columns": [CODES, CODES]},
        {"columns": [CODES | {"numpy_type": "large_string[pyarrow]"}]},
        {"column_indexes": [{"name": None, "pandas_type": "unicode", "numpy_type": "S1000000"}]},
        {"column_indexes": [{"name": None, "pandas_type": "decimal", "numpy_type": "int64"}]},
        {"markers": [[0, "None"]]},
        {"markers": [[-1, "None"]]},
    ],
)
def test_metadata_of_pandas_that_expands_is_rejected(change: dict[str, Any]) -> None:
    codec, table = codec_and_value(
        "pandas_frame", "pa.table(pd.DataFrame({'a': pd.Categorical(['x'])}))"
    )
    metadata = {
        "pandas": json.dumps(table.schema.pandas_metadata | change),
        "mesh.markers": json.dumps(change.get("markers", [])),
    }
    with pytest.raises(ValueError, match="does not match its columns"):
        codec.decode(stream_of(table.replace_schema_metadata(metadata)))


FUZZER = """
import importlib, random, sys

codec, valid = importlib.import_module(sys.argv[1]), sys.stdin.buffer.read()
for seed in range(1500):
    choices, data = random.Random(seed), bytearray(valid)
    for _ in range(choices.randint(1, 3)):
        data[choices.randrange(len(data))] = choices.choice(b"\\0\\1\\x7f\\x80\\xff09-/O")
    try:
        codec.encode(codec.decode(bytes(data)))
    except Exception:
        pass
"""


@pytest.mark.parametrize(
    ("name", "expression"),
    [
        ("numpy_array", "np.zeros(2, 'i1,(2,)M8[10s],U2')"),
        ("arrow_table", "pa.table({'a': [['x'], None], 'b': pa.array('xy').dictionary_encode()})"),
        ("polars_frame", "pl.DataFrame({'a': [{'x': [1]}, None], 'b': ['x' * 30, None]})"),
    ],
)
def test_mutated_data_raises_only_exceptions(name: str, expression: str) -> None:
    codec, value = codec_and_value(name, expression)
    command = [sys.executable, "-c", FUZZER, codec.__name__]
    done = subprocess.run(
        command, input=codec.encode(value), capture_output=True, timeout=120, check=False
    )
    assert done.returncode == 0, done.stderr[-2000:]
