"""Reflection on dataclasses, pydantic models, `TypedDict`s and named tuples."""

import dataclasses
import sys
from collections.abc import Callable
from contextlib import suppress
from datetime import date
from decimal import Decimal
from enum import Enum
from pathlib import PurePath
from types import NoneType, SimpleNamespace, UnionType
from typing import (
    Annotated,
    Any,
    Literal,
    NamedTuple,
    NewType,
    NotRequired,
    Required,
    Union,
    get_args,
    get_origin,
    get_type_hints,
)
from uuid import UUID

_MODEL_DATA = ("__pydantic_extra__", "__pydantic_private__")
_COLLECTIONS = (list, tuple, dict, frozendict, set, frozenset)
_DATA_CLASSES = (int, float, str, bytes, date, Decimal, UUID, Enum, *_COLLECTIONS)


class ClassField(NamedTuple):
    """A field of a class.

    Attributes:
        hint: Its annotation, or None if that names no class that Mesh lacks.
        parameter: Its name in the constructor, or None if it has none.
    """

    hint: Any
    is_required: bool
    default: Any
    parameter: str | None


def fields_of_class(cls: Any) -> dict[str, ClassField] | None:
    """Return the fields of a class by name, or None if it is of an unsupported kind."""
    if not isinstance(cls, type):
        return None
    fields = {}
    if hasattr(cls, "__pydantic_validator__"):
        for name, info in _model_fields(cls).items():
            alias = info.validation_alias if isinstance(info.validation_alias, str) else name
            parameter = None if getattr(info, "init", None) is False else alias
            fields[name] = ClassField(info.annotation, info.is_required(), info.default, parameter)
    elif dataclasses.is_dataclass(cls):
        for field in dataclasses.fields(cls):
            is_required = field.init and field.default is field.default_factory
            parameter = field.name if field.init else None
            hint = _hint(cls, field.name)
            fields[field.name] = ClassField(hint, is_required, field.default, parameter)
    elif hasattr(cls, "__required_keys__"):
        for name in cls.__annotations__:
            # `__required_keys__` ignores the markers in postponed annotations.
            marker = get_origin(hint := _hint(cls, name))
            is_required = name in cls.__required_keys__ and marker is not NotRequired
            fields[name] = ClassField(hint, is_required or marker is Required, None, name)
    elif issubclass(cls, tuple) and hasattr(cls, "_fields") and hasattr(cls, "_field_defaults"):
        for name in cls._fields:
            defaults = cls._field_defaults
            fields[name] = ClassField(
                _hint(cls, name), name not in defaults, defaults.get(name), name
            )
    else:
        return None
    return {
        name: field if _needs_adapting(field.hint) else field._replace(hint=None)
        for name, field in fields.items()
    }


def can_be_unset(cls: Any, field: ClassField) -> bool:
    """Return whether an instance records that a field was omitted."""
    return not field.is_required and (issubclass(cls, dict) or hasattr(cls, "model_fields"))


def is_unset(instance: Any, name: str) -> bool:
    """Return whether a field of a model was omitted, and a new instance would get its value too."""
    if isinstance(instance, dict | frozendict) or name in instance.model_fields_set:
        return False
    # The value may have changed in place, and a factory may need the other fields.
    with suppress(Exception):
        default = type(instance).model_fields[name].get_default(call_default_factory=True)
        return getattr(instance, name) is default or (getattr(instance, name) == default) is True
    return False


def _unwrapped(hint: Any) -> Any:
    """Return the underlying type of a `NewType`, an alias, or a `Literal` of one class."""
    if isinstance(hint, NewType):
        return _unwrapped(hint.__supertype__)
    if type(hint).__name__ == "TypeAliasType":
        # An alias is evaluated lazily, and may name a class that only type checkers import.
        with suppress(Exception):
            return _unwrapped(hint.__value__)
    if get_origin(hint) is Literal and len({*map(type, get_args(hint))}) == 1:
        return type(get_args(hint)[0])
    return hint


