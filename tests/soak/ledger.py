"""The checks of the shop's soak test. They do no I/O, and raise `Failed` for a violation."""

import statistics
from collections import Counter, defaultdict
from collections.abc import Collection, Mapping, Sequence
from typing import Any, NamedTuple

from samples.shop import invoice_page
from tests.soak.members import Failed

Items = list[dict[str, Any]]

STORE_GROWTH = 1.2
"""The allowed factor from the second to the last third of a run. Linear growth from 0 has 1.67."""
STORE_MARGIN = 50
"""The rows that a table may gain in addition, because a nearly empty table fluctuates."""

MAX_UNSEEN = 0.05
"""The share of the orders that may reach the end of their retention before any audit."""

PRICES = {"sencha": 1400, "assam": 950, "rooibos": 700}
REPORT_INTERVAL_MS = 10_000


class Charge(NamedTuple):
    """A charge that has taken effect at the provider. `payment` identifies one checkout."""

    payment: str
    cart: str
    cents: int


def total(items: Items) -> int:
    """Return the price of `items` in cents."""
    return sum(PRICES[item["product"]] for item in items)


class Ledger:
    """The orders that the shop has acknowledged. All times are in seconds.

    Attributes:
        orders: The items of each acknowledged order, by id.
        retained: For each order, a time before which the shop must not delete it.
        audited: The items of each order that an audit has found.
        doubtful: The carts with a checkout that got no response. It may take effect much later.
        invoiced: The orders whose invoices have been checked.
        reports: The revenue of each scheduled report, by its due time in milliseconds.
    """

    def __init__(self) -> None:
        self.orders: dict[str, Items] = {}
        self.retained: dict[str, float] = {}
        self.audited: dict[str, Items] = {}
        self.doubtful: set[str] = set()
        self.invoiced: set[str] = set()
        self.reports: dict[int, int] = {}
        self._buyers: dict[tuple[str, int], str] = {}

    @property
    def all_orders(self) -> dict[str, Items]:
        """The orders that a customer or an audit has seen."""
        return self.audited | self.orders

    def acknowledge(self, order: str, items: Items, retained: float) -> None:
        """Record the response to a successful checkout."""
        self._sell(order, items)
        if self.orders.setdefault(order, items) != items:
            raise Failed(f"order {order} changed from {self.orders[order]} to {items}")
        self.retained.setdefault(order, retained)

    def check_invoice(self, order: str, page: str) -> None:
        """Compare the invoice of an acknowledged order with one that this process renders."""
        items = self.orders[order]
        lines = [f"{item['product']} no. {item['serial']}" for item in items]
        if page != invoice_page.render(order, lines, total(items)):
            raise Failed(f"order {order} has {items}, but its invoice ends with {page[-200:]}")
        self.invoiced.add(order)

    def _sell(self, order: str, items: Items) -> None:
        if len({item["product"] for item in items}) < len(items):
            raise Failed(f"doubled: order {order} has a product twice: {items}")
        for item in items:
            buyer = self._buyers.setdefault((item["product"], item["serial"]), order)
            if buyer != order:
                raise Failed(f"doubled: {item} is in the orders {buyer} and {order}")

    def audit(self, known: Sequence[str], listed: Mapping[str, Items], now: float) -> None:
        """Check a listing that began after the orders `known` and was complete at `now`."""
        for order, items in listed.items():
            self._sell(order, items)
        self.audited.update(listed)
        for order in known:
            if now < self.retained[order] and listed.get(order) != self.orders[order]:
                raise Failed(f"lost: order {order} is {listed.get(order)}: {self.orders[order]}")

    def balance(self, stock: Sequence[Mapping[str, Any]]) -> None:
        """Check the rows of `GET /stock`, once no request, cast or reservation is pending."""
        # On a stalled machine, an order can be deleted between two audits.
        if len(unseen := self.orders.keys() - self.audited.keys()) > MAX_UNSEEN * len(self.orders):
            raise Failed(f"{len(unseen)} orders were deleted before any audit")
        if unknown := self.audited.keys() - self.orders.keys() - self.doubtful:
            raise Failed(f"the shop has orders that it never acknowledged: {sorted(unknown)}")
        for row in stock:
            product, shelf = row["product"], row["shelf"]
            sold = [serial for name, serial in self._buyers if name == product]
            if shelf["sold"] != len(sold) or shelf["reserved"]:
                raise Failed(f"the orders have {len(sold)} of {product}, but its shelf is {shelf}")
            serials = sorted(sold + shelf["serials"])
            if serials != list(range(1, len(serials) + 1)):
                raise Failed(f"an item of {product} is missing, or in two places: {shelf}")

    def reconcile(self, charges: Sequence[Charge], refunded: Collection[str]) -> None:
        """Compare the provider's record with the orders, once all runs have finished."""
        for payment, number in Counter(charge.payment for charge in charges).items():
            if number > 1:
                raise Failed(f"doubled: the payment {payment} was charged {number} times")
        paid = defaultdict(list)
        for charge in charges:
            if charge.payment not in refunded:
                paid[charge.cart].append(charge.cents)
        if orphans := paid.keys() - self.all_orders.keys():
            raise Failed(f"these carts were charged without an order: {sorted(orphans)}")
        for order, items in self.all_orders.items():
            if paid[order] != [total(items)]:
                raise Failed(f"order {order} costs {total(items)}, but has payments {paid[order]}")

    def record_reports(self, latest: Sequence[Mapping[str, int]]) -> None:
        """Check the response to `GET /reports`. The shop appends an entry for each run."""
        times = [report["due_ms"] for report in latest]
        for report in latest:
            due, revenue = report["due_ms"], report["revenue"]
            if times.count(due) > 1 or self.reports.setdefault(due, revenue) != revenue:
                raise Failed(f"doubled: the report for {due} ran more than once: {latest}")
            if due % REPORT_INTERVAL_MS:
                raise Failed(f"the report for {due} is not on the schedule")

    def check_reports(self, seconds: float) -> None:
        """Check the reports of a run of this length. An outage may skip some of them."""
        expected = int(seconds * 1000 / REPORT_INTERVAL_MS)
        if len(self.reports) <= expected / 2:
            raise Failed(f"only {len(self.reports)} of {expected} scheduled reports ran")
        reported = self.reports[max(self.reports)]
        revenue = sum(map(total, self.all_orders.values()))
        if reported != revenue:
            raise Failed(f"the last report has a revenue of {reported}, but it is {revenue}")


def last_thirds(values: Sequence[int]) -> tuple[float, float]:
    """Return the medians of the second and the last third. Purges cause a sawtooth."""
    third = len(values) // 3
    return statistics.median(values[third : 2 * third]), statistics.median(values[2 * third :])


def store_levels_off(name: str, sizes: Sequence[int], load_factor: float = 1) -> str:
    """Compare the last two thirds of `sizes`, and return a summary.

    `load_factor` is the ratio of their loads, to which the size of a level store is proportional.
    """
    early, late = last_thirds(sizes)
    text = f"{name} from {early:,.0f} to {late:,.0f}"
    if late > STORE_GROWTH * max(1, load_factor) * early + STORE_MARGIN:
        raise Failed(f"the store grows: {text}")
    return text
