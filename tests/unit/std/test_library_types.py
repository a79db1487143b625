"""Check the type descriptions in `meshrt.library.types` against sample values."""

from __future__ import annotations

import os
import subprocess
import sys
from importlib import import_module
from pathlib import Path
from typing import Any

import pytest

from meshrt.json.encode import json_value
from meshrt.library.types import LIBRARY_TYPES
from meshrt.node.remote_pid import RemotePid
from meshrt.node.wire.terms import PidTriple, TermCodec, Unsendable
from meshrt.observe.metrics import Metric
from meshrt.regex.pattern import Regex
from meshrt.sql.changeset import Changeset
from meshrt.sql.expression import Expression
from meshrt.sql.query import Query
from meshrt.sql.sqlite.database import Database
from meshrt.values import (
    LESS,
    Atom,
    List,
    Map,
    Ok,
    Queue,
    Range,
    Set,
    Some,
    display,
    equal,
    hash_value,
    inspect,
    order,
)
from meshrt.values.call_error import Crashed
from meshrt.values.collections.iter import Iter
from meshrt.values.decimal import decimal_of
from meshrt.values.entity_error import Panicked
from meshrt.values.name_error import Taken
from meshrt.values.structs.bootstrap_status import BootstrapStatus
from meshrt.values.structs.form_part import FormPart
from meshrt.values.structs.http_response import HttpBytesResponse, HttpResponse
from meshrt.values.structs.typed_names import Group, Name
from meshrt.web.http.response import Response
from meshrt.web.http.routes import Router
from meshrt.web.websocket.options import Options

EMPTY = Map.from_pairs([])
VALUES: dict[str, Any] = {
    "String": "a",
    "List": List.adopt([1]),
    "Map": Map.from_pairs([("a", 1)]),
    "Set": Set.from_iterable([1]),
    "Range": Range(1, 3),
    "Queue": Queue(List.adopt([1])),
    "Tuple": (1, "a"),
    "Int": 1,
    "Float": 1.5,
    "Bool": True,
    "Decimal": decimal_of("1.50"),
    "Option": Some(1),
    "Result": Ok(1),
    "Iter": Iter(iter([1])),
    "Regex": Regex("a", ""),
    "Atom": Atom("a"),
    "Ordering": LESS,
    "CallError": Crashed("a"),
    "EntityError": Panicked("a"),
    "NameError": Taken,
    "Name": Name("a", "Int"),
    "Group": Group("a", "Int"),
    "Json": "{}",
    "Bytes": b"a",
    "DateTime": 1,
    "Response": Response(200, "", EMPTY),
    "Router": Router(),
    "WsOptions": Options(),
    "HttpResponse": HttpResponse(200, "", EMPTY),
    "HttpBytesResponse": HttpBytesResponse(200, b"", EMPTY),
    "SqliteConn": Database(":memory:"),
    "Metric": Metric("gauge", "a", ""),
    "Query": Query("a"),
    "Expr": Expression("a"),
    "Changeset": Changeset(EMPTY, EMPTY, EMPTY),
    "FormPart": FormPart("a", Some("a.txt"), "text/plain", b""),
    "BootstrapStatus": BootstrapStatus("standalone", "", "", 0),
}
OF_RUNNING_PROGRAMS = {"Pid", "Request", "PgConn", "PoolHandle"}
OF_ANY_CLASS = {name for name, type_ in LIBRARY_TYPES.items() if not type_.classes}


def test_every_type_has_a_sample_value_or_is_exempt() -> None:
    ours = {name for name in LIBRARY_TYPES if not name.startswith("Continuity")}
    assert ours == {*VALUES, *OF_RUNNING_PROGRAMS, *OF_ANY_CLASS}


@pytest.mark.parametrize("name", LIBRARY_TYPES)
def test_declared_classes_exist(name: str) -> None:
    for full in LIBRARY_TYPES[name].classes:
        module, _, cls = full.rpartition(".")
        assert isinstance(getattr(import_module(module), cls), type)


@pytest.mark.parametrize("name", VALUES)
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
    values = {**VALUES, "Pid": RemotePid(PidTriple("a@h", 1, 2), None), "function": lambda: 1}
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