def _needs_adapting(hint: Any) -> bool:
    if type(hint).__name__ == "TypeAliasType":
        # It may be recursive.
        return True
    hint = _unwrapped(hint)
    if isinstance(hint, type):
        return issubclass(hint, Enum) or is_text_class(hint) or hint is frozendict
    is_immutable = get_origin(hint) in (tuple, frozenset, frozendict)
    return is_immutable or any(map(_needs_adapting, get_args(hint)))


def is_text_class(cls: type) -> bool:
    """Return whether Mesh holds the instances of a class as `String`s, which loses nothing."""
    is_url = cls.__module__ == "pydantic.networks" and cls.__name__.endswith("Url")
    return is_url or cls is date or issubclass(cls, UUID | PurePath)


def _model_fields(cls: Any) -> Any:
    if not hasattr(cls, "model_rebuild"):
        return cls.__pydantic_fields__
    # The aliases of a model with forward references are complete only after this.
    cls.model_rebuild(raise_errors=False)
    return cls.model_fields


def _hint(cls: Any, name: str) -> Any:
    """Evaluate one annotation, because another may name a class that only type checkers import."""
    with suppress(Exception):
        owner = next(base for base in cls.__mro__ if name in base.__annotations__)
        holder = SimpleNamespace(__annotations__={name: owner.__annotations__[name]})
        nested = {key: item for key, item in vars(owner).items() if isinstance(item, type)}
        names = vars(sys.modules[owner.__module__])
        return get_type_hints(holder, names, nested, include_extras=True)[name]
    return None


def values_of(instance: Any) -> dict[str, Any]:
    """Return the fields of a dataclass or a model, including those of a subclass and extra ones."""
    if dataclasses.is_dataclass(instance):
        names = [field.name for field in dataclasses.fields(instance)]
    elif isinstance(instance, tuple) and hasattr(instance, "_fields"):
        names = instance._fields
    else:
        names = type(instance).model_fields
    values = {name: getattr(instance, name) for name in names if hasattr(instance, name)}
    return values | (getattr(instance, "__pydantic_extra__", None) or {})


def reader_of(cls: Any, names: list[str]) -> Callable[[Any], list[Any] | None]:
    """Return a function from an instance of exactly `cls` to the values of all its fields `names`.

    The function returns None if the instance has any other attribute or key, or lacks a field.
    """
    expected = set(names)
    is_dict, is_model = issubclass(cls, dict), hasattr(cls, "__pydantic_validator__")
    # An instance of a `TypedDict` is a plain dict.
    exact = dict if is_dict else cls

    def read(instance: Any) -> list[Any] | None:
        if type(instance) is not exact:
            return None
        if is_dict:
            return [instance[name] for name in names] if instance.keys() == expected else None
        if not expected.issuperset(getattr(instance, "__dict__", ())) or (
            is_model and any(getattr(instance, name, None) for name in _MODEL_DATA)
        ):
            return None
        try:
            return [getattr(instance, name) for name in names]
        except AttributeError:
            return None

    return read


def other_data_of(instance: Any) -> dict[str, Any]:
    """Return the public attributes and the declared private ones, if they hold plain data.

    A new instance can replace other objects, such as locks and clients.
    """
    cls = type(instance)
    public = getattr(instance, "__dict__", {}).items()
    # A `cached_property` stores its value under its own name.
    values = {name: value for name, value in public if name[0] != "_" and not _is_cache(cls, name)}
    private = getattr(instance, "__pydantic_private__", None) or {}
    values |= {name: private[name] for name in private if name in cls.__private_attributes__}
    return {name: value for name, value in values.items() if isinstance(value, _DATA_CLASSES)}


def _is_cache(cls: type, name: str) -> bool:
    return hasattr(getattr(cls, name, None), "__get__")


