"""Request ids from the `Idempotency-Key` header (draft-ietf-httpapi-idempotency-key-header).

An id is `USER/KEY`. Stores keep ids across releases, so that format must never change: a retry that
arrives after an upgrade would take effect again.
"""

import re
from hashlib import sha256
from typing import Final
from urllib.parse import quote

from meshrt.web.http.request_parser import BadRequest, Request

_MAX_KEY: Final = 255
"""The length of the header `Idempotency-Key`.

Limit (web, characters): `HTTP.idempotency_key` stops the handler, and the server responds with 400.
"""

# With the key, this many characters stay well below the 512 bytes of an id.
_MAX_USER: Final = 128

# A string of RFC 9651, section 3.3.3, which the draft prescribes. Most clients omit the quotes.
_QUOTED: Final = re.compile(r'"((?:[^"\\]|\\["\\])*)"')

_VISIBLE: Final = re.compile(f"[!-~]{{1,{_MAX_KEY}}}")


def plain_key(request: Request) -> str | None:
    """Return the value of the header as it is, or None unless it is 1 to 255 visible characters."""
    # The values of a repeated header are joined with a space, so they do not match.
    field = request.head.fields.get("idempotency-key", "")
    return field if _VISIBLE.fullmatch(field) else None


def request_id(request: Request, user: str) -> str:
    """Return the id for the key of `request` and `user`. Raises `BadRequest`."""
    data = user.encode(errors="surrogatepass")
    # `quote` escapes `/` and `#`, so the first slash ends the user, and no name looks like a hash.
    scope = quote(data, safe=" @+:|=")
    if len(scope) > _MAX_USER:
        scope = f"#{sha256(data).hexdigest()}"
    return f"{scope}/{_client_key(request.header('Idempotency-Key'))}"


def _client_key(field: str | None) -> str:
    """Return the key in the value of the header, without quotes. Raises `BadRequest`."""
    if field is None:
        raise _invalid("is missing. Send a unique value, such as a UUID, and repeat it in a retry")
    if not (field.isascii() and field.isprintable()):
        raise _invalid("must contain only printable ASCII characters")
    if quoted := _QUOTED.fullmatch(field):
        key = re.sub(r"\\(.)", r"\1", quoted[1])
    elif "," in field:
        # The parser and proxies join the values of a repeated header with commas.
        raise _invalid("is repeated, or has a comma outside of quotes")
    elif '"' in field:
        raise _invalid("is not a valid quoted string")
    else:
        key = field
    if not key:
        raise _invalid("is empty")
    if len(key) > _MAX_KEY:
        raise _invalid(f"has {len(key)} characters, but the limit is {_MAX_KEY}")
    return key


def _invalid(problem: str) -> BadRequest:
    return BadRequest(f"the header Idempotency-Key {problem}")
