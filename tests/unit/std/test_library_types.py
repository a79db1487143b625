"""Check the type descriptions in `meshrt.library.types` against sample values."""

import os
import subprocess
import sys
from importlib import import_module
from pathlib import Path

import pytest

from meshrt.cluster.terms.codec import TermCodec, Unsendable
from meshrt.library.types import LIBRARY_TYPES
from meshrt.values import (
    display,
    equal,
    hash_value,
    inspect,
    order,
)
from meshrt.values.json.encode import json_value
from tests.support.library_values import OF_ANY_CLASS, OF_RUNNING_PROGRAMS, VALUES


def test_every_type_has_a_sample_value_or_is_exempt() -> None:
    assert set(LIBRARY_TYPES) == {*VALUES, *OF_RUNNING_PROGRAMS, *OF_ANY_CLASS}


@pytest.mark.parametrize("name", LIBRARY_TYPES)
def test_declared_classes_exist(name: str) -> None:
    for full in LIBRARY_TYPES[name].classes:
        module, _, cls = full.rpartition(".")
        assert isinstance(getattr(import_module(module), cls), type)


@pytest.mark.parametrize("name", [name for name in VALUES if name != "Pid"])
def test_sample_value_supports_the_declared_traits(name: str) -> None:
    type_, value = LIBRARY_TYPES[name], VALUES[name]
    cls = value.__class__
    assert f"{cls.__module__}.{cls.__name__}" in {_defined(full) for full in type_.classes}
    assert type_.fixed <= type_.traits
    if "Eq" in type_.traits:
        assert equal(value, value)
        assert hash_value(value) == hash_value(value)
        assert display(value) and inspect(value)
    if "Ord" in type_.traits:
        assert order(value, value) == 0
    if "ToJson" in type_.traits:
        assert json_value(value)
    if type_.is_scalar:
        assert value == value and not hasattr(cls, "mesh_parts")
    codec = TermCodec(lambda value: None, lambda triple: triple)
    if type_.unsendable:
        with pytest.raises(Unsendable):
            codec.pack(value)
    elif name != "Iter":
        assert codec.pack(value)


def hashes() -> dict[str, int]:
    values = {**VALUES, "function": lambda: 1}
    return {name: hash_value(value) for name, value in values.items() if name != "Iter"}


@pytest.mark.slow
def test_hashes_are_the_same_in_another_interpreter() -> None:
    done = subprocess.run(
        [sys.executable, "-c", f"from {__name__} import hashes; print(hashes())"],
        cwd=Path(__file__).parents[3],
        env={**os.environ, "PYTHONHASHSEED": "39", "PYTHONMALLOC": "malloc"},
        capture_output=True,
        text=True,
        check=True,
    )
    assert done.stdout == f"{hashes()}\n"


def _defined(full: str) -> str:
    """Return the qualified name of a class, using the module that defines it."""
    module, _, name = full.rpartition(".")
    cls = getattr(import_module(module), name)
    return f"{cls.__module__}.{cls.__name__}"