def creator_of(cls: Any, fields: dict[str, ClassField]) -> Callable[[dict[str, Any]], Any]:
    """Return a function that creates an instance from a dict of its fields, which it may change.

    The function raises what the class's validation does. It raises ValueError if a second
    validation would change a field again, because a value from Python has already had its first.
    """
    hints = [(name, field.hint) for name, field in fields.items() if field.hint is not None]
    construct = None if issubclass(cls, dict) else _constructor_of(cls, fields)

    def create(values: dict[str, Any]) -> Any:
        for name, hint in hints:
            if name in values:
                values[name] = _adapt(values[name], hint)
        if construct is None:
            return values
        instance = construct(values)
        if _changed_field(instance, values):
            once = {name: getattr(instance, name) for name in values}
            if name := _changed_field(construct(once), once):
                raise ValueError(
                    f"each validation changes `{name}` again. Make the validation idempotent, or "
                    "declare the class as an opaque `type`"
                )
        return instance

    return create


def _changed_field(instance: Any, values: dict[str, Any]) -> str:
    for name, old in values.items():
        new = getattr(instance, name, old)
        # NaN differs from itself.
        if new is not old and (new == old) is not True and repr(new) != repr(old):
            return name
    return ""


def _constructor_of(cls: Any, fields: dict[str, ClassField]) -> Callable[[dict[str, Any]], Any]:
    if hasattr(cls, "model_fields") and (
        not cls.model_config.get("validate_by_alias", True)
        or any(not isinstance(f.validation_alias, str | None) for f in cls.model_fields.values())
    ):
        return lambda values: cls.model_validate(values, by_alias=False, by_name=True)
    if all(field.parameter == name for name, field in fields.items()):
        return lambda values: cls(**values)

    def construct(values: dict[str, Any]) -> Any:
        instance = cls(**{key: values[name] for name in values if (key := fields[name].parameter)})
        for name, value in values.items():
            if fields[name].parameter is None:
                object.__setattr__(instance, name, value)
        return instance

    return construct


def _adapt(value: Any, hint: Any) -> Any:
    """Create the classes that `hint` names and Mesh lacks, such as enumerations and UUIDs."""
    hint = _unwrapped(hint)
    if value is None or hint is type(value):
        return value
    if isinstance(hint, type) and issubclass(hint, Enum):
        return hint(value)
    if type(value) is str and isinstance(hint, type) and is_text_class(hint):
        return getattr(hint, "fromisoformat", hint)(value)
    origin = get_origin(hint)
    parts = [part for part in get_args(hint) if part is not NoneType]
    is_optional = origin in (Union, UnionType) and len(parts) == 1
    if parts and (is_optional or origin in (Annotated, Required, NotRequired)):
        return _adapt(value, parts[0])
    if origin in (Union, UnionType):
        return _adapt_to_union(value, [*map(_unwrapped, parts)])
    if type(value) is dict and len(parts) == 2:
        value = {_adapt(key, parts[0]): _adapt(item, parts[1]) for key, item in value.items()}
    if type(value) is dict:
        return frozendict(value) if frozendict in (hint, origin) else value
    if type(value) in (list, set, tuple) and parts and parts[1:] in ([], [...]):
        collection = origin if origin in (tuple, frozenset) else type(value)
        return collection([_adapt(item, parts[0]) for item in value])
    if type(value) is tuple and len(parts) == len(value):
        return tuple(map(_adapt, value, parts, strict=False))
    return value


def _adapt_to_union(value: Any, members: list[Any]) -> Any:
    """Prefer an enumeration that has the value, then the value's own class, then a text class."""
    classes = [member for member in members if isinstance(member, type)]
    fitting = [cls for cls in classes if issubclass(cls, Enum) and _has_value(cls, value)]
    if not fitting and type(value) is str and str not in classes:
        fitting = [*filter(is_text_class, classes)]
    for cls in fitting:
        with suppress(ValueError):
            return _adapt(value, cls)
    return value


def _has_value(cls: type[Enum], value: Any) -> bool:
    return any(type(member.value) is type(value) and member.value == value for member in cls)
