"""The registry of standard library functions.

The `mesh` decorator pairs a Python implementation with its Mesh name and signature:

    @mesh("String.split", "(String, String) -> List<String>")
    def split(text: str, separator: str) -> List:
        '''Split a string at every occurrence of `separator`.'''

The type checker, lowering, the language server and `meshc doc` all read `LIBRARY`. The decorator
returns the function itself, so it adds no call overhead. The docstring is the user's API reference.
Empty lines separate its paragraphs, and its first sentence is the summary.

A signature is a Mesh type in which single upper-case letters are type variables. Bounds such as
`where T: Eq` may follow (`Number` covers Int, Float and Decimal). The type `Tuple` accepts every
tuple. An overload with a different arity is registered as `Module.function/arity`, as in
`List.sort/1`.

Python parameters with a default value follow the parameters of the Mesh signature. The compiler
fills them in from the bounds: `encode` for `T: ToJson`, `decode` for `T: FromJson` and the printed
type for `T: Concrete`.

See `mesh` for the options.

Every docstring ends with an `Example:`, a few lines of Mesh that show normal use. Further lines are
aligned with the first. A comment `# => VALUE` or `# prints as TEXT` shows the result of a
statement. The tests run each example, and `tests/unit/std/library_examples.py` defines the
variables that examples may assume, such as `pool` and `request`.
"""

lazy from collections.abc import Callable, Sequence
lazy from types import CodeType
lazy from typing import Any, Final

type LiteralCheck = Callable[[str], tuple[str, Sequence[str]] | None]


class LibraryFunction:
    """A function or constant of the standard library.

    Attributes:
        name: `Module.function`, or a bare name in the prelude.
        function: The Python implementation, or None for a constant.
        value: Whether this is a constant, such as `Math.pi`.
        python_module, python_name: The object that generated code imports.

    The other attributes are the arguments of `mesh`.
    """

    # Not a dataclass, because importing `dataclasses` would add 8 ms to every program's startup.
    __slots__ = (
        "_documentation",
        "binds",
        "blocking",
        "choices",
        "compares",
        "function",
        "literals",
        "name",
        "options",
        "parks",
        "process",
        "python_module",
        "python_name",
        "reads",
        "signature",
        "suspends",
        "total",
        "value",
    )

    def __init__(
        self,
        name: str,
        signature: str,
        function: Any,
        suspends: bool,
        process: bool,
        value: bool,
        python_module: str,
        python_name: str,
        blocking: Any = None,
        documentation: str | None = None,
        choices: tuple[str, ...] = (),
        parks: bool = False,
        literals: tuple[LiteralCheck, ...] = (),
        reads: bool = False,
        total: bool = False,
        binds: tuple[int, ...] = (),
        compares: tuple[int, ...] = (),
        options: tuple[str, ...] = (),
    ) -> None:
        self.options = options
        self.binds = binds
        self.compares = compares
        self.total = total
        self.reads = reads
        self.parks = parks
        self.literals = literals
        self.choices = choices
        self._documentation = documentation or ""
        self.blocking = blocking
        self.name = name
        self.signature = signature
        self.function = function
        self.suspends = suspends
        self.process = process
        self.value = value
        self.python_module = python_module
        self.python_name = python_name

    def __repr__(self) -> str:
        return f"LibraryFunction({self.name!r}, {self.signature!r})"

    @property
    def arity(self) -> int:
        """The number of parameters in the signature, which does not include the options."""
        return len(split_signature(self.signature)[0])

    @property
    def heading(self) -> str:
        """The signature with parameter names, as the documentation shows it.

        For example: `String.split(text :: String, separator :: String) -> List<String>`.
        """
        name = self.name.partition("/")[0]
        code = getattr(self.function, "__code__", None)
        if code is None:
            return f"{name} :: {self.signature}"
        required_count = code.co_argcount - len(self.function.__defaults__ or ())
        names = code.co_varnames[1 if self.suspends else 0 : required_count]
        types, rest = split_signature(self.signature)
        if len(names) != len(types):
            return f"{name} :: {self.signature}"
        listing = ", ".join(f"{n} :: {t}" for n, t in zip(names, types, strict=True))
        return f"{name}({listing}){rest}"

    @property
    def paragraphs(self) -> list[str]:
        """The paragraphs of the documentation, each on one line, without the example."""
        text, _, _ = self._documentation.partition("Example: ")
        return [" ".join(words) for part in text.split("\n\n") if (words := part.split())]

    @property
    def doc(self) -> str:
        """The documentation on one line, without the example."""
        return " ".join(self.paragraphs)

    @property
    def summary(self) -> str:
        """The first sentence of the documentation."""
        first, stop, _ = self.doc.partition(". ")
        return first + "." if stop else first

    @property
    def example(self) -> str:
        """Lines of Mesh code that use the function, or `""` if the function has no example."""
        before, label, text = self._documentation.partition("Example: ")
        margin = " " * len(before.rpartition("\n")[2] + label)
        return text.rstrip().replace(f"\n{margin}", "\n")


