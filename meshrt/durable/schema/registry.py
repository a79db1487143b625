"""The schemas of the running program's modules.

Generated code registers a JSON string, which is parsed only if the program opens a store.
"""

from functools import lru_cache

lazy from meshrt.durable.schema.call_schema import call_schema
lazy from meshrt.durable.schema.model import Schema, merge

SCHEMA_TEXTS: dict[str, str] = {}
"""The JSON text of each module's schema, by the module's Python name, in order of definition."""

REGISTRATIONS: list[str] = []
"""The name of each registered module and entity type. The REPL can register a name again."""

revision = REGISTRATIONS.__len__
"""Return a number that changes whenever the program loads further definitions."""


def define_schema(module: str, text: str) -> None:
    """Register the schema of `module`, before it defines its entity types and workflows."""
    SCHEMA_TEXTS.pop(module, None)
    SCHEMA_TEXTS[module] = text
    REGISTRATIONS.append(module)


def call_schema_text(kind: str, name: str, member: str = "", signature: str = "") -> str:
    """Return the JSON text of a `call_schema` of this program, or "" if there is none."""
    return _call_schema_text(revision(), kind, name, member, signature)


@lru_cache(maxsize=4096)
def _call_schema_text(_version: int, *call: str) -> str:
    schema = call_schema(current_schema(), *call)
    return "" if schema is None else schema.to_json()


def current_schema() -> Schema:
    """Return the schema of all modules so far. It is the same object until one registers."""
    return _merged(tuple(SCHEMA_TEXTS.values()))


@lru_cache(maxsize=1)
def _merged(texts: tuple[str, ...]) -> Schema:
    return merge(map(Schema.from_json, texts))
