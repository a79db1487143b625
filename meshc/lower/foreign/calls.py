"""Foreign function bodies: convert the arguments, call the Python code and check the result.

    @python("statistics.fmean", :here) fn mean(values :: List<Float>) -> Float

becomes

    @foreign
    def mean(values):
        try:
            value = statistics.fmean(values.items[values.start:values.stop])
            if value.__class__ is float:
                return value
            value = awaited(value, ())
            return value if value.__class__ is float else to_float(value)
        except BaseException as failure:
            raise panic_of(failure, 'mean')

If the call must not block other processes, the call and the check move into a nested function,
`call`, which the runtime offloads: `in_thread(me, site, call)`. For a worker process, they become
two module-level functions, which the site names: `in_worker(me, site, (values,))`.
"""

import ast

from meshc.lower.constants import module_constant
from meshc.lower.core import RETURN, Destination, Lowerer, Statements
from meshc.lower.foreign.conversions import LOST_FIELDS, Conversions, holds_object, may_hold_struct
from meshc.lower.foreign.descriptors import class_of
from meshc.lower.foreign.names import parse_expression, relocate, resolve_dotted
from meshc.lower.held_effects import release_effects
from meshc.lower.pyast.names import mangle
from meshc.lower.pyast.walking import walk
from meshc.syntax import tree
from meshc.types.foreign.expressions import expression_of
from meshc.types.terms.term import TCon, TFun, Type, prune


def python_code(f: Lowerer, node: tree.PythonCode, dest: Destination, out: Statements) -> None:
    """Lower the body of a foreign function."""
    assert dest is RETURN, "Python code must be the whole function body"
    _Call(f, node).lower(out)


