"""The charset that a `Content-Type` header names."""

import codecs
import re
from typing import Final

# The parser in `email`, which `httpx2` uses, takes quadratic time on hostile headers. The first
# alternative skips the quoted value of another parameter. Names have at most 40 characters
# (RFC 2978, section 2.3).
_CHARSET: Final = re.compile(
    r'"(?>[^"\\]|\\.)*+"?|;[ \t]*+charset[ \t]*+=[ \t]*+["\']?([\w.:+-]{1,40})', re.I | re.ASCII
)

# Python's text codecs that are not charsets of the web. Some take quadratic time, and some produce
# lone surrogates.
_NOT_CHARSETS: Final = frozenset(
    {
        "idna",
        "punycode",
        "undefined",
        "unicode-escape",
        "raw-unicode-escape",
        "utf-7",
        "mbcs",
        "oem",
    }
)


def find_codec(content_type: str) -> str:
    """Return the name of Python's codec for a body. A missing or unknown charset means UTF-8."""
    label = next(filter(None, _CHARSET.findall(content_type)), "utf-8")
    try:
        info = codecs.lookup(label)
    except LookupError:
        return "utf-8"
    # Codecs such as `hex` and `zlib` do not produce text.
    is_charset = info._is_text_encoding and info.name.replace("_", "-") not in _NOT_CHARSETS
    return info.name if is_charset else "utf-8"
