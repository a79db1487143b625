"""The base class of all AST nodes."""

from meshc.records import dataclass
from meshc.source import Span


@dataclass(slots=True, eq=False)
class Node:
    span: Span
