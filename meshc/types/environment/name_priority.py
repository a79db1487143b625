"""Name resolution priority between the standard library and user definitions.

User-defined functions and types always shadow the standard library. The functions listed here are
those of the original Mesh and its manual. As they do there, they take priority over user-defined
methods and variants. All other library functions have the lowest priority, so adding one never
changes the meaning of an existing program.
"""

_FIRST: dict[str, str] = {
    "": "println print panic compare map filter reduce head tail",
    "Add": "add",
    "Base64": "encode encode_url decode decode_url",
    "Changeset": "cast cast_with_types validate_required validate_length validate_format "
    "validate_inclusion validate_number valid errors changes get_error get_change",
    "Continuity": "submit submit_declared_work status authority_status mark_completed "
    "acknowledge_replica",
    "Crypto": "sha256 sha512 hmac_sha256 hmac_sha512 secure_compare uuid4",
    "DateTime": "utc_now from_iso8601 to_iso8601 from_unix_ms from_unix_secs to_unix_ms "
    "to_unix_secs add diff is_before is_after",
    "Debug": "inspect",
    "Display": "to_string",
    "Div": "div",
    "Env": "get get_int args",
    "Eq": "eq",
    "Expr": "column value null fn_call call add sub mul div eq neq lt lte gt gte case_when case "
    "coalesce excluded label alias",
    "File": "read write append exists delete rename",
    "Float": "to_int from to_string",
    "Global": "register whereis unregister",
    "HTTP": "router route on_get on_post on_put on_delete use clustered serve serve_tls "
    "response response_with_headers get post",
    "Hash": "hash",
    "Hex": "encode decode",
    "Http": "build header body json query timeout send client send_with client_close stream "
    "stream_bytes cancel",
    "IO": "read_line eprintln puts",
    "Int": "to_string to_float",
    "Iter": "from map filter take skip enumerate zip count sum any all find reduce collect",
    "Iterable": "iter",
    "Iterator": "next",
    "JSON": "parse encode encode_string encode_int encode_bool encode_map encode_list get "
    "get_nested",
    "Job": "async await await_timeout map",
    "Json": "parse encode encode_string encode_int encode_bool encode_map encode_list get "
    "get_nested",
    "List": "new length append concat head tail last get nth reverse map filter reduce sort "
    "find any all contains zip enumerate flat_map flatten take drop collect",
    "Map": "new put get has_key contains delete size keys values to_list from_list merge collect",
    "Math": "pi abs min max pow sqrt floor ceil round",
    "Migration": "create_table drop_table add_column drop_column rename_column create_index "
    "drop_index execute",
    "Mod": "mod",
    "Mul": "mul",
    "Neg": "neg",
    "Node": "start start_from_env connect self list monitor spawn spawn_link",
    "Not": "not",
    "Ord": "lt compare",
    "Orm": "build_select build_insert build_update build_delete",
    "Pg": "connect close execute query query_as begin commit rollback transaction cast jsonb int "
    "text uuid timestamptz gen_salt crypt to_tsvector plainto_tsquery ts_rank "
    "tsvector_matches jsonb_contains create_extension create_range_partitioned_table "
    "create_gin_index create_daily_partitions_ahead list_daily_partitions_before "
    "drop_partition",
    "Pool": "open close checkout checkin execute query query_as",
    "Process": "register whereis monitor demonitor exit",
    "Query": "from where where_op where_in where_not_in where_null where_not_null where_between "
    "where_or where_expr where_raw where_sub select select_raw select_expr select_exprs "
    "select_count select_count_field select_sum select_avg select_min select_max join join_as "
    "group_by group_by_raw having order_by order_by_raw limit offset fragment",
    "Queue": "new push pop peek size is_empty",
    "Range": "new to_list map filter length",
    "Regex": "compile is_match captures replace split",
    "Repo": "all one get get_by count exists preload insert insert_expr update update_where "
    "update_where_expr delete delete_where delete_where_returning insert_or_update "
    "insert_or_update_expr query_raw execute_raw transaction insert_changeset "
    "update_changeset",
    "Request": "method path body header query param",
    "Set": "new add insert remove contains size union intersection difference to_list from_list "
    "collect",
    "Sqlite": "open close execute query begin commit rollback",
    "String": "length slice contains starts_with ends_with trim trim_start trim_end to_upper "
    "to_lower replace split join to_int to_float from collect",
    "Sub": "sub",
    "Test": "assert assert_eq assert_ne assert_raises mock_actor",
    "Timer": "sleep send_after",
    "Tuple": "first second nth size",
    "Ws": "serve serve_tls send join leave broadcast broadcast_except",
}
_FIRST_NAMES = frozenset(
    f"{module}.{name}" if module else name
    for module, names in _FIRST.items()
    for name in names.split()
)

# Each of these shares its method name with a built-in trait or a collection. As a candidate for a
# receiver of unknown type, it would change the inferred types and the code of other programs.
_NEED_KNOWN_RECEIVER = ("Bytes.get", "Iter.next", "U64.", "U128.", "I128.")


def needs_known_receiver(function: str) -> bool:
    """Return whether this standard library function is a method only of a known type."""
    return function.startswith(_NEED_KNOWN_RECEIVER)


def is_low_priority(function: str) -> bool:
    """Return whether all user definitions take priority over this standard library function.

    `function` is a qualified name with an optional arity (`String.lines`, `DateTime.format/3`).
    """
    return function.partition("/")[0] not in _FIRST_NAMES


def is_low_priority_module(module: str) -> bool:
    """Return whether a variant with this name takes priority over the library module or type."""
    return module not in _FIRST
