"""The standard library functions that are portable, which means safe to run in a worker."""

lazy from meshrt.library.functions import LibraryFunction

# The modules that compute, or that access files, the environment, the clock or random numbers.
# `Random.seed` is portable because it affects only the calling Mesh process.
PORTABLE_MODULES = frozenset(
    {
        *("Add", "Base64", "Bytes", "Changeset", "Crypto", "Csv", "DateTime", "Debug", "Decimal"),
        *("Display", "Div", "Env", "Eq", "File", "Float", "Hash", "Hex", "Int", "Iter", "Iterable"),
        *("Iterator", "JSON", "Json", "List", "Map", "Math", "Mod", "Mul", "Neg", "Not", "Option"),
        *("Ord", "Path", "Queue", "Random", "Range", "Regex", "Result", "Set", "String", "Sub"),
        *("Html", "Sql", "Tuple", "Url", "Checked", "Duration", "Gzip", "I128", "U128", "U64"),
    }
)


# The portable functions of the prelude.
_PRELUDE = frozenset({"panic", "compare", "map", "filter", "reduce", "head", "tail"})


def is_portable_stdlib_function(function: LibraryFunction) -> bool:
    """Return whether a call behaves the same in a worker, and is safe to repeat."""
    if function.suspends or function.process or (function.parks and not function.reads):
        return False
    module, _, name = function.name.rpartition(".")
    if not module:
        return name in _PRELUDE
    return module in PORTABLE_MODULES
