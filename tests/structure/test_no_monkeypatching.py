"""Except for simulated I/O, the product does not replace its own functions at run time.

A reader of the function could not see the replacement, and mypy could not check it. Declare an
event instead, as the `instrument` modules do. The code is formatted, so its lines are searched,
which is much faster than parsing it.
"""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]

ALLOWED = {
    "meshrt/process/observe/interception.py": "replaces the hot `Process.send` to spare a test",
    "meshrt/python/conversion/marshalling.py": "fills the slots of a record",
    "meshrt/python/imports/decimal_context.py": "copies settings",
    "meshrt/python/conversion/immutability.py": "completes the classes of a program",
    "meshrt/values/adt.py": "completes the classes of a program",
    "meshrt/values/slots.py": "completes the classes of a program",
    "meshrt/values/collections/list.py": "unwraps its own static method",
    "meshc/records.py": "completes the dataclasses of the compiler",
    "meshc/syntax/item_cache.py": "moves the spans in the fields of a node",
    "meshrt/regex/reader.py": "copies fields",
    "meshrt/regex/syntax.py": "sets flags",
    "meshrt/sim/patches.py": "implements the patches of `sim.world`",
    "meshrt/sql/query.py": "copies fields",
}
"""The files that may call `setattr` with a computed name or assign to a method, and why."""

_DEFINITION = re.compile(r"^(?:class (\w+)|(    )?(?:async )?def (\w+))", re.MULTILINE)
_ASSIGNMENT = re.compile(r"\n *+((?:[\w.]++(?:, | = ))*[\w.]++) = (.*)")
_SETATTR = re.compile(r"setattr(?<![\w.]setattr)\(\s*(?!self,)([\w.]+), (?:\"(\w+)\")?")
_IMPORT = re.compile(r"import (\([^)]*|.*)")
_ALIAS = re.compile(r"(\w+) as (\w+)")


def definitions(path: str, source: str) -> Iterator[tuple[str, str]]:
    """Yield the name of each function, after the name of its class or its module."""
    module, owner = path.removesuffix(".py").removesuffix("/__init__").rpartition("/")[2], ""
    for cls, indent, function in _DEFINITION.findall(source):
        if not indent:
            owner = cls
        if function and (owner or not indent):
            yield owner or module, function


def replacements(source: str, functions: set[tuple[str, str]], names: set[str]) -> Iterator[str]:
    """Yield the code that may replace one of `functions`, or wrap a method in `names`."""
    imports = " ".join(_IMPORT.findall(source))
    aliases = {alias: name for name, alias in _ALIAS.findall(imports)}
    imported = set(re.findall(r"\w+", imports))

    def is_function(owner: str, name: str) -> bool:
        path = owner.split(".")
        # A variable, such as `request`, can have the name of a module that is not imported.
        is_global = path[0] in imported or path[-1].lstrip("_")[:1].isupper()
        return is_global and (aliases.get(path[-1], path[-1]), name) in functions

    for targets, value in _ASSIGNMENT.findall(source):
        for target in re.split(", | = ", targets):
            owner, _, name = target.rpartition(".")
            # The owner can also be a variable, and then the new value usually wraps the old one.
            wraps = owner not in ("", "self") and name in names and f"({target}," in value
            if (wraps and not value.startswith(("min(", "max("))) or is_function(owner, name):
                yield target
    for match in _SETATTR.finditer(source):
        if match[2] is None or is_function(match[1], match[2]):
            yield match[0]
    # mypy demands this comment for any assignment to a method of a typed object.
    yield from re.findall(r"type: ignore\[.*method-assign", source)


@pytest.mark.slow
def test_product_does_not_replace_its_own_functions() -> None:
    sources = {
        path.relative_to(ROOT).as_posix(): path.read_text()
        for package in ("meshc", "meshrt")
        for path in (ROOT / package).rglob("*.py")
    }
    functions = {pair for path, source in sources.items() for pair in definitions(path, source)}
    # The simulator imitates the interfaces of other packages, whose methods are not ours.
    names = {
        name
        for path, source in sources.items()
        if not path.startswith("meshrt/sim/")
        for _, name in definitions(path, source)
    }
    violations = {}
    for path, source in sources.items():
        # The compiler rewrites trees with `node.body = rewrite(node.body, …)`.
        code = [*replacements(source, functions, names if path.startswith("meshrt/") else set())]
        if code and not path.startswith("meshrt/sim/world/"):
            violations[path] = code
    forbidden = {path: code for path, code in violations.items() if path not in ALLOWED}
    assert not forbidden, "use an instrument or a parameter instead of replacing a function"
    assert violations.keys() == ALLOWED.keys()


def test_simulator_patches_only_its_world() -> None:
    """Raise the limit only for new I/O. Anything else needs an instrument or a parameter."""
    count = 0
    for path in (ROOT / "meshrt/sim").rglob("*.py"):
        source = path.read_text()
        assert "sim.patches import" not in source, path
        calls = re.findall(r"patches\.replace\b|(?<!def )virtualize\(", source)
        count += len(calls)
        if path.parent.name != "world":
            assert not calls, path
            # mypy rejects each assignment to an attribute of `object`.
            parameters = re.findall(r"@patches\.each_copy\(.*?def \w+\((.*?)\)", source, re.DOTALL)
            assert all(parameter.endswith(": object") for parameter in parameters), path
    assert 0 < count <= 83


@pytest.mark.parametrize(
    "code",
    [
        "from meshrt import job\njob.start = start_job",
        "from meshrt import job as jobs\nplain, jobs.start = a, b",
        "pool.Pool.open = traced",
        "cls.open = traced(cls.open, name)",
        "setattr(owner, name, function)",
        'setattr(Pool, "open", traced)',
        "pool.open = traced  # type: ignore[method-assign]",
    ],
)
def test_each_form_of_replacement_is_detected(code: str) -> None:
    source = "class Pool:\n    async def open(self): ...\ndef start(): ...\n"
    assert any(
        replacements(f"\n{code}", {*definitions("meshrt/job.py", source)}, {"open", "start"})
    )
