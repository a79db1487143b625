"""The syntax highlighting classes of Mesh's keywords and built-in names."""

from typing import Final

from meshc.syntax.token_kinds import (
    CONSTANT_KEYWORDS,
    CONTROL_KEYWORDS,
    FIELDS,
    KEYWORDS,
    OWNERSHIP_WORDS,
)

CONSTANTS: Final = CONSTANT_KEYWORDS
CONTROL: Final = (
    *CONTROL_KEYWORDS,
    *("else", "when", "do", "end", "return", "import", "break", "continue"),
)
OPERATORS: Final = (
    *("and", "or", "not", "in", "where", "spawn", "send", "receive", "self"),
    *("terminate", "after"),
)
DECLARATIONS: Final = tuple(
    word for word in KEYWORDS if word not in (*CONSTANTS, *CONTROL, *OPERATORS)
)

KEYS: Final = tuple(sorted(FIELDS))
"""Keywords that can be names of fields."""

OWNERSHIP: Final = OWNERSHIP_WORDS

TESTS: Final = ("test", "describe")
AROUND_TESTS: Final = ("setup", "teardown")
TYPES: Final = (
    *("Int", "Float", "String", "Bool", "Unit", "Pid", "Option", "Result", "List", "Map", "Set"),
    *("Queue", "Json"),
)
VARIANTS: Final = ("Some", "None", "Ok", "Err")
