"""Recognition of secrets outside URLs: by their name or by their form.

`redaction` imports this module only for text that has one of its `_CLUES`. Every search takes time
that is linear in the length of the text.
"""

import re
from typing import Final

# These names are secret in any context. They may have any prefix, as in `PGPASSWORD`.
_STRONG: Final = (
    r"password|passwd|passphrase|secret|authorization"
    r"|(?:api|access|account|private|secret|signing|encryption)[_-]?key"
)
# These also occur in prose, as in `unexpected token: end`.
_WEAK: Final = r"token|cookie|credentials?|pwd|(?<![a-z-])pass|(?<![a-z])auth"
_NAME: Final = rf"(?:(?:{_STRONG})(?:s|\d|[_-]\w{{1,30}}+)?|{_WEAK})"

# The start of an option, up to the secret part of its name.
_OPTION: Final = r"--(?<![\w-]--)[\w-]{0,30}?"

_QUOTE: Final = r"""\\{0,7}+["']"""
# A string, which may be escaped inside another one, wrapped as in `Some("…")`, or cut off.
_STRING: Final = (
    rf"(?:\w{{1,30}}+\(){{0,2}}b?(?P<quote>{_QUOTE})"
    r"(?P<secret>(?>(?P=quote){2}|(?!(?P=quote))(?:\\{3}.|\\.|.))++)"
)
# Values that are certainly not secrets: placeholders, constants, types and calls in source code.
_HARMLESS: Final = (
    r"(?:\$\d{1,3}|\?|%s|None|null|true|false|String|str)(?![^\s,;)\]}])"
    rf"""|\$\{{|[=:]\s|>|(?:\w{{1,30}}+\(){{0,2}}b?{_QUOTE}|[a-z_.]{{1,60}}+[(\[](?![^\s"')\]])"""
)
# A bracketed group, or a word. Punctuation belongs to the word unless it is a separator.
_WORD: Final = (
    rf"(?!{_HARMLESS})(?P<secret>[(\[{{][^)\]}}\n]*+\S?|(?>"
    r"""(?![,;&]["']?[\w.-]{1,40}+["']?[=:]|\\[rn]|\\?["'`,;)\]}]{1,4}+[.:]?(?:\s|$))\S)++)"""
)
# A word that is unlikely to be prose, a path or a counter, such as a fencing token.
_RANDOM: Final = r"(?=[^\s/]\S{7})(?=[^\s\d]{0,40}+\d)(?=[^\sa-z]{0,40}+[a-z])"

QUOTED: Final = re.compile(
    # A field, a member or a keyword argument. An option. `CREATE ROLE … PASSWORD '…'`.
    rf"(?i)(?:{_NAME}(?:{_QUOTE})? *+(?:=>|[:=]) *+|{_OPTION}{_NAME} |password (?=')"
    # A pair, such as a header. An option in a list of arguments.
    rf"|(?:\(b?{_QUOTE}|{_QUOTE}--)[\w-]{{0,30}}?{_NAME}{_QUOTE}, *+){_STRING}"
)
"""A string after a secret name. As in all patterns, the group `secret` is the part to hide."""

UNQUOTED: Final = tuple(
    map(
        re.compile,
        (
            r"PRIVATE KEY-----(?>\s|\\n)*+(?P<secret>(?>[^-\"']|-(?!----))++)",
            r"(?i)mesh_token_(?P<secret>[\w-]{8}[\w.-]*+)",
            # A JSON Web Token (RFC 7519).
            r"(?<![\w-])eyJ[\w-]++\.(?P<secret>[\w-]++\.[\w-]*+)",
            rf"(?i)bearer(?: |%20)(?:{_RANDOM}|(?=\w{{20}}))(?P<secret>[\w.~+/=-]++)",
            # The value of a header, or of a variable in a dump of the environment, may have spaces.
            r"(?i)(?:authorization: *+|cookie: *+(?=[\w.-]{1,80}+=))"
            rf"""(?!{_HARMLESS})(?P<secret>(?>(?!\\[rn]|["'`](?:[)\]}}]|$))[^\r\n])++)""",
            rf"(?m)^(?:export )?[A-Z\d_]{{0,60}}?(?=[A-Z])(?i:{_NAME})="
            rf"(?!{_HARMLESS})(?P<secret>.++)",
            # This skips a path or a function before a message, as in `Crypto.verify_password: …`.
            r"(?i)(?:/[\w.-]++|(?-i:\b[A-Z])\w{0,40}+\.\w{1,60}+): "
            rf"|(?:(?:{_STRONG})(?:: *+| ++= *+)|{_OPTION}(?:{_STRONG}) "
            rf"|(?:{_STRONG})(?:s|\d|[_-]\w{{1,30}}+)?(?:=|{_QUOTE} *+: *+)"
            rf"|(?:{_WEAK})(?:=|{_QUOTE} *+: *+)(?!\d{{1,20}}+(?!\w))"
            rf"|(?:(?:{_WEAK})(?:: *+| ++= *+)|{_OPTION}(?:{_WEAK}) ){_RANDOM}){_WORD}",
            rf"(?i)<\w{{0,30}}?{_NAME}>(?P<secret>[^<\n]++)(?=</)",
            # A percent-encoded URL or parameter, and a parameter after an escaped `&`.
            r"(?i)%2F%2F(?P<secret>(?:(?!%2F%2F)[^\s&/\"'])+)%40",
            rf"(?i)(?:{_NAME}%3D|\\u0026(?:sig|[\w-]{{0,30}}?(?:signature|key))=)"
            r"(?P<secret>(?>(?!%26|\\u0026)[^\s&\"'])++)",
        ),
    )
)
"""All other secrets that the text itself reveals as such."""
