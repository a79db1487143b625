"""The classification of standard library functions for workflows.

A workflow's body is executed again after a restart, so the compiler checks what it calls
(`meshc.types.durable.determinism`). Each allowed function is listed here by name. A new function is
therefore non-deterministic until it has been reviewed and added. Compiled programs do not import
this module.

A function is deterministic if its result depends only on its arguments and on the functions that it
is given, and if repeating it has no visible effect. Two dependencies on the installation are
accepted: the time zone database, and the last bit of the results of the C math library.
"""

from enum import Enum
from typing import Final


class Determinism(Enum):
    """The behaviour of a function in a workflow. The value is the note in its documentation."""

    DETERMINISTIC = ""
    MUTED = "The body of a workflow may call it. It writes nothing during a replay."
    RECORDED = "The body of a workflow may call it. A replay takes its outcome from the journal."
    BODY_ONLY = "Only the body of a workflow may call it."
    STEP_ONLY = "Only a step may call it."
    BODY_OR_STEP = "Only a step or the body of a workflow may call it."
    NON_DETERMINISTIC = "Not allowed in the body of a workflow. Call it in a step."


# The names in each module, where "" is the prelude. A name includes all its overloads.
_DETERMINISTIC: Final = {
    "": "compare filter head map panic reduce tail",
    "Add": "add",
    "Base64": "decode decode_url encode encode_url",
    "Bytes": """at concat empty from_base58 from_base64 from_hex from_list from_utf8 get gunzip gzip
        length read_u16_be read_u16_le read_u32_be read_u32_le read_u64_be read_u64_le read_uint_le
        repeat secure_equals slice to_base58 to_base64 to_hex to_list to_string to_utf8 write_u16_be
        write_u32_be write_u64_be write_uint_le""",
    "Changeset": """cast cast_with_types changes errors get_change get_error valid validate_format
        validate_inclusion validate_length validate_number validate_required""",
    "Checked": "abs add div mul mul_div rescale sub",
    "Crypto": """hmac_sha256 hmac_sha512 secure_compare sha256 sha256_hex sha512 sha512_hex
        verify_password""",
    "Csv": "encode parse rows",
    "DateTime": """add add_months day diff format from_iso8601 from_unix_ms from_unix_secs hour
        is_after is_before minute month new offset parse second to_iso8601 to_unix_ms to_unix_secs
        truncate weekday year""",
    "Debug": "inspect",
    "Decimal": "div format from round to_float to_int",
    "Display": "to_string",
    "Div": "div",
    "Duration": "millis seconds",
    "Eq": "eq",
    "Expr": """add alias call case case_when coalesce column div eq excluded fn_call gt gte label lt
        lte mul neq null sub value""",
    "Float": "format from round to_int to_string",
    "Group": "of",
    "Gzip": "decode encode",
    "Hash": "hash",
    "Hex": "decode encode",
    "Html": "escape",
    "Http": "retry_class",
    "Int": """bit_and bit_not bit_or bit_xor format from_base modulo pow shift_left shift_right
        to_base to_float to_string""",
    "Iter": """all any chunk collect count enumerate filter find flat_map from iterate map next
        reduce skip sum take take_while zip""",
    "Iterable": "iter",
    "Iterator": "next",
    **dict.fromkeys(
        ("Json", "JSON"),
        """array_get array_length as_bool as_float as_int as_string decode encode encode_bool
        encode_int encode_list encode_map encode_string find get get_nested is_null is_string
        object_get parse pretty""",
    ),
    "List": """all any append at chunk collect concat contains count dedup drop drop_while enumerate
        filter filter_map find find_index find_map flat_map flatten frequencies get group_by head
        index_of is_empty join last length map max max_by min min_by new nth partition prepend
        reduce repeat reverse set slice sort sort_by sum tail take take_while uniq uniq_by unzip
        windows zip""",
    "Map": """collect contains delete filter find from_list get get_or has_key is_empty keys
        map_values merge merge_with new put size take to_list update values""",
    "Math": """abs acos asin atan atan2 ceil clamp cos e exp floor log log10 log2 max min pi pow
        round sin sqrt tan""",
    "Mod": "mod",
    "Monotonic": "elapsed",
    "Mul": "mul",
    "Name": "of",
    "Neg": "neg",
    "Not": "not",
    "Option": "and_then expect filter is_none is_some map ok_or or_else unwrap unwrap_or",
    "Ord": "compare lt",
    "Orm": "build_delete build_insert build_select build_update",
    "Path": "basename dirname extension join",
    "Pg": """cast crypt gen_salt int jsonb jsonb_contains plainto_tsquery text timestamptz
        to_tsvector ts_rank tsvector_matches uuid""",
    "Query": """fragment from group_by group_by_raw having join join_as limit offset order_by
        order_by_raw select select_avg select_count select_count_field select_expr select_exprs
        select_max select_min select_raw select_sum where where_between where_expr where_in
        where_not_in where_not_null where_null where_op where_or where_raw where_sub""",
    "Queue": "is_empty new peek pop push size try_pop",
    "Random": "next_int next_unit_ppm",
    "Range": "filter is_empty length map new step to_list",
    "Regex": "captures captures_all compile escape find_all is_match replace replace_with split",
    "Result": "all and_then expect is_err is_ok map map_err ok or_else unwrap unwrap_or",
    "Set": """add collect contains difference from_list insert intersection is_empty is_subset new
        remove size to_list union""",
    "Signal": "of",
    "Sql": "from_bytes from_datetime from_option null to_bytes to_datetime to_option",
    "Stream": "of",
    "String": """at capitalize chars codes collect contains count ends_with from from_codes index_of
        is_alpha is_digit is_empty is_space join length lines pad_end pad_start remove_prefix
        remove_suffix repeat replace reverse slice split split_once starts_with to_bytes to_decimal
        to_float to_int to_lower to_upper trim trim_end trim_start words""",
    "Sub": "sub",
    "Tuple": "first nth second size",
    **dict.fromkeys(
        ("U64", "U128", "I128"), "add compare divide multiply parse subtract to_int to_string"
    ),
    "Url": "decode decode_query encode encode_query parse",
    "Workflow": "handle",
}
_TABLES: Final = {
    Determinism.DETERMINISTIC: _DETERMINISTIC,
    Determinism.MUTED: {
        "": "print println",
        "IO": "eprintln inspect puts",
        "Log": "debug error info warning",
        "Sim": "note sometimes",
    },
    Determinism.RECORDED: {
        "Service": "attempt",
        "Workflow": "await cancel schedule signal start status try_cancel try_signal unschedule",
    },
    Determinism.BODY_ONLY: {
        "Workflow": """accept_arguments accept_duration attempt commit deprecate_patch now
            on_failure patched receive sleep"""
    },
    Determinism.STEP_ONLY: {"Workflow": "attempt_number idempotency_key retry transaction"},
    Determinism.BODY_OR_STEP: {"Workflow": "emit id"},
}

CLASSIFIED: Final = {
    f"{module}.{name}" if module else name: determinism
    for determinism, modules in _TABLES.items()
    for module, names in modules.items()
    for name in names.split()
}
"""The class of each function that has one, by its qualified name without an arity."""


def determinism_of(name: str) -> Determinism:
    """Return the class of the function with this name in `meshrt.library.functions.LIBRARY`."""
    return CLASSIFIED.get(name.partition("/")[0], Determinism.NON_DETERMINISTIC)
