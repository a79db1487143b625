"""Construction of a single Python wrapper function."""

import ast
from collections.abc import Mapping, Sequence
from textwrap import indent

from meshc.bindings.context import BindingContext
from meshc.bindings.conversions import InboundConversions
from meshc.bindings.names import Renaming
from meshc.bindings.type_hints import hint
from meshc.lower.core import Lowerer
from meshc.lower.pyast.names import slot_name
from meshc.syntax import tree
from meshc.types.terms.term import Type

Parameters = Sequence[tuple[str, Type]]
"""The Python name and Mesh type of each parameter."""


def name_parameters(clauses: Sequence[Sequence[tree.Param]], types: Sequence[Type]) -> Parameters:
    """Name each parameter after the first clause that binds it to a name, or else `argN`."""
    out: dict[str, Type] = {}
    for at, type_ in enumerate(types):
        patterns = (params[at].pattern for params in clauses)
        bound_names = (slot_name(p.name) for p in patterns if isinstance(p, tree.PName))
        name = next(bound_names, "")
        out[name if name and name not in out else f"arg{at + 1}"] = type_
    return list(out.items())


class FunctionBuilder:
    """The builder of one wrapper function.

    Args:
        module: The context of the wrapper module.
        function: The function's name in error messages.
        parameters: The parameters of the Mesh function.
        first: An extra first parameter, such as `self` or `cls`.
        crosses_threads: Whether the Mesh function runs in a process. The wrapper is then async in
            an async module.
        is_request: Whether the Mesh function only sends a request, which a client can do without a
            process.
        is_service: Whether the Mesh function is the client function of a service's handler.
        options: The names and hints of keyword-only parameters, which default to None.
    """

    def __init__(
        self,
        module: BindingContext,
        function: str,
        parameters: Parameters,
        *,
        first: str = "",
        crosses_threads: bool = False,
        is_request: bool = False,
        is_service: bool = False,
        options: Sequence[tuple[str, str]] = (),
    ) -> None:
        self.module = module
        self.parameters = parameters
        self.optional: set[str] = set()
        """The parameters and the options that default to `...`."""
        self.required: set[str] = set()
        """The options without a default."""
        self.transaction = ""
        """The option with the transaction in which a run starts, or ""."""
        self.crosses_threads = crosses_threads
        self.is_request = is_request
        self.is_service = is_service
        self.awaits = module.awaits and crosses_threads
        self.f = Lowerer(module)
        self.first = first and self.f.names.claim(first)
        self.argument_names = [self.f.names.claim("given") for _ in parameters]
        self.options = {self.f.names.claim("given"): option for option in options}
        self.exchange = InboundConversions(self.f, function, crosses_threads=crosses_threads)

    def arguments(self) -> list[str]:
        """Return code for the converted arguments of the Mesh function."""
        return [
            self.exchange.received(type_, name)
            for name, (_, type_) in zip(self.argument_names, self.parameters, strict=True)
        ]

    def call(self, result: Type, function: str, arguments: list[str]) -> str:
        """Return statements that call a Mesh function and return its converted result."""
        value = self.f.names.claim("result")
        converted = self.exchange.result(result, value)
        if self.crosses_threads:
            return f"return {self.in_process(f'lambda {value}: {converted}', function, arguments)}"
        called = f"{function}({', '.join(arguments)})"
        lines = f"return {called}"
        if converted != value:
            lines = f"{value} = {called}\nreturn {converted}"
        failure = self.f.names.claim("failure")
        raised = self.module.runtime("meshrt.python.exception_mapping", "to_python_exception")
        return (
            f"try:\n{indent(lines, '    ')}\n"
            f"except Exception as {failure}:\n    raise {raised}({failure})"
        )

    def in_process(self, convert: str, function: str, arguments: list[str]) -> str:
        """Return an expression that calls `function` in a new process, or as a client."""
        source, name = "meshrt.python.hosting.inbound_calls", "in_process"
        if self.transaction:
            source, name = "meshrt.durable.workflows.operations.transactional_start", "start_in"
            convert = f"{self.transaction}, {convert}"
        elif self.is_request:
            source, name = "meshrt.python.hosting.cluster_calls", "in_cluster"
        elif self.is_service:
            source, name = "meshrt.python.clients.client", "call_service"
        caller = self.module.runtime(source, f"{name}_async" if self.awaits else name)
        called = f"{caller}({', '.join([convert, function, *arguments])})"
        return f"await {called}" if self.awaits else called

    def definition(
        self, name: str, result: str, body: str, hidden: Mapping[str, str], doc: str | None = None
    ) -> ast.stmt:
        """Return the AST of the finished wrapper, with its real parameter names.

        `result` is the return annotation. `hidden` maps shadowed built-in names to their aliases.
        """
        hints = [
            f"{name}: {hint(self.module, type_, 'given')}"
            + (" = ..." if name in self.optional else "")
            for name, type_ in self.parameters
        ]
        is_optional = [name in self.optional for name, _ in self.parameters]
        if is_optional != sorted(is_optional):
            # Python allows a required parameter after an optional one only if it is keyword-only.
            hints.insert(is_optional.index(True), "*")
        if self.options:
            hints += [
                "*",
                *(f"{name}: {type_}{self._default(name)}" for name, type_ in self.options.values()),
            ]
        head = f"def {name}({', '.join(filter(None, [self.first, *hints]))}) -> {result}:"
        lines = f"{doc!r}\n{body}" if doc else body
        parsed = ast.parse(f"{'async ' if self.awaits else ''}{head}\n{indent(lines, '    ')}")
        names = dict(zip(self.argument_names, (name for name, _ in self.parameters), strict=True))
        names.update((local_name, name) for local_name, (name, _) in self.options.items())
        renamed: ast.stmt = Renaming({**hidden, **names}).visit(parsed.body[0])
        return renamed

    def _default(self, option: str) -> str:
        """Return the text that follows the hint of an option."""
        if option in self.required:
            return ""
        return " = ..." if option in self.optional else " | None = None"
