"""The checks of the shop's soak test detect planted violations."""

from typing import Any

import pytest

from samples.shop.invoice_page import render
from tests.soak.ledger import Charge, Ledger, store_levels_off
from tests.soak.members import Failed

FIRST, SECOND = ([{"product": "assam", "serial": serial}] for serial in (1, 2))
PAID = Charge("ann.1", "ann", 950)


@pytest.fixture
def ledger() -> Ledger:
    ledger = Ledger()
    ledger.acknowledge("ann", FIRST, retained=90)
    return ledger


def stock(**changes: Any) -> list[dict[str, Any]]:
    return [{"product": "assam", "shelf": {"serials": [2, 3], "reserved": 0, "sold": 1} | changes}]


def test_correct_history_passes(ledger: Ledger) -> None:
    ledger.acknowledge("ann", FIRST, retained=95)
    ledger.audit(["ann"], {"ann": FIRST}, now=10)
    ledger.audit(["ann"], {}, now=91)
    ledger.balance(stock())


@pytest.mark.parametrize("listed", [{}, {"ann": SECOND}])
def test_lost_order_fails(ledger: Ledger, listed: dict[str, Any]) -> None:
    ledger.audit(["ann"], {"ann": FIRST}, now=10)
    with pytest.raises(Failed, match="lost: order ann"):
        ledger.audit(["ann"], listed, now=89)


def test_order_that_no_audit_found_fails(ledger: Ledger) -> None:
    ledger.audit(["ann"], {}, now=91)
    with pytest.raises(Failed, match="before any audit"):
        ledger.balance(stock())


def test_doubled_order_fails(ledger: Ledger) -> None:
    with pytest.raises(Failed, match=r"doubled: .* ann and bob"):
        ledger.audit(["ann"], {"ann": FIRST, "bob": FIRST}, now=10)
    with pytest.raises(Failed, match="doubled: order ann has a product twice"):
        ledger.acknowledge("ann", FIRST + SECOND, retained=90)


@pytest.mark.slow
def test_invoice_of_other_items_fails(ledger: Ledger) -> None:
    ledger.check_invoice("ann", render("ann", ["assam no. 1"], 950))
    with pytest.raises(Failed, match=r"order ann has .*<li>assam no\. 2"):
        ledger.check_invoice("ann", render("ann", ["assam no. 2"], 950))


def test_unacknowledged_order_fails(ledger: Ledger) -> None:
    ledger.audit(["ann"], {"ann": FIRST, "bob": SECOND}, now=10)
    with pytest.raises(Failed, match="never acknowledged"):
        ledger.balance(stock(serials=[3], sold=2))
    ledger.doubtful.add("bob")
    ledger.balance(stock(serials=[3], sold=2))


@pytest.mark.parametrize(
    "changes", [{"sold": 0}, {"sold": 2}, {"reserved": 1}, {"serials": [1, 2]}, {"serials": [3]}]
)
def test_stock_that_does_not_add_up_fails(ledger: Ledger, changes: dict[str, Any]) -> None:
    ledger.audit(["ann"], {"ann": FIRST}, now=10)
    with pytest.raises(Failed, match="assam"):
        ledger.balance(stock(**changes))


def test_growing_store_fails_but_a_sawtooth_after_warm_up_passes() -> None:
    store_levels_off("rows", [0, 300, 600, *[900, 1000, 1400] * 2])
    with pytest.raises(Failed, match="the store grows: rows from 400 to 700"):
        store_levels_off("rows", range(0, 900, 100))


def test_store_may_grow_only_in_proportion_to_the_load() -> None:
    sizes = [1000] * 6 + [1500] * 3
    store_levels_off("rows", sizes, load_factor=1.5)
    with pytest.raises(Failed, match="the store grows"):
        store_levels_off("rows", sizes, load_factor=1.1)


def test_refunded_charges_need_no_order(ledger: Ledger) -> None:
    ledger.audit(["ann"], {"ann": FIRST}, now=10)
    charges = [Charge("ann.0", "ann", 950), PAID, Charge("bob.1", "bob", 700)]
    ledger.reconcile(charges, {"ann.0", "bob.1"})


@pytest.mark.parametrize(
    ("charges", "refunded", "message"),
    [
        ([], [], r"has payments \[\]"),
        ([PAID], ["ann.1"], r"has payments \[\]"),
        ([PAID._replace(cents=900)], [], r"costs 950, but has payments \[900\]"),
        ([PAID, PAID._replace(payment="ann.2")], [], r"has payments \[950, 950\]"),
        ([PAID, PAID], [], "ann.1 was charged 2 times"),
        ([PAID, Charge("bob.1", "bob", 700)], [], "charged without an order: .'bob'"),
    ],
)
def test_wrong_payments_fail(
    ledger: Ledger, charges: list[Charge], refunded: list[str], message: str
) -> None:
    ledger.audit(["ann"], {"ann": FIRST}, now=10)
    with pytest.raises(Failed, match=message):
        ledger.reconcile(charges, refunded)


def reports(*entries: tuple[int, int]) -> list[dict[str, int]]:
    return [{"due_ms": seconds * 1000, "revenue": revenue} for seconds, revenue in entries]


@pytest.mark.parametrize(
    ("latest", "message"),
    [
        (reports((20, 0), (20, 0)), "more than once"),
        (reports((10, 950)), "more than once"),
        (reports((15, 0)), "not on the schedule"),
    ],
)
def test_extra_report_fails(ledger: Ledger, latest: list[dict[str, int]], message: str) -> None:
    ledger.record_reports(reports((10, 0)))
    with pytest.raises(Failed, match=message):
        ledger.record_reports(latest)


def test_missing_or_wrong_reports_fail(ledger: Ledger) -> None:
    ledger.audit(["ann"], {"ann": FIRST}, now=10)
    ledger.record_reports(reports((20, 950), (10, 0)))
    ledger.check_reports(seconds=30)
    with pytest.raises(Failed, match="only 2 of 6"):
        ledger.check_reports(seconds=60)
    ledger.record_reports(reports((30, 1900), (20, 950)))
    with pytest.raises(Failed, match="revenue of 1900, but it is 950"):
        ledger.check_reports(seconds=30)
