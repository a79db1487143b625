"""The documentation of every collection function states its cost."""

import re

import meshrt.std
from meshrt.library.functions import LIBRARY

MODULES = ("List.", "Map.", "Set.", "Queue.", "Range.", "Iter.", "Iterable.", "Iterator.")


def test_every_collection_function_documents_its_cost() -> None:
    meshrt.std.load()
    functions = [
        function
        for name, function in LIBRARY.items()
        if name.startswith(MODULES) or ("." not in name and "List<" in function.signature)
    ]
    assert {"List.set", "Iter.map", "head"} <= {function.name for function in functions}
    cost = re.compile(r"\. Cost: (amortized )?O\([^.]+\.$")
    assert [function.name for function in functions if not cost.search(function.doc)] == []
