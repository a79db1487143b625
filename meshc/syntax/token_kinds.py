"""Token kinds, each encoded as one character.

A token stream is a string of kind characters, with two parallel lists of offsets. The grammar
matches that string, so it can use regular expressions, and the positions of parse nodes are token
indices.

Each kind has a name. Keywords and operators are named by their spelling (`if`, `|>`), and other
tokens by an upper-case word (`ID`, `INT`, `NL`). A single-character operator is its own code where
that is safe in a regular expression. The other kinds are assigned letters and digits.
"""

from typing import Final

# The layout pass, error recovery and the tools derive their lists from these groups of keywords.

CONDITIONAL_KEYWORDS: Final = ("if",)
"""The keywords whose block may have an `else`, or an `else if` that needs no `end` of its own."""

LOOP_KEYWORDS: Final = ("while", "for")

CONTROL_KEYWORDS: Final = (*CONDITIONAL_KEYWORDS, "case", "match", *LOOP_KEYWORDS)
"""The keywords that are followed by an expression and then by `do`."""

# fmt: off
DEFINITION_KEYWORDS: Final = (
    "struct", "type", "actor", "interface", "impl", "service", "supervisor", "module",
)
"""The keywords that are followed by a name and then by `do`, except for those of functions."""

HEADER_KEYWORDS: Final = (*CONTROL_KEYWORDS, "receive", "fn", "def", *DEFINITION_KEYWORDS)
"""The keywords that start the header of a block in a statement."""

ITEM_KEYWORDS: Final = ("fn", "def", "pub", "import", *DEFINITION_KEYWORDS)
"""The keywords that start a definition or an import."""

CONSTANT_KEYWORDS: Final = ("true", "false", "nil")

OWNERSHIP_WORDS: Final = ("borrow", "consume")
"""The words that are keywords only before the type of a parameter."""

_OTHER_KEYWORDS: Final = (
    "after", "and", "break", "call", "cast", "continue", "do", "else", "end", "in", "json", "let",
    "not", "or", "return", "self", "send", "spawn", "terminate", "when", "where",
)
# fmt: on

KEYWORDS: Final = tuple(
    sorted({*HEADER_KEYWORDS, *ITEM_KEYWORDS, *CONSTANT_KEYWORDS, *_OTHER_KEYWORDS})
)

NAMES_AFTER_DOT: Final = frozenset(
    ("self", "spawn", "send", "where", "call", "cast", "not", "from", "json")
)
"""Reserved words that are ordinary identifiers after a dot."""

FIELDS: Final = frozenset(
    (
        *("actor", "after", "case", "for", "import", "in", "interface", "match", "module"),
        *("service", "struct", "type", "when"),
    )
)
"""Reserved words that are allowed as struct fields, because they are common keys in JSON."""

# fmt: off
OPERATORS: Final = (
    "(", ")", "[", "]", "{", "}", ",", ";", "@", "=", "==", "=>", "!", "!=", "<", "<=", "<>", ">",
    ">=", "&&", "||", "|>", "|", "+", "++", "-", "->", "::", ":", ".", "..", "*", "/", "%", "%{",
    "?",
)
# fmt: on

# FN: the `fn` or `def` of a definition.
# DO_TC: the `do` of a trailing closure.
# ELIF: an `else` directly before `if`.
# ARROW_NL: an arrow at the end of a line.
# FROM: a `from` that starts an import.
# FOREIGN: the `@` of `@python`.
# MATCHING: the word of `receive matching do`.
# GROUPED: the word of `spawn grouped(…)`.
# WATCH: the word that starts a watch in a service.
# OWNERSHIP: a `borrow` or `consume` that may precede the type of a parameter. Before `(`, it can
#   also name a function, as in `x :: consume(rest)`, so the grammar accepts it as an operand.
# ERROR: a placeholder for source that error recovery removed.
# TEST (`test`, `describe`), SETUP (`setup`, `teardown`), ASSERT_RECEIVE: only in test files.
# fmt: off
CLASSES: Final = (
    "ID", "INT", "FLOAT", "STR", "ATOM", "REGEX", "SSTART", "STEXT", "SEND", "IOPEN", "ICLOSE",
    "SLOT", "NL", "DO_TC", "FN", "FROM", "ELIF", "ARROW_NL", "DERIVING", "ERROR", "EOF",
    "TEST", "SETUP", "ASSERT_RECEIVE", "FOREIGN", "MATCHING", "GROUPED", "WATCH", "OWNERSHIP",
)
# fmt: on

