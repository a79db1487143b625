"""Digests of field types, with which builds detect different types of the same name."""

import base64
import hashlib
from collections.abc import Mapping

from meshc.types.terms.print import show_parts
from meshc.types.terms.term import TVar, Type

_DIGEST_LENGTH = 6
"""The length of a digest in base64 characters. It is long enough to avoid accidental collisions,
and short because it is sent with every value.
"""


def digest(variables: tuple[TVar, ...], fields: Mapping[str, Type]) -> str:
    """Return a digest of the names and types of `fields`, or "" if there are none.

    `variables` are the parameters of the enclosing type. A type that a field mentions contributes
    only its name, because its values carry their own digests.
    """
    if not fields:
        return ""
    hashed = hashlib.sha256(show_parts(variables, fields).encode()).digest()
    return base64.urlsafe_b64encode(hashed)[:_DIGEST_LENGTH].decode()
