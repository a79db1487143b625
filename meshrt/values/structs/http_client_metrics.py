"""`HttpClientMetrics`: the result of `Http.metrics`."""

from meshrt.values.adt import Struct
from meshrt.values.slots import alias_of


class HttpClientMetrics(Struct):
    """The counters of the HTTP client. The constructor takes the fields in order."""

    __slots__ = (
        *("requests", "in_flight", "cancellations", "timeouts", "response_bytes"),
        *("dns_micros", "connect_micros", "tls_micros", "first_byte_micros", "total_micros"),
        *("dns_failures", "connect_failures", "tls_failures"),
    )

    mesh_type = "HttpClientMetrics"
    mesh_name = "HttpClientMetrics"
    mesh_types = ("Int",) * len(__slots__)
    mesh_derives = frozenset({"Eq", "Hash", "Debug"})

    def __init__(self, *counts: int) -> None:
        for name, count in zip(self.__slots__, counts, strict=True):
            setattr(self, alias_of(name), count)
