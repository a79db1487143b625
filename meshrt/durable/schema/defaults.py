"""The comparison and the display of default values."""

from meshrt.durable.schema.model import Constant, Schema, Struct

_MAX_LENGTH = 60


def is_same_default(old: Schema, before: Constant, new: Schema, after: Constant) -> bool:
    """Return whether the default `before` of `old` has the same value as `after` of `new`.

    A struct literal takes the fields that it omits from the defaults of its own build. A field that
    only one build has does not count.
    """
    pending = [(before, after)]
    # Omitted fields can make a value exponentially large.
    seen: set[tuple[int, int]] = set()
    while pending:
        first, second = pending.pop()
        if (id(first), id(second)) in seen:
            continue
        seen.add((id(first), id(second)))
        if first.fields is not None and second.fields is not None:
            values = _values(first, old.structs.get(first.label))
            others = _values(second, new.structs.get(second.label))
            pending += [(value, others[key]) for key, value in values.items() if key in others]
        elif first.label != second.label or len(first.parts) != len(second.parts):
            return False
        else:
            pending += zip(first.parts, second.parts, strict=True)
    return True


def _values(literal: Constant, struct: Struct | None) -> dict[str, Constant]:
    """Return the values of all fields of a struct literal, by their keys."""
    explicit = literal.fields or {}
    if struct is None:
        return explicit
    values = {field.key: explicit.get(name, field.default) for name, field in struct.fields.items()}
    return {key: value for key, value in values.items() if value is not None}


def show_default(constant: Constant) -> str:
    """Format a default like an expression, and truncate it if it is long."""
    text = _show(constant, _MAX_LENGTH)
    return text if len(text) <= _MAX_LENGTH else text[:_MAX_LENGTH] + "…"


def default_to_write(constant: Constant) -> str:
    """Return the text of a default for advice, or a placeholder if it would be truncated."""
    text = _show(constant, _MAX_LENGTH)
    return text if len(text) <= _MAX_LENGTH else "FORMER_DEFAULT"


def _show(constant: Constant, depth: int) -> str:
    if not depth:
        return "…"
    label, parts = constant.label, [_show(part, depth - 1) for part in constant.parts]
    if constant.fields is not None:
        # A recorded schema has the fields in this order, and both checks must print the same.
        named = sorted(constant.fields.items())
        fields = [f"{name}: {_show(part, depth - 1)}" for name, part in named]
        return f"{label} {{ {', '.join(fields)} }}" if fields else f"{label} {{}}"
    if label == "%{}":
        parts = [f"{key} => {value}" for key, value in zip(parts[::2], parts[1::2], strict=False)]
    if label in ("()", "[]", "%{}"):
        return f"{label[:-1]}{', '.join(parts)}{label[-1]}"
    return f"{label}({', '.join(parts)})" if parts else label
