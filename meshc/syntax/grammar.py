"""Construction and caching of the parsimonious grammars for `grammar.peg`.

`grammar.peg` refers to tokens by their spelling. `translate` converts it to a parsimonious grammar
over token kind characters. There are two variants:

* The lean grammar (`lean_rules`) runs on `peg_engine`. It matches an expression of one-token
  operands with a single regular expression.
* The detailed grammar (`detailed_rules`) runs on parsimonious itself. Its packrat cache shows which
  tokens were expected at a syntax error.

Building a grammar takes about 100 ms, and unpickling one takes a few. The pickles are stored beside
this package's bytecode, or in the user's cache directory if that is not writable. The file name
contains a hash of the pickle's inputs, so a stale file is never read. Files are written atomically.
"""

from __future__ import annotations

import os
import pickle
import re
import sys
from collections.abc import Iterator
from functools import cache
from typing import Any
from zlib import crc32

from meshc.cache_directory import cache_directory
from meshc.syntax import peg_engine
from meshc.syntax.token_kinds import CODE, regex_class
from meshrt.system.atomic_files import write_atomically
from meshrt.system.ownership import is_trusted_owner

_DIRECTORY = os.path.dirname(os.path.abspath(__file__))
# The user who creates the cache may not be the only user of this installation.
_FILE_MODE = 0o644

BINARY_OPERATORS = "|> SLOT or || and && == != < > <= >= .. <> ++ :: + - * / %"
_SIMPLE_OPERANDS = "ID INT FLOAT STR ATOM REGEX true false nil self break continue ERROR"
# If one of these follows a one-token operand, the expression needs the full rule.
_SUFFIX_STARTS = "( [ { . ? DO_TC"

_EXPRESSIONS = f"""
expr            = simple / full
full            = unary binary_more*
binary_more     = binop unary
binop           = '{BINARY_OPERATORS}'
simple          = @SIMPLE@
"""
_DETAILED_EXPRESSIONS = f"""
expr            = unary binary_more*
binary_more     = binop unary
binop           = '{BINARY_OPERATORS}'
"""


def _simple_regex() -> str:
    """Return the regex for one-token operands with fields and operators: `a`, `-x.y + 2 * b`.

    The quantifiers are possessive, because a shorter match would end in the middle of an
    expression.
    """
    operand = (
        f"{regex_class('- ! not')}*+{regex_class(_SIMPLE_OPERANDS)}"
        f"(?:{regex_class('.')}{regex_class('ID')})*+"
    )
    more = regex_class(BINARY_OPERATORS + " " + _SUFFIX_STARTS)
    return f'~r"{operand}(?:{regex_class(BINARY_OPERATORS)}{operand})*+(?!{more})"'


_TOKEN = re.compile(r"\"([^\"]+)\"|'([^']+)'|\b([A-Z][A-Z_]+)\b")


def translate(text: str, *, detailed: bool) -> str:
    """Translate `grammar.peg` to the source of a parsimonious grammar over kind characters."""
    text = "\n".join(line for line in text.splitlines() if not line.startswith("#"))
    text = text.replace("@EXPR@", _DETAILED_EXPRESSIONS if detailed else _EXPRESSIONS)
    terminals: dict[str, str] = {}

    def terminal(m: re.Match[str]) -> str:
        token, several, name = m.groups()
        if several and " " in several.strip():
            pattern = regex_class(several)
            rule = f"any_{len(terminals)}"
            return terminals.setdefault(f'~r"{pattern}"', rule)
        kind = CODE[token or name or several.strip()]
        return terminals.setdefault(f'"{kind}"', f"kind_{ord(kind):x}")

    rules = []
    for line in text.splitlines():
        if "=" not in line:
            continue
        name, _, body = line.partition("=")
        if "@SIMPLE@" in body:
            rules.append(f"{name}= {_simple_regex()}")
            continue
        body = _TOKEN.sub(terminal, body).strip()
        # Inline the terminal of a single-token rule. As an alias, the rule would lose its name.
        for definition, rule in terminals.items():
            if body == rule:
                body = definition
        rules.append(f"{name}= {body}")
    rules += [f"{rule} = {definition}" for definition, rule in terminals.items()]
    return "\n".join(rules)


def build(*, detailed: bool) -> peg_engine.Rules:
    """Build an unmodified parsimonious grammar from `grammar.peg`."""
    from parsimonious.grammar import Grammar

    return dict(Grammar(translate(_grammar_text(), detailed=detailed)))


def _grammar_text() -> str:
    with open(os.path.join(_DIRECTORY, "grammar.peg"), encoding="utf-8") as file:
        return file.read()


@cache
def lean_rules() -> peg_engine.Rules:
    """Return the rules of the fast grammar that is used for parsing, by name."""
    rules: peg_engine.Rules | None = _load("lean")
    if rules is None:
        rules = peg_engine.accelerate(build(detailed=False))
        _store("lean", peg_engine.unlink(rules))
    return peg_engine.link(rules)


@cache
def detailed_rules() -> peg_engine.Rules:
    """Return the rules of the grammar for error messages, which matches each token separately."""
    rules: peg_engine.Rules | None = _load("detailed")
    if rules is None:
        rules = build(detailed=True)
        _store("detailed", rules)
    return rules


# ---------------------------------------------------------------- cache


def _key() -> str:
    """Return a hash of all inputs of a pickled grammar."""
    import parsimonious.expressions as expressions

    builders = (
        peg_engine.accelerate,
        peg_engine.first_sets,
        peg_engine._sequence_first,
        peg_engine._lean_class,
    )
    parts = [
        _grammar_text(),
        _EXPRESSIONS,
        _DETAILED_EXPRESSIONS,
        _simple_regex(),
        repr(sorted(CODE.items())),
        repr(sorted(peg_engine.MEMOIZED)),
        sys.version,
        getattr(expressions.re, "__version__", "re"),
        repr([builder.__code__.co_code for builder in builders]),
    ]
    return f"{crc32(chr(0).join(parts).encode()):08x}"


def _cache_directories() -> Iterator[str]:
    yield os.path.join(_DIRECTORY, "__pycache__")
    if (directory := cache_directory()) is not None:
        yield directory


def _load(name: str) -> Any:
    file_name = f"grammar-{name}-{_key()}.pickle"
    for directory in _cache_directories():
        path = os.path.join(directory, file_name)
        try:
            with open(path, "rb") as file:
                if not is_trusted_owner(os.fstat(file.fileno())):
                    continue  # A pickle can run code, so trust only files of this user or root.
                rules = pickle.load(file)
            if "chunk" in rules:
                return rules
        except Exception:
            # The file is missing or corrupt. A corrupt pickle can raise any exception.
            continue
    return None


def _store(name: str, rules: peg_engine.Rules) -> None:
    file_name = f"grammar-{name}-{_key()}.pickle"
    data = pickle.dumps(rules, pickle.HIGHEST_PROTOCOL)
    for directory in _cache_directories():
        try:
            os.makedirs(directory, exist_ok=True)
            write_atomically(os.path.join(directory, file_name), data, _FILE_MODE, use_umask=False)
            return
        except OSError:
            continue
