"""`Metric`: a program's own counters, gauges and histograms."""

from math import inf
from time import monotonic
lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.process.observe.metrics import Metric, declare, name_error
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.values import List


def _check_name(name: str) -> tuple[str, tuple[str, ...]] | None:
    error = name_error(name)
    return None if error is None else (error, ())


def _accept(_text: str) -> None:
    """Accept any literal. The compiler matches the checks to the last arguments."""


_CHECKS = (_check_name, _accept, _accept)


@mesh("Metric.counter", "(String, String, List<String>) -> Metric", literals=_CHECKS)
def counter(name: str, help: str, labels: List) -> Metric:
    """Declare a counter, which only increases, with a description and the names of its labels.

    By convention the name ends in `_total`, and Prometheus receives it with that suffix. Repeating
    a declaration returns the same metric. It panics if the name is in use with another kind,
    description, labels or buckets.

    A name consists of ASCII letters, digits, `_` and `:`, and does not start with a digit. The
    prefixes `mesh_`, `http_server_`, `db_client_`, `process_` and `python_` are reserved. An
    invalid or reserved name is a compile error if it is a literal, and otherwise a panic.

    The values belong to one node, and last until its OS process exits. The tests of a file share
    them. A metric cannot be sent to another node, and a function that uses `Metric` does not run on
    other cores.

    Example: let sold = Metric.counter("sold_total", "Items sold.", ["item"])
    """
    return declare(Metric("counter", name, help, tuple(labels)))


@mesh("Metric.gauge", "(String, String, List<String>) -> Metric", literals=_CHECKS)
def gauge(name: str, help: str, labels: List) -> Metric:
    """Declare a gauge, which can go up and down. The rules of `Metric.counter` apply.

    Example: let carts = Metric.gauge("open_carts", "Carts not yet paid.", [])
    """
    return declare(Metric("gauge", name, help, tuple(labels)))


@mesh(
    "Metric.histogram",
    "(String, String, List<String>, List<Float>) -> Metric",
    literals=(*_CHECKS, _accept),
)
def histogram(name: str, help: str, labels: List, buckets: List) -> Metric:
    """Declare a histogram, which counts values in buckets with the given upper bounds.

    The rules of `Metric.counter` apply. Also panics unless the bounds are finite and increasing.

    Example: let latency = Metric.histogram("query_seconds", "Query time.", [], [0.1, 1.0])
    """
    return declare(Metric("histogram", name, help, tuple(labels), tuple(buckets)))


@mesh("Metric.add", "(Metric, List<String>, Float) -> ()")
def add(metric: Metric, labels: List, amount: float) -> None:
    """Add `amount` to a counter or gauge. `labels` has one value for each of its labels.

    Beyond 1,000 combinations of values, new ones are recorded as `_other`. Panics for a histogram,
    for a wrong number of labels, and for a counter if `amount` is negative or not finite.

    Example: Metric.add(sold, ["tea"], 1.0)
    """
    if metric.kind == "histogram":
        raise _wrong_kind("add", metric, "a counter or a gauge")
    if not 0.0 <= amount < inf and metric.kind == "counter":
        raise Panic(f"Metric.add: the counter `{metric.name}` cannot increase by {amount}")
    metric.add(tuple(labels.to_python()), amount)


@mesh("Metric.set", "(Metric, List<String>, Float) -> ()")
def set_value(metric: Metric, labels: List, value: float) -> None:
    """Set a gauge. Panics for another kind of metric, and for a wrong number of labels.

    Example: Metric.set(carts, [], 12.0)
    """
    if metric.kind != "gauge":
        raise _wrong_kind("set", metric, "a gauge")
    metric.set(tuple(labels.to_python()), value)


@mesh("Metric.observe", "(Metric, List<String>, Float) -> ()")
def observe(metric: Metric, labels: List, value: float) -> None:
    """Record `value` in a histogram.

    Panics for another kind of metric, for a wrong number of labels, and if `value` is not finite.

    Example: Metric.observe(latency, [], 0.25)
    """
    if metric.kind != "histogram":
        raise _wrong_kind("observe", metric, "a histogram")
    if not -inf < value < inf:
        raise Panic(f"Metric.observe: the histogram `{metric.name}` cannot record {value}")
    metric.observe(tuple(labels.to_python()), value)


@mesh("Metric.time", "(Metric, List<String>, () -> T) -> T")
@preemptible_in_callback
def time(metric: Metric, labels: List, function: Callable[[], Any]) -> Any:
    """Call `function`, record its duration in seconds in a histogram, and return its result.

    The duration is also recorded if `function` panics. Panics before the call for another kind of
    metric, and for a wrong number of labels.

    Example: Metric.time(latency, [], fn -> List.sort([2, 1]) end)  # => [1, 2]
    """
    if metric.kind != "histogram":
        raise _wrong_kind("time", metric, "a histogram")
    values = tuple(labels.to_python())
    metric.check_labels(values)
    started_at = monotonic()
    try:
        return function()
    finally:
        metric.observe(values, monotonic() - started_at)


@mesh("Metric.value", "(Metric, List<String>) -> Float", reads=True)
def value_of(metric: Metric, labels: List) -> float:
    """Return the value of a counter or gauge, or the number of values in a histogram, for tests.

    The result is `0.0` for label values that have not been used. Panics for a wrong number of them.

    Example: Metric.set(carts, [], 12.0)
             Metric.value(carts, [])  # => 12.0
    """
    values = tuple(labels.to_python())
    metric.check_labels(values)
    sample = metric.series.get(values, 0)
    return float(sum(sample[:-1]) if isinstance(sample, list) else sample)


def _wrong_kind(function: str, metric: Metric, expected_kind: str) -> Panic:
    return Panic(f"Metric.{function} needs {expected_kind}, but `{metric.name}` is a {metric.kind}")
