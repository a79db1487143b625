"""The collector's URL and headers, and the protection of the credentials in them.

The OpenTelemetry SDK and urllib3 quote these values in their log messages. Invalid values are
therefore rejected before the SDK reads them, and the messages of the export are redacted.
"""

import logging
import re
from typing import Final
from urllib.parse import unquote

from meshrt.system import settings
from meshrt.system.redaction import redact
from meshrt.system.settings import InvalidSetting, Text
from meshrt.system.tracing_switch import ENDPOINT_VARIABLES

EXPORT_THREAD: Final = "mesh-traces"
"""The name of the thread that sends requests to the collector."""

# A `#`, or an `@` after the host, usually belongs to a password that is not percent-encoded.
_URL: Final = re.compile(
    r"https?://(?:[^\s/?#\\\[\]]*@)?(?:[\w.-]+|\[[\w:.%]+\])(?::(?P<port>[0-9]{0,5}))?"
    r"(?:[/?][^\s@#]*)?"
)
# The format that the SDK accepts. A value is printable ASCII without `"`, `;` and a backslash.
_HEADER: Final = re.compile(r"[\w!#$&'*+.^`|~-]+[ \t]*=[ \t]*(?P<value>[ !#-:<-\[\]-~]*)", re.ASCII)
# The characters that HTTP allows in a value (RFC 9110, section 5.5).
_DECODED_VALUE: Final = re.compile(r"[\t -~\x80-\xff]*")


def endpoint_variable() -> Text:
    """Return the variable that names the collector."""
    return _first_set(*ENDPOINT_VARIABLES)


def traces_url() -> str:
    """Return the URL that receives the spans. Raises `InvalidSetting`, which does not quote it."""
    variable = endpoint_variable()
    url = variable.get()
    match = _URL.fullmatch(url)
    if match is None or int(match["port"] or 0) > 65535:
        advice = ". Percent-encode the special characters of a password" if "@" in url else ""
        raise InvalidSetting(f"{variable} must be a URL, such as http://localhost:4318{advice}")
    if variable is settings.OTEL_EXPORTER_OTLP_TRACES_ENDPOINT:
        return url
    base, separator, query = url.partition("?")
    return f"{base.removesuffix('/')}/v1/traces{separator}{query}"


def headers() -> str:
    """Return the request headers as `NAME=VALUE,…`. Raises `InvalidSetting`, which quotes none."""
    variable = _first_set(
        settings.OTEL_EXPORTER_OTLP_TRACES_HEADERS, settings.OTEL_EXPORTER_OTLP_HEADERS
    )
    for number, entry in enumerate(map(str.strip, variable.get().split(",")), 1):
        match = _HEADER.fullmatch(entry)
        if entry and not (match and _DECODED_VALUE.fullmatch(unquote(match["value"]).strip())):
            raise InvalidSetting(
                f"entry {number} of {variable} is invalid. Use NAME=VALUE, separated by commas, "
                "with percent-encoded values, such as X-Team=web%20shop"
            )
    return variable.get()


def check_protocol() -> None:
    """Raise `InvalidSetting` unless the protocol is OTLP over HTTP."""
    variable = _first_set(
        settings.OTEL_EXPORTER_OTLP_TRACES_PROTOCOL, settings.OTEL_EXPORTER_OTLP_PROTOCOL
    )
    if variable.get() not in ("", "http/protobuf"):
        raise InvalidSetting(
            f"{variable} must be http/protobuf, which collectors accept on port 4318"
        )


def _first_set(specific: Text, general: Text) -> Text:
    return specific if specific.is_set() else general


def redact_export_logs(exporter_logger: str) -> None:
    """Redact the records that `EXPORT_THREAD` sends to `exporter_logger` and urllib3's loggers.

    A filter on the logger also protects the handlers of a Python host, which do not redact.
    """
    for name in (exporter_logger, "urllib3.connection", "urllib3.connectionpool"):
        logging.getLogger(name).addFilter(_redact_record)


def _redact_record(record: logging.LogRecord) -> bool:
    if record.threadName == EXPORT_THREAD:
        # The entire query is hidden, because a collector can use any name for its key.
        record.msg, record.args = re.sub(r"\?\S+", "?***", redact(record.getMessage())), ()
    return True
