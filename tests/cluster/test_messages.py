"""Messages and calls between nodes arrive unchanged, complete and in order."""

import re
import socket
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program

pytestmark = pytest.mark.slow

PROGRAMS = Path(__file__).parent / "programs"

Run = Callable[..., Program]

EXPECTED = [
    "int 9223372036854775807 true",
    "int -9223372036854775808 true",
    "float 0.1 true",
    "float 1.0 true",
    "text grüße, 世界 🙂 true",
    "text  true",
    "bool false true",
    "atom ready",
    "tuple 1 two 3.5 true",
    "list [[1], [], [2, 3]] true",
    "map %{one => 1, two => 2} true",
    "set [3, 1, 2]",
    "range [2, 3, 4]",
    "option true",
    "option true",
    "result true",
    "struct short 3 true",
    "shape true",
    "shape true",
    "shape true",
]


def test_every_value_type_round_trips(run: Run) -> None:
    a = run("values")
    name = a.first_line()
    b = run("values", name)
    b.expect("asked")
    for line in EXPECTED * 2:
        b.expect(line)
    assert b.unseen() == []
    assert a.errors == b.errors == []


def test_pids_are_valid_on_every_node(run: Run) -> None:
    a = run("pids", "a")
    name_of_a = a.first_line()
    b = run("pids", "b", name_of_a)
    name_of_b = b.first_line()
    b.expect("connected 0")
    c = run("pids", "c", name_of_a, name_of_b)
    c.expect("connected 0 0")
    c.expect("relay false")
    c.match(r"my own: true <0\.\d+>")
    # One message comes from the first node, and one from the second, via the forwarded pid.
    c.expect("reached")
    c.expect("reached")
    assert a.errors == b.errors == c.errors == []


def test_many_and_large_messages_arrive_and_unsendable_ones_panic(run: Run) -> None:
    a = run("stream")
    b = run("stream", a.first_line())
    assert b.line() == "10000 in order"
    assert b.line() == "5242880 characters"
    found = b.match(r"down cannot send (\d+) bytes to another node in one message: .*")
    assert int(found.group(1)) > 68 * 2**20
    assert b.line() == "down cannot send a value of type Regex to another node"
    assert b.line() == "4 characters"
    assert b.line() == "nodes 1"
    b.error("Mesh panic at .*: cannot send .* bytes to another node")
    b.error("Mesh panic at .*: cannot send a value of type Regex")
    assert a.errors == []


def test_unknown_type_and_unsendable_value_do_not_affect_the_rest_of_a_batch(
    run: Run, program: Callable[..., Program]
) -> None:
    there = (PROGRAMS / "rows.mpl").read_text().replace("Here", "There")
    a = program("rows", there)
    b = run("rows", a.first_line().removeprefix("0 "))
    b.expect("down cannot send a value of type Regex to another node")
    b.expect("shown")
    assert [a.line() for _ in range(6)] == [
        *(f"({n}, before)" for n in (1, 2, 3)),
        *(f"({n}, after)" for n in (5, 6, 7)),
    ]
    a.error("mesh node: message from b@.* dropped: unknown type Main.Here")
    assert a.unseen() == []


def test_remote_service_calls(run: Run) -> None:
    a = run("services")
    b = run("services", a.first_line())
    assert b.line() == "Ada 5"
    assert b.line() == "7"
    assert b.line() == "kept"
    assert b.line() == "wrong service: service call failed: the process is not an instance of Other"
    assert b.line() == "fails: service call failed: no cover"
    assert b.line() == "dead: service call failed: noproc"
    assert b.line() == "Err(NoProcess)"
    assert b.line() == "Err(Crashed(noconnection))"
    assert b.line() == "Err(Timeout)"
    assert b.line() == "1"
    assert b.line() == "true"
    assert [b.line(), b.line()] == ["Err(NoProcess)"] * 2
    assert b.line() == "ready"
    a.process.kill()
    assert b.line() == "lost: service call failed: noconnection"
    assert b.line() == "Err(NoConnection)"


def test_calls_and_replies_do_not_overtake_earlier_messages(run: Run) -> None:
    a = run("orders")
    b = run("orders", a.first_line())
    b.expect("calls that overtook: 0")
    b.expect("answers that overtook: 0")