def split_signature(signature: str) -> tuple[list[str], str]:
    """Split a signature into its parameter types and the text after the parameter list."""
    types: list[str] = []
    depth = 0
    start = 1
    for at, character in enumerate(signature):
        if character in "(<":
            depth += 1
        elif character == ")" or (character == ">" and signature[at - 1] != "-"):
            depth -= 1
        if depth == 0 or (depth == 1 and character == ","):
            types.append(signature[start:at].strip())
            start = at + 1
        if depth == 0:
            break
    return [type_ for type_ in types if type_], signature[start:]


LIBRARY: dict[str, LibraryFunction] = {}

WRAPPERS: Final[list[Callable[[LibraryFunction, Any], Callable[..., Any]]]] = []
"""The simulator's hooks. Each takes a new entry and its function, and returns that or a wrapper."""

PARKS: Final[set[CodeType]] = set()
"""The code objects of the functions that may park the running process."""


def parks[F: Callable[..., Any]](function: F) -> F:
    """Mark an unregistered function, such as an iterator's body, as able to park the process."""
    PARKS.add(function.__code__)
    return function


def mesh[F: Callable[..., Any]](
    name: str,
    signature: str,
    *,
    suspends: bool = False,
    process: bool = False,
    blocking: Any = None,
    choices: tuple[str, ...] = (),
    parks: bool = False,
    literals: tuple[LiteralCheck, ...] = (),
    reads: bool = False,
    total: bool = False,
    binds: tuple[int, ...] = (),
    compares: tuple[int, ...] = (),
    options: tuple[str, ...] = (),
) -> Callable[[F], F]:
    """Return a decorator that registers a standard library function.

    Args:
        name: The Mesh name, with `/arity` for an overload.
        signature: The Mesh type.
        suspends: The function may suspend. It is a generator whose first parameter is the running
            process.
        process: The function needs the scheduler but does not suspend. A program that uses neither
            kind of function runs without Trio.
        blocking: A blocking equivalent of a function that suspends only to let other processes run,
            such as a database query. A program that has no other use for processes calls it
            instead, and does not need Trio.
        choices: The allowed names of the last Atom argument, which the compiler checks.
        parks: The function is not a generator, but may park the running process with its whole
            stack while it waits for I/O (`meshrt.process.scheduling.parking`). It must not call
            user code.
        literals: Compile-time checks for the last arguments, in order. Each receives a string
            literal, and returns an error message with suggestions, or None.
        reads: The function may wait or read external state, but changes nothing, so a guard may
            call it.
        total: The function returns a value for all arguments and has no side effects. The compiler
            inlines a function with `parks` only if it is also `total`. Inlining removes its stack
            frame, so the code that it calls must be marked with `parks` too. The option has no
            effect without `parks`.
        binds: The negative indexes of the arguments that are SQL values, or lists or maps of them.
            The compiler converts typed values there to Strings (`meshrt.sql.parameters`).
        compares: Like `binds`, for values that are compared with a column and cannot be Options.
        options: The names of the keyword arguments that a call may have, as in `timeout: 200`. Each
            is a Python parameter with a default value, and `:infinity` is passed as `math.inf`.
            `meshc.types.expressions.request_options` has their Mesh types.
    """

    def register(function: F) -> F:
        LIBRARY[name] = LibraryFunction(
            name,
            signature,
            function,
            suspends,
            process or (suspends and blocking is None),
            False,
            function.__module__,
            function.__name__,
            blocking,
            function.__doc__,
            choices,
            parks,
            literals,
            reads,
            total,
            binds,
            compares,
            options,
        )
        if parks:
            PARKS.add(function.__code__)
        for wrap in WRAPPERS:
            function = wrap(LIBRARY[name], function)  # type: ignore[assignment]
        return function

    return register


def mesh_value(
    name: str, signature: str, python_module: str, python_name: str, documentation: str
) -> None:
    """Register a constant of the standard library."""
    LIBRARY[name] = LibraryFunction(
        name, signature, None, False, False, True, python_module, python_name, None, documentation
    )
