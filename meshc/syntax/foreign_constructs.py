"""Help for the constructs of other languages whose keywords are ordinary names in Mesh."""

from typing import Final

CONSTRUCT_HELP: Final = {
    "alias": "write `import Dir.File` for a module, or `type Name = …` for a type",
    "cond": "write `if a do … else if b do … else … end`",
    "trait": "write `interface Name do … end`",
    "with": "bind each value with `let`; `let value = result?` returns the first `Err`",
}
