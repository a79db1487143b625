"""Source names of entity types and handlers, for messages. All other code uses stored names."""

from typing import Final

SOURCE_NAMES: Final[dict[tuple[str, str], str]] = {}
"""The source names, by stored type and handler. For the type itself, the handler is empty."""


def type_title(type: str) -> str:
    """Return the name of an entity type in a message, such as `Account`."""
    return SOURCE_NAMES.get((type, ""), type).removeprefix("Main.")


def handler_name(type: str, handler: str) -> str:
    """Return the name of a handler's client function in the source."""
    return handler and SOURCE_NAMES.get((type, handler), handler)


def handler_title(type: str, handler: str) -> str:
    """Return the name of a handler in a message, such as `Account.balance`."""
    return f"{type_title(type)}.{handler_name(type, handler)}".rstrip(".")
