"""Checks of the recorded schemas, and of the pages of rows that the check of a build reads."""

from collections.abc import Collection
from typing import Any

from meshrt.durable.store.conformance.checking import expect, expect_between
from meshrt.durable.store.conformance.nodes import Node, Nodes
from meshrt.durable.store.conformance.rows import (
    entry,
    expire,
    message,
    page,
    request,
    run_row,
    state,
    tombstone,
)
from meshrt.durable.store.queries import row_pages, schema_table
from meshrt.durable.store.queries.schema_table import SchemaRow


async def check_schema_is_recorded_only_at_the_current_version(nodes: Nodes) -> None:
    store = (await nodes.join_two())[0].store
    old = SchemaRow("old", "{'é\\\"}", 2**32 - 1)
    new = SchemaRow("new", "{}", 0)
    expect(await schema_table.read_index(store), [(0, "", 0, "", 0)])
    expect(await schema_table.record(store, 0, 1, old._replace(schema=""), 6, {"old": ""}), True)
    expect(await schema_table.record(store, 1, 1, old, 7, {"old": "a"}), True)
    expect(await schema_table.record(store, 1, 2, new, 8, {"new": "", "old": "late"}), False)
    expect(await schema_table.read_index(store), [(2, "old", 7, "a", 1)])
    expect(await schema_table.member_digests(store), {1: "old", 2: ""})
    expect(await schema_table.record(store, 2, 1, new, 8, {"new": "b", "old": "c"}), True)
    expect(
        sorted(await schema_table.read_index(store)), [(3, "new", 8, "b", 1), (3, "old", 7, "c", 0)]
    )
    expect(await schema_table.read(store, ["old", "missing"]), [old])


async def _read(
    node: Node, rows: row_pages.RowSet, names: Collection[str] = (), parts: Collection[str] = ("",)
) -> list[Any]:
    """Return the rows of all pages."""
    pages = [row_pages.Page()]
    while len(pages) == 1 or pages[-1].end:
        expect_between(len(pages), 1, 10)
        pages.append(
            await row_pages.read_page(
                node.store, rows, "Cart", pages[-1].end, set(names), set(parts)
            )
        )
    return sorted(row for each in pages for row in each.rows)


async def check_pages_of_states_have_the_rows_with_a_name_or_a_part(nodes: Nodes) -> None:
    node = await nodes.join(1)
    # The first state fills a page.
    rows = [
        state(b"", bytes(300_000)),
        state(b"a", b"\0\xff caf\xc3\xa9"),
        state(b"b")._replace(state_type="Old"),
    ]
    await node.apply(states=[*rows, tombstone(b"c"), rows[1]._replace(type="Other")])
    expect(await _read(node, row_pages.states()), rows)
    expect(await _read(node, row_pages.states(), ["Old"], ["café", "missing"]), rows[1:])


async def check_pages_have_the_selected_messages_requests_and_runs(nodes: Nodes) -> None:
    node = await nodes.join(1)
    value = entry(0, key=b"z")._replace(stream="uid/stream text")
    result = entry(0, key=b"z")._replace(stream="0" * 32 + "/result")
    own = [message(b"own", due)._replace(handler="(own)") for due in (0, 1)]
    await node.apply(
        messages=[message(b"cast"), message(b"timer", 1), *own],
        requests=[request(b"expired"), request(b"valid")],
        states=[state(b"k"), state(b"z")],
        journal=[entry(0), entry(0, key=b"z"), value, result],
        pages=[page(1, key=b"large")],
        runs=[run_row(), run_row(b"z", "completed")],
    )
    await expire(node.store, b"expired")
    for sets, expected in [
        (row_pages.messages_except("(own)"), [b"cast", b"timer"]),
        (row_pages.messages_of("(own)"), [b"own", b"own"]),
    ]:
        expect([row.arguments for rows in sets for row in await _read(node, rows)], expected)
    for with_expired, expected in (True, [b"expired", b"valid"]), (False, [b"valid"]):
        rows = row_pages.request_rows(with_expired=with_expired)
        expect([row.id for row in await _read(node, rows)], expected)
    found = [await _read(node, rows) for rows in row_pages.runs_except(["completed"])]
    expect(found, [[state(b"k")], [entry(0)]])
    expect(await _read(node, row_pages.state_pages()), [page(1, key=b"large")])
    expect(await _read(node, row_pages.stream_rows()), [value])
    expect(await _read(node, row_pages.result_rows()), [result])
