"""The accessors of `Json` parse a large document a constant number of times."""

import json

import pytest

from meshrt.std import json_accessors
from meshrt.values import Ok
from meshrt.values.json import parsed_documents
from meshrt.values.json.parse import parse


def test_loop_over_an_array_does_not_parse_it_again(monkeypatch: pytest.MonkeyPatch) -> None:
    lengths: list[int] = []

    def counting(text: str) -> object:
        lengths.append(len(text))
        return parse(text)

    monkeypatch.setattr(parsed_documents, "parse", counting)
    document = json.dumps({"items": [{"id": number} for number in range(500)]})
    items = json_accessors.object_get(document, "items")._0
    for index in range(json_accessors.array_length(items)._0):
        item = json_accessors.array_get(items, index)._0
        assert json_accessors.as_int(json_accessors.object_get(item, "id")._0) == Ok(index)
    assert sum(lengths) <= 3 * len(document)


def test_loop_that_gets_the_same_members_does_not_serialize_them_again() -> None:
    document = json.dumps({name: [[number] for number in range(500)] for name in "xy"})
    texts: list[str] = []
    for index in range(500):
        for name in "xy":
            items = json_accessors.object_get(document, name)._0
            assert json_accessors.array_get(items, index) == Ok(f"[{index}]")
            if not any(items is text for text in texts):
                texts.append(items)
    assert len(texts) == 2


def test_document_keeps_the_texts_of_only_a_few_parts() -> None:
    document = json.dumps([[number] * 500 for number in range(100)])
    for index in range(100):
        row = json_accessors.array_get(document, index)._0
        assert json.loads(row) == [index] * 500
    assert len(parsed_documents.entry_of(document)[3]) < 10