class _Call:
    """The state for lowering one foreign function."""

    def __init__(self, f: Lowerer, node: tree.PythonCode) -> None:
        self.f = f
        self.node = node
        self.signature = f.module.typed.foreign[node]
        unit = f.unit
        name = unit.name if isinstance(unit, tree.FunctionDef) else unit[1]  # type: ignore[index]
        self.function = str(name).rpartition(".")[2]
        self.crosses_threads = f.suspends
        self.call = f.module.typed.python_calls[node]
        self.is_in_worker = self.call.key in f.module.effects.worker_calls
        self.result = self.signature.result
        self.error: Type | None = None
        if isinstance(self.result, TCon) and self.result.built_in == "Result":
            self.result, self.error = self.result.args
        params = self.signature.params
        received = [self.result, *(t for t in map(prune, params) if isinstance(t, TFun))]
        can_lose = all(any(may_hold_struct(f.module, t) for t in ts) for ts in (params, received))
        self.sent = f.names.claim("sent") if can_lose else ""
        # Only the node knows which unknown fields are disused, so it checks a worker's result.
        sent = "" if self.is_in_worker else self.sent
        self.conversions = Conversions(f, self.function, crosses_threads=f.suspends, sent=sent)

    def lower(self, out: Statements) -> None:
        """Append the statements of the function body to `out`."""
        attempt: Statements = []
        if self.crosses_threads:
            release_effects(self.f, [], out)
        if self.sent:
            py = self.f.py
            arguments = py.tuple_([self.f.env[name].value for name in self.node.parameters or ()])
            sent = py.call(self.f.runtime(LOST_FIELDS, "sent_structs"), [arguments])
            out.append(py.assign(self.sent, sent))
        if self.is_in_worker:
            attempt.append(self.send_to_worker())
        elif "with" in self.node.options:
            attempt.append(self.lower_with(self.expression(attempt)))
        elif self.crosses_threads:
            self.offload(self.expression(attempt), out, attempt)
        else:
            self.emit_checked_return(self.expression(attempt), attempt)
        failure = self.f.names.claim("failure")
        # When the call suspends, the runtime distinguishes Python exceptions from process
        # termination, which must not be caught here.
        caught = "Exception" if self.crosses_threads else "BaseException"
        out.append(self.f.py.attempt(attempt, caught, failure, [self.on_failure(failure)]))

    def runtime(self, module: str, name: str) -> str:
        """Import a name from a module in `meshrt.python` and return its global name."""
        return self.f.runtime(f"meshrt.python.{module}", name)

    # ------------------------------------------------------------------ the call

    def expression(self, out: Statements) -> ast.expr:
        """Return the declaration's Python expression with its parameters and packages substituted.

        An argument is converted in advance if the expression uses it twice, or if another thread
        would otherwise read the Mesh value.
        """
        expression = expression_of(self.node)
        uses = [part.id for part in walk(expression) if isinstance(part, ast.Name)]
        is_in_thread = self.crosses_threads and not self.is_in_worker
        conversions = Conversions(
            self.f, self.function, crosses_threads=is_in_thread, sent=self.sent
        )
        substitutions: dict[str, str] = {}
        for name, type_ in zip(self.node.parameters or (), self.signature.params, strict=True):
            if name not in uses:
                continue
            local = ast.unparse(self.f.env[name].value)
            text = conversions.to_python(type_, local)
            if text != local and (self.crosses_threads or uses.count(name) > 1):
                converted = self.f.names.claim(name)
                out.append(self.f.py.assign(converted, parse_expression(self.f, text)))
                text = converted
            substitutions[name] = text
        return relocate(self.f, _Names(self.f, substitutions).visit(expression))

    # ------------------------------------------------------------------ the result

    def emit_checked_return(
        self, expression: ast.expr, out: Statements, *, is_awaited: bool = False
    ) -> None:
        """Emit code that awaits, checks, converts and returns the value of `expression`."""
        f, py = self.f, self.f.py

        def returning(result: ast.expr) -> ast.stmt:
            return py.return_(result if self.error is None else py.call(self.ok(), [result]))

        value = f.names.claim("value")
        text = self.conversions.received(self.result, value)
        if text == value:
            out.append(returning(expression))
            return
        out.append(py.assign(value, expression))
        if not is_awaited and (kept := self.conversions.kept_class(self.result)) != "object":
            awaited = parse_expression(
                f, f"{self.runtime('calls.awaitables', 'awaited')}({value}, {kept})"
            )
            awaiting: ast.stmt = py.assign(value, awaited)
            # The usual result must not pay for the call of `awaited`.
            match parse_expression(f, text):
                case ast.IfExp(test, ast.Name() | ast.Constant() as usual) if ast.unparse(
                    usual
                ) in (value, "None"):
                    out.append(ast.If(test, [returning(usual)], [], **py.place))
                case _:
                    data_classes = self.runtime("calls.awaitables", "DATA_CLASSES")
                    is_other = f"{value}.__class__ not in {data_classes}"
                    awaiting = ast.If(parse_expression(f, is_other), [awaiting], [], **py.place)
            out.append(awaiting)
        out.append(returning(parse_expression(f, text)))

    def ok(self) -> str:
        return self.f.runtime("meshrt.values", "Ok")

    def offload(self, expression: ast.expr, out: Statements, attempt: Statements) -> None:
        """Emit code that runs the call in a thread, Trio or asyncio and returns its result."""
        f, py = self.f, self.f.py
        call = f.names.claim("call")
        body: Statements = []
        arguments = [py.name("me"), py.name(call)]
        place = next((o for o in self.node.options if o in ("trio", "asyncio")), None)
        if place is None:
            self.emit_checked_return(expression, body)
            out.append(py.function(call, py.arguments([]), body))
            entry = self.runtime("calls.thread", "in_thread")
            arguments.insert(1, self.site())
        else:
            kept = parse_expression(f, self.conversions.kept_class(self.result))
            resolved = py.call(self.runtime("calls.awaitables", "resolve"), [expression, kept])
            self.emit_checked_return(ast.Await(resolved, **py.place), body, is_awaited=True)
            out.append(py.async_function(call, body))
            module = "actors.trio" if place == "trio" else "calls.asyncio"
            entry = self.runtime(module, f"by_{place}")
        attempt.append(py.return_(py.yield_from(py.call(entry, arguments))))

    def send_to_worker(self) -> ast.stmt:
        """Define the functions that a worker runs, and return the statement that waits for it."""
        f, py = self.f, self.f.py
        parameters = [ast.unparse(f.env[name].value) for name in self.node.parameters or ()]
        call = f.module.names.claim(f"{mangle(self.function)}_call")
        body: Statements = []
        expression = self.expression(body)
        if "asyncio" in self.node.options:
            awaiting = f.names.claim("call")
            body.append(py.async_function(awaiting, [py.return_(expression)]))
            expression = py.call(awaiting, [])
        body.append(py.return_(expression))
        convert = f.module.names.claim(f"{mangle(self.function)}_convert")
        result = f.names.claim("result")
        conversion: Statements = []
        self.emit_checked_return(py.name(result), conversion, is_awaited=True)
        f.module.worker_functions += [
            py.function(call, py.arguments(parameters), body),
            py.function(convert, py.arguments([result]), conversion),
        ]
        fields = self.function, call, convert, self.call.demand, self.call.imports
        listed = ", ".join(map(repr, fields))
        text = f"{self.runtime('workers.calls', 'WorkerSite')}(globals(), {listed})"
        site = module_constant(f, f"site of {call}", f"{call}s", parse_expression(f, text))
        arguments = [py.name("me"), site, py.tuple_([*map(py.name, parameters)])]
        value: ast.expr = py.yield_from(
            py.call(self.runtime("workers.calls", "in_worker"), arguments)
        )
        if self.sent:
            value = py.call(f.runtime(LOST_FIELDS, "without_loss"), [py.name(self.sent), value])
        return py.return_(value)

    def lower_with(self, expression: ast.expr) -> ast.stmt:
        """Lower a `:with` declaration: call the last parameter with the context manager's value."""
        f, py = self.f, self.f.py
        assert self.node.parameters is not None
        body, type_ = self.node.parameters[-1], self.signature.params[-1]
        assert isinstance(type_, TFun)
        name = f.names.claim("value")
        converted = parse_expression(
            f, f"lambda {name}: {self.conversions.received(type_.params[0], name)}"
        )
        arguments = [converted, f.env[body].value]
        if "asyncio" in self.node.options:
            on_loop = py.lambda_(py.arguments([]), expression)
            expression = py.call(self.runtime("calls.awaitables", "BlockingManager"), [on_loop])
        if self.crosses_threads:
            make = py.lambda_(py.arguments([]), expression)
            entry = self.runtime("calls.threaded_context_managers", "run_with_manager")
            result = py.yield_from(py.call(entry, [py.name("me"), make, *arguments]))
        else:
            result = py.call(
                self.runtime("calls.context_managers", "managed_here"), [expression, *arguments]
            )
        if self.error is not None and type_.result != self.signature.result:
            result = py.call(self.ok(), [result])
        return py.return_(result)

    def site(self) -> ast.expr:
        """Return the module-level `CallSite` in which the runtime tracks calls to this function."""
        keeps = holds_object(self.f.module, self.result)
        call_site = parse_expression(self.f, f"{self.runtime('calls.thread', 'CallSite')}({keeps})")
        key = f"calls from {self.node.span.start}"
        return module_constant(self.f, key, f"{self.function}_calls", call_site)

    # ------------------------------------------------------------------ failures

    def on_failure(self, failure: str) -> ast.stmt:
        """Return the statement that converts a Python exception to a panic or an `Err`."""
        if self.error is None:
            panic = f"{self.runtime('exception_mapping', 'panic_of')}({failure}, {self.function!r})"
            return self.f.py.raise_(parse_expression(self.f, panic))
        caught = self.caught(self.error)
        text = (
            f"{self.runtime('exception_mapping', 'error_of')}({failure}, {self.function!r}{caught})"
        )
        return self.f.py.return_(parse_expression(self.f, text))

    def caught(self, error: Type) -> str:
        """Return the source of the extra `error_of` argument: the exception class to return as is.

        Return an empty string if exceptions are converted to strings.
        """
        assert isinstance(error, TCon)
        if error.module is None:
            return ", Exception" if error.built_in == "Python" else ""
        python = class_of(self.f.module, error)
        assert python is not None
        return f", {resolve_dotted(self.f, python)}"


class _Names(ast.NodeTransformer):
    """A transformer that substitutes arguments and packages in a declaration's expression."""

    def __init__(self, f: Lowerer, arguments: dict[str, str]) -> None:
        self.f = f
        self.arguments = arguments

    def visit_Name(self, node: ast.Name) -> ast.expr:
        return parse_expression(
            self.f, self.arguments.get(node.id) or resolve_dotted(self.f, node.id)
        )

    def visit_Attribute(self, node: ast.Attribute) -> ast.expr:
        first: ast.expr = node
        while isinstance(first, ast.Attribute):
            first = first.value
        if isinstance(first, ast.Name) and first.id not in self.arguments:
            return parse_expression(self.f, resolve_dotted(self.f, ast.unparse(node)))
        self.generic_visit(node)
        return node
