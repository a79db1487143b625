"""Sample values of the types in `LIBRARY_TYPES`."""

from typing import Any

from meshrt.cluster.remote.remote_pid import RemotePid
from meshrt.cluster.terms.codec import PidTriple
from meshrt.library.types import LIBRARY_TYPES
from meshrt.process.behaviours.channel import Channel, Policy
from meshrt.process.observe.metrics import Metric
from meshrt.regex.pattern import Regex
from meshrt.sql.changeset import Changeset
from meshrt.sql.expression import Expression
from meshrt.sql.query import Query
from meshrt.sql.sqlite.database import Database
from meshrt.values import (
    LESS,
    Atom,
    List,
    Map,
    Ok,
    Queue,
    Range,
    Set,
    Some,
)
from meshrt.values.call_error import Crashed
from meshrt.values.collections.iter import Iter
from meshrt.values.db_value import Null
from meshrt.values.decimal import decimal_of
from meshrt.values.frame import Text
from meshrt.values.name_error import Taken
from meshrt.values.stream_event import Emitted
from meshrt.values.structs import continuity
from meshrt.values.structs.bootstrap_status import BootstrapStatus
from meshrt.values.structs.bytes_error import BytesError
from meshrt.values.structs.form_part import FormPart
from meshrt.values.structs.http_client_metrics import HttpClientMetrics
from meshrt.values.structs.http_response import HttpBytesResponse, HttpResponse
from meshrt.values.structs.typed_names import Group, Name
from meshrt.values.structs.workflows import Run, RunStatus, ScheduleInfo, Signal, Stream
from meshrt.values.structs.ws_message import WsMessage
from meshrt.values.wide_integers import I128, U64, U128
from meshrt.values.workflow_error import Blocked
from meshrt.values.workflow_state import Queued
from meshrt.web.http.request_parser import Head, Request
from meshrt.web.http.response import Response
from meshrt.web.http.routes import Router
from meshrt.web.websocket.options import Options

EMPTY = Map.from_pairs([])
VALUES: dict[str, Any] = {
    "String": "a",
    "List": List.adopt([1]),
    "Map": Map.from_pairs([("a", 1)]),
    "Set": Set.from_iterable([1]),
    "Range": Range(1, 3),
    "Queue": Queue(List.adopt([1])),
    "Tuple": (1, "a"),
    "Int": 1,
    "Float": 1.5,
    "Bool": True,
    "Decimal": decimal_of("1.50"),
    "U64": U64(2**64 - 1),
    "U128": U128(2**128 - 1),
    "I128": I128(-(2**127)),
    "Option": Some(1),
    "Result": Ok(1),
    "Iter": Iter(iter([1])),
    "Regex": Regex("a", ""),
    "Atom": Atom("a"),
    "Ordering": LESS,
    "CallError": Crashed("a"),
    "NameError": Taken,
    "Name": Name("a", "Int"),
    "Group": Group("a", "Int"),
    "WorkflowError": Blocked("a"),
    "RunState": Queued,
    "RunStatus": RunStatus(Queued, "", "", 0),
    "ScheduleInfo": ScheduleInfo("a", "Main.sync", "0 * * * *", "UTC", 0),
    "Run": Run("Main.a", "a", "Int"),
    "Signal": Signal("a", "Int"),
    "Stream": Stream("a", "Int"),
    "DbValue": Null,
    "Frame": Text("a"),
    "StreamEvent": Emitted(1),
    "Json": "{}",
    "Bytes": b"a",
    "BytesError": BytesError("a"),
    "DateTime": 1,
    "Response": Response(200, ""),
    "Router": Router(),
    "WsOptions": Options(),
    "HttpResponse": HttpResponse(200, "", EMPTY),
    "HttpBytesResponse": HttpBytesResponse(200, b"", EMPTY),
    "SqliteConn": Database(":memory:"),
    "Metric": Metric("gauge", "a", ""),
    "Query": Query("a"),
    "Expr": Expression("a"),
    "Changeset": Changeset(EMPTY, EMPTY, EMPTY),
    "HttpClientMetrics": HttpClientMetrics(*range(13)),
    "WsMessage": WsMessage("text", b"a", 0, ""),
    "FormPart": FormPart("a", Some("a.txt"), "text/plain", b""),
    "BootstrapStatus": BootstrapStatus("standalone", "", "", 0),
    "Pid": RemotePid(PidTriple("a@h", 1, 2), None),
    "Channel": Channel(1, 0, Policy.REJECT_NEWEST),
    "Request": Request(Head("GET", "/"), None),
    **{
        cls.mesh_name: cls(*cls.mesh_fields)
        for cls in (
            continuity.ContinuityRecord,
            continuity.ContinuityAuthorityStatus,
            continuity.ContinuitySubmitDecision,
        )
    },
}
OF_RUNNING_PROGRAMS = {"PgConn", "PoolHandle", "Watch"}
OF_ANY_CLASS = {name for name, type_ in LIBRARY_TYPES.items() if not type_.classes}