def test_rejected_service_calls_crash_only_the_caller(
    run: Run, program: Callable[..., Program]
) -> None:
    text = (PROGRAMS / "refusals.mpl").read_text()
    a = run("refusals")
    text = text.replace("weight :: Int", "weight :: Int\n  size :: Int", 1)
    text = text.replace("{ weight: 1 }", "{ weight: 1, size: 2 }")
    text = text.replace("items :: Int", "items :: Float", 1).replace("items: n", "items: 1.0")
    text = text.replace("cents :: Int", "cents :: Float").replace("(n + 1, cents)", "(n + 1, 1)")
    text = text.replace("(store, 5)", "(store, 5.0)").replace("n + cents", "n")
    b = program("refusals", text, a.first_line())
    failed = "service call failed"
    too_long = r"cannot send \d+ bytes to another node in one message: the limit is 67108864"
    for label, reason in (
        ("unsendable", "cannot send a value of type Regex to another node"),
        ("long argument", too_long),
        ("no service", f"{failed}: the process is not an instance of Store"),
        ("argument", f"{failed}: refused: unknown type Main.Item .* in an argument"),
        ("reply", f"{failed}: unknown type Main.Crate .* in the result"),
        ("regex", f"{failed}: cannot send a value of type Regex to another node"),
        ("long reply", f"{failed}: {too_long}"),
        (
            "types",
            rf"{failed}: refused: price\(Float\) -> Int does not match .* price\(Int\) -> Int",
        ),
    ):
        b.match(f"{label}: {reason}")
        line = text[: text.index(f'try("{label}"')].count("\n") + 1
        b.error(f"Mesh panic at .*refusals.mpl:{line}: {reason}")
    # The service handled the calls that reached it, and is still running.
    b.expect("calls: 3")
    assert a.match("a stray message: .*").group(0) == "a stray message: end"
    a.error("unknown type Main.Item")
    a.error(r"cast from client@.* dropped: refused: pay\(Float\) does not match .* pay\(Int\)")
    assert len(a.errors) == 2


@pytest.fixture
def silent() -> Iterator[str]:
    """Provide the name of a node that accepts connections but never responds."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        yield f"silent@127.0.0.1:{listener.getsockname()[1]}"


def test_remote_function_calls(run: Run, program: Callable[..., Program], silent: str) -> None:
    text = (PROGRAMS / "calls.mpl").read_text()
    text = text.replace("fn only_here()", "fn only_there()").replace(
        "other, only_here", "other, only_there"
    )
    text = text.replace("fn differing() -> Int = 1", 'fn differing() -> String = "1"')
    a = program("calls", text)
    name = a.first_line()
    b = run("calls", name, silent)
    for line in (
        "Err(noconnection)",
        "Err(noconnection)",
        "Err(noconnection)",
        "Err(timeout)",
        "Ok(5)",
        "Ok(Account(Ada, 6))",
        "true",
        "asked",
        "Err(panic: division by zero)",
        "Err(exit: killed)",
        "Err(refused: undefined function only_here() -> Int)",
        "Err(refused: differing() -> Int does not match the remote signature "
        "differing() -> String)",
        f"{20 * 2**18} characters",
    ):
        assert b.line() == line
    assert re.fullmatch(
        r"Err\(refused: cannot send \d+ bytes to another node in one message: .*\)", b.first_line()
    )
    for line in (
        "Err(timeout)",
        "Err(timeout)",
        "Ok(2)",
        "Err(panic: division by zero)",
        "unsendable cannot send a value of type Regex to another node",
        "ready",
    ):
        assert b.line() == line
    a.process.kill()
    assert b.line() == "Err(noconnection)"
    errors = a.end()[2]
    assert re.findall("mesh node: call from client@.* refused: (.*)", errors) == [
        "undefined function only_here() -> Int",
        "differing() -> Int does not match the remote signature differing() -> String",
    ]
    assert re.findall("Mesh panic at .*: (.*)", errors) == ["division by zero"]


def test_remote_calls_and_spawns_work_outside_the_entry_module(run: Run) -> None:
    a = run("modules")
    b = run("modules", a.first_line())
    for line in ("Ok(8)", "Ok(10)", "Ok(7)", "Ok(21)", "Ok(2)", "80", "90"):
        assert b.line() == line
    a.stop()


def test_values_are_rejected_when_builds_differ_in_field_types(
    run: Run, program: Callable[..., Program]
) -> None:
    text = (PROGRAMS / "builds.mpl").read_text()
    for here, there in (
        ("cents :: Int\n", "cents :: String\n"),
        ("cents: 30", 'cents: "30"'),
        ("boxes :: List<Box<Int>>", "boxes :: List<Box<String>>"),
        ("Circle(Int)", "Circle(Float)"),
        ("Circle(2)", "Circle(2.0)"),
        ("Circle(r) -> 3 * r * r", "Circle(r) -> 1"),
    ):
        assert here in text
        text = text.replace(here, there)
    a = program("builds", text)
    b = run("builds", a.first_line())
    # `Square` is identical in both builds, and so is the generic `Box`, so these two are accepted.
    a.expect("area 9")
    for line in (
        "Err(refused: unknown type Main.Price with different fields in an argument)",
        "refused: unknown type Main.Price with different fields in the result",
        "Err(refused: unknown type Main.Label with different fields in an argument)",
        "Ok(8)",
    ):
        assert b.line() == line
    a.error("message from client@.* dropped: unknown type Main.Shape.Circle with different fields")
    assert a.unseen() == []
