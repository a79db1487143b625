"""The on-disk cache of the grammars built from `grammar.peg`."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from meshc.syntax import grammar, peg_engine
from meshc.syntax.token_kinds import CODE
from tests.support import tiers
from tests.support.tiers import sampled

KINDS = "".join(CODE[name] for name in ("let", "ID", "=", "INT", "+", "ID", "EOF"))


@pytest.fixture
def directories(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[tuple[Path, Path]]:
    """Provide two temporary cache directories, in lookup order."""
    paths = tmp_path / "package", tmp_path / "user"
    monkeypatch.setattr(grammar, "_cache_directories", lambda: map(str, paths))
    fresh_start()
    yield paths
    fresh_start()


def fresh_start() -> None:
    """Clear the in-memory grammars to simulate a new process."""
    grammar.lean_rules.cache_clear()
    grammar.detailed_rules.cache_clear()


def matches(rules: peg_engine.Rules) -> bool:
    node = rules["chunk"].match_core(
        KINDS, 0, {id(e): {} for e in peg_engine.expressions_of(rules)}, None
    )
    return node is not None and node.end == len(KINDS) - 1


def files(directory: Path) -> list[str]:
    return sorted(path.name.split("-")[1] for path in directory.iterdir())


@pytest.mark.slow
def test_first_use_writes_and_second_use_reads(
    directories: tuple[Path, Path], monkeypatch: pytest.MonkeyPatch
) -> None:
    package, user = directories
    assert matches(grammar.lean_rules())
    grammar.detailed_rules()
    assert files(package) == ["detailed", "lean"]
    assert not user.exists()
    fresh_start()
    monkeypatch.setattr(grammar, "build", lambda **_: pytest.fail("the grammar was rebuilt"))
    assert matches(grammar.lean_rules())
    assert "chunk" in grammar.detailed_rules()


def test_user_directory_is_used_if_the_package_directory_is_unwritable(
    directories: tuple[Path, Path], monkeypatch: pytest.MonkeyPatch
) -> None:
    package, user = directories
    package.write_text("a file where the directory should be")
    assert matches(grammar.lean_rules())
    assert files(user) == ["lean"]
    fresh_start()
    monkeypatch.setattr(grammar, "build", lambda **_: pytest.fail("the grammar was rebuilt"))
    assert matches(grammar.lean_rules())


@pytest.mark.slow
def test_grammar_loads_without_a_writable_directory(directories: tuple[Path, Path]) -> None:
    for directory in directories:
        directory.write_text("a file where the directory should be")
    assert matches(grammar.lean_rules())
    assert "chunk" in grammar.detailed_rules()


@pytest.mark.slow
@pytest.mark.parametrize(
    "damage", sampled([b"", b"\x80\x05", b"garbage", b"\x80\x05]\x94.", b"cos\nnope\n."], 3)
)
def test_corrupt_file_is_replaced(directories: tuple[Path, Path], damage: bytes) -> None:
    package, _ = directories
    grammar.lean_rules()
    (path,) = package.iterdir()
    good = path.stat().st_size
    path.write_bytes(damage)
    fresh_start()
    assert matches(grammar.lean_rules())
    assert path.stat().st_size == good


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can change a file's owner")
def test_file_owned_by_another_user_is_ignored(directories: tuple[Path, Path]) -> None:
    package, _ = directories
    grammar.lean_rules()
    (path,) = package.iterdir()
    os.chown(path, 12345, 12345)
    assert grammar._load("lean") is None


def test_cache_key_depends_on_the_grammar(monkeypatch: pytest.MonkeyPatch) -> None:
    before = grammar._key()
    assert grammar._key() == before
    text = grammar._grammar_text()
    monkeypatch.setattr(grammar, "_grammar_text", lambda: text + "\nmore = expr")
    assert grammar._key() != before


@pytest.mark.slow
def test_concurrent_first_uses_are_safe(tmp_path: Path) -> None:
    program = (
        "import sys; from meshc.syntax import grammar, parse; from meshc.source import Source;"
        "grammar._cache_directories = lambda: iter([sys.argv[1]]);"
        "print(parse(Source('a.mpl', 'let a = 1 + b\\nlet = 2'))[1][0].message)"
    )
    directory = tmp_path / "cache"
    running = [
        subprocess.Popen(
            [sys.executable, "-c", program, str(directory)],
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )
        for _ in range(4 if tiers.ALL else 2)
    ]
    for process in running:
        assert process.communicate(timeout=60) == (
            "Parse error: expected a pattern, found `=`\n",
            "",
        )
    assert files(directory) == ["detailed", "lean"]
    assert not [path for path in directory.iterdir() if path.suffix != ".pickle"]


def test_every_builder_has_a_grammar_rule() -> None:
    """The converse need not hold: a rule without a builder is handled by the enclosing rule."""
    from meshc.syntax.builder import RULES

    rules = grammar.lean_rules()
    unknown = sorted(set(RULES) - set(rules))
    assert unknown == []
