"""The `Metric` module: values, errors, and its treatment by the compiler."""

import os
import re
from collections.abc import Callable, Iterator
from math import inf, nan
from pathlib import Path

import pytest

from meshrt.library.functions import LIBRARY
from meshrt.library.portable_stdlib import is_portable_stdlib_function
from meshrt.process.observe.metrics import REGISTRY
from meshrt.process.observe.runtime_metrics import DECLARED
from meshrt.std import metric
from meshrt.values import List
from meshrt.values.panic import Panic
from tests.support import forking

NONE, TEA = List.of(), List.of("tea")


@pytest.fixture(autouse=True)
def forget_declarations() -> Iterator[None]:
    yield
    for name in [name for name, known in REGISTRY.items() if known not in DECLARED]:
        del REGISTRY[name]


def test_2000_label_values_give_1001_series_and_one_warning(
    capfd: pytest.CaptureFixture[str],
) -> None:
    sold = metric.counter("sold_total", "", List.of("item"))
    for number in [*range(2000), 0]:
        metric.add(sold, List.of(str(number)), 1.0)
    assert len(sold.snapshot()["series"]) == 1001
    assert [metric.value_of(sold, List.of(item)) for item in ("0", "1000", "_other")] == [
        2,
        0,
        1000,
    ]
    assert capfd.readouterr().err.count("sold_total has 1000 label sets") == 1


def test_overflow_is_logged_if_the_program_also_uses_the_value_other(
    capfd: pytest.CaptureFixture[str],
) -> None:
    sold = metric.counter("sold_total", "", List.of("item"))
    for item in ["_other", *map(str, range(1001))]:
        metric.add(sold, List.of(item), 1.0)
    assert capfd.readouterr().err.count("sold_total has 1000 label sets") == 1


def test_histogram_buckets_are_cumulative_and_include_their_bound() -> None:
    sizes = metric.histogram("sizes", "", NONE, List.of(1.0, 2.0))
    for value in (1.0, 1.5, 2.0, 7.0):
        metric.observe(sizes, NONE, value)
    assert sizes.snapshot()["series"] == [[[], {"counts": [1, 3, 4], "sum": 11.5}]]


def test_time_records_a_function_that_panics() -> None:
    seconds = metric.histogram("seconds", "", NONE, List.of(1.0))
    with pytest.raises(ZeroDivisionError):
        metric.time(seconds, NONE, lambda: 1 // 0)
    assert metric.value_of(seconds, NONE) == 1


@pytest.mark.parametrize(
    ("action", "message"),
    [
        (lambda c, h: metric.add(c, NONE, 1.0), "each of its labels [item], but got 0"),
        (lambda c, h: metric.value_of(c, List.of("a", "b")), "but got 2"),
        (lambda c, h: metric.time(h, TEA, pytest.fail), "but got 1"),
        (lambda c, h: metric.add(c, TEA, -1.0), "cannot increase by -1.0"),
        (lambda c, h: metric.add(c, TEA, nan), "cannot increase by nan"),
        (lambda c, h: metric.observe(h, NONE, inf), "cannot record inf"),
        (
            lambda c, h: metric.set_value(c, TEA, 1.0),
            "needs a gauge, but `sold_total` is a counter",
        ),
        (lambda c, h: metric.add(h, NONE, 1.0), "needs a counter or a gauge"),
        (lambda c, h: metric.observe(c, TEA, 1.0), "needs a histogram"),
        (lambda c, h: metric.gauge("sold_total", "", List.of("item")), "differ in their kind"),
        (lambda c, h: metric.counter("sold_total", "", NONE), "differ in their labels"),
        (lambda c, h: metric.counter("sold", "", NONE), "conflicts with `sold_total`"),
        (lambda c, h: metric.gauge("size_count", "", NONE), "conflicts with `size`"),
        (lambda c, h: metric.gauge("a\n", "", NONE), "not a valid metric name"),
        (lambda c, h: metric.gauge("mesh_timers", "Active timers.", NONE), "is reserved"),
        (lambda c, h: metric.gauge("a", "", List.of("b-c")), "invalid label `b-c`"),
        (lambda c, h: metric.gauge("a", "", List.of("b", "b")), "`b` twice"),
        (lambda c, h: metric.histogram("a", "", List.of("le"), List.of(1.0)), "reserves"),
        (lambda c, h: metric.histogram("a", "", NONE, List.of(2.0, 1.0)), "increasing"),
        (lambda c, h: metric.histogram("a", "", NONE, List.of(inf)), "finite"),
    ],
)
def test_misuse_panics_and_changes_nothing(action: Callable[..., object], message: str) -> None:
    counter = metric.counter("sold_total", "", List.of("item"))
    histogram = metric.histogram("size", "", NONE, List.of(1.0))
    before = [each.snapshot() for each in REGISTRY.values()]
    with pytest.raises(Panic, match=re.escape(message)):
        action(counter, histogram)
    assert [each.snapshot() for each in REGISTRY.values()] == before


def test_no_function_runs_on_another_core() -> None:
    functions = [each for name, each in LIBRARY.items() if name.startswith("Metric.")]
    assert len(functions) == 8 and not any(map(is_portable_stdlib_function, functions))


def run(directory: Path, **files: str) -> tuple[str, str]:
    for name, text in files.items():
        (directory / f"{name}.mpl").write_text(text)
    done = forking.meshc(["run", "--no-color", "."], directory, dict(os.environ))
    return done.stdout, done.stderr


def test_forbidden_literal_names_are_compile_errors(tmp_path: Path) -> None:
    main = """fn main() do
  println("started")
  let _ = Metric.counter("items-sold", "Items.", [])
  let _ = Metric.histogram("mesh_size", "Size.", [], [1.0])
end
"""
    output, error = run(tmp_path, main=main)
    assert output == ""
    assert "`items-sold` is not a valid metric name" in error and "`mesh_size` is reserved" in error


@pytest.mark.slow
def test_a_program_can_have_its_own_module_and_type_named_metric(tmp_path: Path) -> None:
    module = """pub struct Metric do
  n :: Int
end

pub fn counter(name :: String) -> Metric = Metric { n: String.length(name) }

pub fn value(metric :: Metric) -> Int = metric.n
"""
    main = 'import Metric\n\nfn main() = println("${Metric.value(Metric.counter("a-b"))}")\n'
    assert run(tmp_path, metric=module, main=main) == ("3\n", "")
