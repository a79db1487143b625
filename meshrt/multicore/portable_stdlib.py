"""Which functions of the library do the same in another process of the operating system."""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from meshrt.library import LibraryFunction

# The Mesh modules that compute, or look at files, the environment, the time and chance.
# `Random.seed` is among them because it holds for the calling Mesh process only.
PORTABLE_MODULES = frozenset(
    {
        *("Add", "Base64", "Bytes", "Changeset", "Crypto", "Csv", "DateTime", "Debug", "Decimal"),
        *("Display", "Div", "Env", "Eq", "File", "Float", "Hash", "Hex", "Int", "Iter", "Iterable"),
        *("Iterator", "JSON", "Json", "List", "Map", "Math", "Mod", "Mul", "Neg", "Not", "Option"),
        *("Ord", "Path", "Queue", "Random", "Range", "Regex", "Result", "Set", "String", "Sub"),
        *("Html", "Sql", "Tuple", "Url"),
    }
)

# Those that belong to this process: it prints, waits, has connections, or ends.
LOCAL_MODULES = frozenset(
    {
        *(
            "Command",
            "Continuity",
            "Expr",
            "Global",
            "HTTP",
            "Http",
            "IO",
            "Job",
            "Log",
            "Migration",
        ),
        *(
            "Node",
            "Orm",
            "Pg",
            "Pool",
            "Process",
            "Query",
            "Repo",
            "Request",
            "Response",
            "Sqlite",
            "Supervisor",
        ),
        *("Test", "Timer", "Ws"),
    }
)

# Functions without a module that compute.
_PRELUDE = frozenset({"panic", "compare", "map", "filter", "reduce", "head", "tail"})


def is_portable_stdlib_function(function: LibraryFunction) -> bool:
    """Whether a call gives and does the same in another process, and no harm if it is made
    twice."""
    if function.suspends or function.process or (function.parks and not function.reads):
        return False
    module, _, name = function.name.rpartition(".")
    if not module:
        return name in _PRELUDE
    return module in PORTABLE_MODULES