# Characters that are special in regular expressions or in parsimonious' grammar syntax.
_METACHARACTERS: Final = frozenset("\\^]-[\"'")
_MNEMONIC: Final = {"ID": "i", "INT": "n", "FLOAT": "f", "STR": "s", "NL": "_"}


def _assign() -> dict[str, str]:
    codes = {op: op for op in OPERATORS if len(op) == 1 and op not in _METACHARACTERS}
    codes.update(_MNEMONIC)
    taken = set(codes.values())
    pool = [c for c in map(chr, [*range(0x30, 0x7B), *range(0xC0, 0x100)]) if c.isalnum()]
    free = iter([c for c in pool if c not in taken])
    for name in CLASSES + OPERATORS + KEYWORDS:
        if name not in codes:
            codes[name] = next(free)
    return codes


CODE: Final[dict[str, str]] = _assign()
NAME: Final[dict[str, str]] = {code: name for name, code in CODE.items()}
ALPHABET: Final = frozenset(NAME)

OPERATOR_LEVELS = (
    "|> SLOT",
    "or ||",
    "and &&",
    "== !=",
    "< > <= >=",
    "..",
    "<> ++",
    "::",
    "+ -",
    "* / %",
)
PRECEDENCE: Final = {
    CODE[name]: level for level, names in enumerate(OPERATOR_LEVELS) for name in names.split()
}
"""The precedence of each kind of binary operator. A higher level binds more tightly."""

_PRETTY: Final = {
    "ID": "a name",
    "INT": "an integer",
    "FLOAT": "a float",
    "STR": "a string",
    "ATOM": "an atom",
    "REGEX": "a regex",
    "SSTART": "a string",
    "STEXT": "string text",
    "SEND": "the end of the string",
    "IOPEN": "an interpolation",
    "ICLOSE": "`}`",
    "SLOT": "`|N>`",
    "NL": "end of line",
    "DO_TC": "`do`",
    "FN": "`fn`",
    "FROM": "`from`",
    "ELIF": "`else`",
    "ARROW_NL": "`->`",
    "DERIVING": "`deriving`",
    "MATCHING": "`matching`",
    "GROUPED": "`grouped`",
    "WATCH": "`watch`",
    "OWNERSHIP": "a name",
    "FOREIGN": "`@`",
    "%{": "`%{`",
    "EOF": "end of file",
    "TEST": "`test`",
    "SETUP": "`setup`",
    "ASSERT_RECEIVE": "`assert_receive`",
}


def kind_set(*names: str) -> frozenset[str]:
    """Return the kind characters for kind names. An argument may hold several, between spaces."""
    return frozenset(CODE[name] for name in " ".join(names).split())


def pretty(kind: str) -> str:
    """Return the description of a token kind for error messages."""
    name = NAME[kind]
    return _PRETTY.get(name) or f"`{name}`"


def regex_class(names: str) -> str:
    """Return a regex character class that matches any of the named kinds."""
    return "[" + "".join(_escape_char(CODE[name]) for name in names.split()) + "]"


def _escape_char(char: str) -> str:
    return char if char.isalnum() or char == "_" else "\\" + char


ENDS_OPERAND: Final = kind_set(
    *CONSTANT_KEYWORDS, "ID INT FLOAT STR SEND ATOM REGEX ERROR self ) ] } ? end"
)
"""The token kinds that a binary operator can follow."""
