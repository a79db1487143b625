"""Chunked string splitting and file decoding return the same results as the one-shot versions."""

import random
import re
import tracemalloc
from pathlib import Path

import pytest

from meshrt.std import file, string, string_lazy_split
from meshrt.values import Err, Ok, Panic
from tests.support.tiers import slow


@pytest.mark.slow
@pytest.mark.parametrize("part", [1, 7, *slow(2, 3, 20)])
def test_results_do_not_depend_on_chunk_boundaries(
    part: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(string_lazy_split, "LONG", part)
    monkeypatch.setattr(string_lazy_split, "PART", part)
    choose = random.Random(part)
    for _ in range(400):
        letters = choose.choice(["a\n", "ab \n\n\r\t", "aaaaaaaaaaaé\n \x1c"])
        text = "".join(choose.choices(letters, k=choose.randrange(60)))
        lines = re.split(r"\r?\n", text)
        lines = lines if lines[-1] else lines[:-1]
        words = re.findall(r"[^ \n\r\t]+", text)
        assert string_lazy_split.replace_long(text, "", "<>") == text.replace("", "<>")
        assert list(string_lazy_split.each_line(text)) == lines
        assert string.lines(text).to_python() == lines
        assert list(string_lazy_split.each_word(text)) == words
        assert string.words(text).to_python() == words
        for separator in ("\n", "\n\n", "\r\n", "a\na"):
            assert list(string_lazy_split.each_split(text, separator)) == text.split(separator)
            assert string.split(text, separator).to_python() == text.split(separator)
            replaced = string_lazy_split.replace_long(text, separator, "<>")
            assert replaced == text.replace(separator, "<>")


@pytest.mark.parametrize("piece", [1, 2, 3])
def test_chunked_case_conversion_handles_the_final_sigma(
    piece: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(string, "LONG", 0)
    monkeypatch.setattr(string, "CHUNK_SIZE", piece)
    monkeypatch.setattr("meshrt.values.collections.chunked.CHUNK_SIZE", piece)
    choose = random.Random(piece)
    for _ in range(500):
        text = "".join(choose.choices("ΣΣaİß ''\u0345", k=choose.randrange(12)))
        assert string.to_lower(text) == text.lower()
        assert string.to_upper(text) == text.upper()
        assert string.capitalize(text) == text.capitalize()


def test_leading_items_can_be_skipped() -> None:
    assert list(string_lazy_split.each_after(iter("abc"), 2)) == ["c"]
    assert list(string_lazy_split.each_but_first(["a", "b"])) == ["b"]
    with pytest.raises(Panic, match="empty list"):
        string_lazy_split.each_but_first([])


@pytest.mark.slow
def test_lazy_split_does_not_hold_all_substrings_in_memory() -> None:
    text = "a few words\n" * 200_000
    tracemalloc.start()
    try:
        counts = [
            sum(1 for _ in pieces)
            for pieces in (
                string_lazy_split.each_line(text),
                string_lazy_split.each_split(text, "\n"),
            )
        ]
        peak = tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()
    assert counts == [200_000, 200_001]
    assert peak < len(text) / 2


@pytest.mark.parametrize("parts", [7, 64, 200])
def test_large_file_is_decoded_in_chunks(
    parts: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(file, "_LARGE", 200)
    monkeypatch.setattr(file, "_PARTS", parts)
    text, path = "plain " * 30 + "añ€👍" * 30, tmp_path / "text"
    path.write_bytes(text.encode())
    assert file.read(str(path)) == Ok(text)
    for broken in (text.encode()[:-1], b"a" * 300 + b"\xff" + b"a" * 300):
        path.write_bytes(broken)
        assert file.read(str(path)) == Err("stream did not contain valid UTF-8")
