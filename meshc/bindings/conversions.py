"""Argument and result conversions for calls from Python into Mesh.

These are the conversions of `@python` declarations, applied in the opposite direction. Methods take
and return Python expressions as source strings.
"""

from meshc.bindings.context import BindingContext
from meshc.bindings.exceptions import exception_class
from meshc.bindings.type_hints import GROUPS, NAMES, STREAMS, WORKFLOWS, hint, run_class
from meshc.lower.foreign.conversions import Conversions, bind_early
from meshc.lower.foreign.descriptors import descriptor
from meshc.types.foreign.marshalling import Marshalling, Unmarshallable
from meshc.types.terms.print import show_stored
from meshc.types.terms.term import TCon, TFun, Type, built_in_name, free_variables, prune

# The suffixes of the functions `from_…` and `to_…` in the module `WORKFLOWS`.
_CONVERTERS = {
    "RunState": "run_state",
    "RunStatus": "run_status",
    "ScheduleInfo": "schedule_info",
    "WorkflowError": "workflow_error",
}

# The types with a handle, and the module that has its class and its function `to_…`.
_HANDLES = {
    "Run": WORKFLOWS,
    "Signal": WORKFLOWS,
    "Name": NAMES,
    "Group": GROUPS,
    "Stream": STREAMS,
}


def find_unmarshallable(type_: Type, *, to_python: bool) -> Unmarshallable | None:
    """Return the part of a type that cannot be converted, or None if all of it can."""
    variables = set(free_variables([type_]))
    crossing = Marshalling(variables, is_async=False, passed_to_python=variables, is_inbound=True)
    return crossing.find_unmarshallable(type_, to_python=to_python)


class InboundConversions(Conversions):
    """The conversions for a Mesh function that Python code calls.

    If `crosses_threads` is true, the function runs in a Mesh process, and thus on a different
    thread from its caller.
    """

    def special_descriptor(self, type_: Type) -> str | None:
        """Return a descriptor with the conversions of a handle, or else None."""
        if built_in_name(type_) not in _CONVERTERS | _HANDLES:
            return None
        value = self.f.names.claim("value")
        there = f"lambda {value}: {self.to_python(type_, value)}"
        return f"('Custom', {there}, lambda {value}: {self.from_python(type_, value)})"

    def to_python(self, type_: Type, value: str) -> str:
        """Return code that converts `value`, a side-effect-free expression, to a Python value."""
        type_ = prune(type_)
        name = built_in_name(type_)
        if name in _CONVERTERS:
            return f"{self.runtime(f'from_{_CONVERTERS[name]}', WORKFLOWS)}({value})"
        if isinstance(type_, TCon) and name in _HANDLES and name != "Stream":
            return self._handle(type_, value)
        return super().to_python(type_, value)

    def _handle(self, type_: TCon, value: str) -> str:
        """Return code for the handle of a type in `_HANDLES`, with the conversion of its values."""
        module, part = self.f.module, self.f.names.claim("value")
        assert isinstance(module, BindingContext)
        if type_.built_in == "Run":
            cls = run_class(module, awaits=module.awaits)
            converted = self.result(type_.args[0], part)
        else:
            cls = self.runtime(f"{type_.built_in}Handle", _HANDLES[type_.built_in])
            converted = self.from_python(type_.args[0], part)
            if type_.built_in == "Group":
                converted += f", lambda {part}: {self.to_python(type_.args[0], part)}"
            elif type_.built_in == "Name":
                converted += f", {descriptor(module, type_.args[0], lambda _: None)}"
        return f"{cls}({value}, lambda {part}: {converted})"

    def from_python(self, type_: Type, value: str) -> str:
        """Return code that validates the variable `value` and converts it to a Mesh value."""
        type_ = prune(type_)
        name = built_in_name(type_)
        if name in _CONVERTERS:
            return f"{self.runtime(f'to_{_CONVERTERS[name]}', WORKFLOWS)}({value})"
        if isinstance(type_, TCon) and name in _HANDLES:
            printed = None if free_variables([type_]) else show_stored(type_.args[0])
            return f"{self.runtime(f'to_{name.lower()}', _HANDLES[name])}({value}, {printed!r})"
        return (
            self._wrap_callable(type_, value)
            if isinstance(type_, TFun)
            else super().from_python(type_, value)
        )

    def callback(self, type_: TFun, value: str) -> str:
        """Return a wrapper for the Mesh function `value` that behaves like an exported function."""
        names = [self.f.names.claim(f"arg{at + 1}") for at in range(len(type_.params))]
        arguments = [self.received(t, name) for t, name in zip(type_.params, names, strict=True)]
        result, function = self.f.names.claim("result"), self.f.names.claim("function")
        convert = f"lambda {result}: {self.result(type_.result, result)}"
        if self.crosses_threads:
            caller = self.runtime("in_process", "meshrt.python.hosting.inbound_calls")
        else:
            caller = self.runtime("in_place", "meshrt.python.exception_mapping")
        called = f"{caller}({', '.join([convert, function, *arguments])})"
        wrapper = bind_early(function, value, f"lambda {', '.join(names)}: {called}")
        assert isinstance(self.f.module, BindingContext)
        hints = [hint(self.f.module, param, "given") for param in type_.params]
        return self.annotate_function(
            wrapper, names, [*hints, hint(self.f.module, type_.result, "got")]
        )

    def _wrap_callable(self, type_: TFun, value: str) -> str:
        """Return code that wraps a Python callable so that Mesh code can call it."""
        names = [self.f.names.claim(f"arg{at + 1}") for at in range(len(type_.params))]
        arguments = [self.to_python(t, name) for t, name in zip(type_.params, names, strict=True)]
        result, function = self.f.names.claim("result"), self.f.names.claim("function")
        wait = self.runtime("awaited", "meshrt.python.calls.awaitables")
        awaited = f"{wait}({result}, {self.kept_class(type_.result)})"
        convert = (
            f"lambda {result}: {bind_early(result, awaited, self.received(type_.result, result))}"
        )
        checked = f"{self.runtime('to_function')}({value})"
        if self.crosses_threads:
            aside = self.runtime("aside", "meshrt.python.calls.thread")
            listed = "".join(f"{part}, " for part in arguments)
            return f"{aside}({checked}, lambda {', '.join(names)}: ({listed}), {convert})"
        called = self.runtime("call_callback", "meshrt.python.exception_mapping")
        call = f"{called}({', '.join([convert, function, *arguments])})"
        return bind_early(function, checked, f"lambda {', '.join(names)}: {call}")

    def result(self, type_: Type, value: str) -> str:
        """Return code that converts the result in the variable `value` to a Python value.

        The generated code raises the `exception_class` of an `Err`.
        """
        type_ = prune(type_)
        if not (isinstance(type_, TCon) and type_.built_in == "Result"):
            return self.to_python(type_, value)
        if built_in_name(type_.args[1]) == "WorkflowError":
            # The value is the result of a workflow, which can be a `Result` itself.
            inner = self.f.names.claim("value")
            unwrapped = f"{self.runtime('unwrap_outcome', WORKFLOWS)}({value})"
            return bind_early(inner, unwrapped, self.result(type_.args[0], inner))
        ok, error = (self.to_python(part, f"{value}._0") for part in type_.args)
        is_ok = f"{value}.__class__ is {self.f.runtime('meshrt.values', 'Ok')}"
        rejected = self.runtime("raise_mesh_error", "meshrt.python.exception_mapping")
        assert isinstance(self.f.module, BindingContext)
        cls = exception_class(self.f.module, type_.args[1])
        return f"({ok} if {is_ok} else {rejected}({cls}, {error}))"
