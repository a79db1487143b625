"""Simulated SQLite, files, streams, servers and Python calls, and what is not simulated."""

import pkgutil
import re

import pytest

import meshrt.std
from meshrt.sim.world import seccomp
from tests.simulator.running import PROGRAMS, Outcome, outcomes, project

SQLITE, MACHINE = "storage/sqlite.test.mpl", "storage/machine.test.mpl"
REJECTED, LEASE = "storage/rejected.test.mpl", "storage/lease.test.mpl"
EAGER, ORDINARY = "imports/eager.test.mpl", "imports/ordinary.test.mpl"


def names(file: str) -> list[str]:
    return re.findall(r'^test\("(.*)"\)', (PROGRAMS / file).read_text(), re.MULTILINE)


def position(file: str, text: str) -> str:
    """Return `NAME:LINE` for the only line of `file` that contains `text`."""
    lines = (PROGRAMS / file).read_text().splitlines()
    (number,) = [number for number, line in enumerate(lines, 1) if text in line]
    return f"{file.partition('/')[2]}:{number}"


def under_chaos() -> dict[str, Outcome]:
    return outcomes(LEASE, "--sim-no-shrink")


def on_machine(name: str) -> Outcome:
    return outcomes(MACHINE, "--sim-seed", "0")[name]


@pytest.mark.slow
@pytest.mark.parametrize("name", names(SQLITE))
def test_sqlite(name: str) -> None:
    assert outcomes(SQLITE, "-j", "1")[name].failure == ""


# The admin routes need `prometheus_client`.
@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [
        pytest.param(name, marks=[pytest.mark.external] if "admin" in name else [])
        for name in names(MACHINE)
    ],
)
def test_machine(name: str) -> None:
    assert on_machine(name).failure == ""


@pytest.mark.slow
def test_output_and_logs_are_in_the_trace() -> None:
    trace = on_machine("output goes into the trace, and input is empty").output
    lines = re.findall(r"(\w) +output +(.*)", trace)
    assert [(machine, re.sub(r"\.\d+Z", "", text)) for machine, text in lines] == [
        ("a", "one"),
        ("a", "two"),
        ("b", "three"),
        ("b", "2027-01-15T09:00:01 [info] shown"),
    ]


@pytest.mark.slow
def test_output_of_python_is_in_the_trace() -> None:
    trace = on_machine("Python runs in place with virtual time").output
    assert "from Python" in trace
    assert "careful" in trace


@pytest.mark.slow
def test_output_to_a_descriptor_is_in_the_trace() -> None:
    trace = on_machine("Python uses the standard descriptors").output
    assert re.findall(r"test +output +(.*)", trace) == ["to 1", "to 2", "to the original"]


@pytest.mark.slow
def test_trace_has_no_temporary_path() -> None:
    trace = on_machine("paths are the same in every run").output
    assert " /sim/machines/test/work/menu " in trace


@pytest.mark.slow
def test_second_server_on_a_port_fails() -> None:
    outcome = on_machine("a port cannot be used twice on one machine")
    assert "Failed to start HTTP server on [::]:80: Address already in use" in outcome.output


SUBJECTS = {
    "entity in the test": "an entity or a lease outside the machines",
    "query in the test": "`Entity.database()` outside the machines",
    "Entity.advance": "`Entity.advance` on a machine. Call it in the function of `Sim.run`",
    "Pg.connect": "PostgreSQL",
    "Pool.open": "PostgreSQL",
    "HTTP.get": 'the host "nowhere"',
    "Http.send": 'the host "nowhere"',
    "Http.stream": 'the host "nowhere"',
    "Http.download": 'the host "nowhere"',
    "Ws.connect": 'the host "nowhere"',
    "Command.run": "starting another program",
    "File.write": "writing /",
    "File.delete_all": "writing ../../a,",
    "File.read": "reading ../../a/work/secret,",
    "File.list": "reading ../../a/work,",
    "File.rename": "writing /nonexistent/other,",
    "Sqlite.open": "writing /nonexistent/shop.db,",
    "ATTACH": "writing /no/b,",
    "snapshot": "`Test.assert_snapshot`",
    ":asyncio": "asyncio",
    "connect": "a socket",
    "listen": "a socket",
    "resolve": "DNS",
    "thread": "a thread",
    "thread alias": "a thread",
    "asyncio": "asyncio",
    "sleep": "Python's `time.sleep`",
    "event": "waiting for a Python event",
    "signal": "a signal",
    "kill": "a signal",
    "system": "starting another program",
    "chdir": "changing the working directory",
    "sqlite3": "a database file that Python code opens",
    "psycopg": "PostgreSQL",
    "getloadavg": "the load average",
    "getrusage": "Python's `resource.getrusage`",
    "descriptor": "opening file descriptor 1",
    "device": "reading /dev/zero,",
    "/proc": "reading /proc/uptime,",
    "/sys": "reading /sys,",
    "unused entropy": "reading /dev/urandom,",
    "mkfifo": "a FIFO or a device",
    **dict.fromkeys(
        ("C connect", "C connect with the GIL", "C system"), "a socket or another program in C code"
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", SUBJECTS)
def test_run_fails_at_a_call_that_is_not_simulated(name: str) -> None:
    if name.startswith("C ") and not seccomp.is_available():
        pytest.skip("seccomp is not available")
    failure = outcomes(REJECTED, "-j", "1")[name].failure
    file, line = position(REJECTED, f'test("{name}")').split(":")
    assert f"{file}:{int(line) + 1}" in failure
    assert f"not simulated: {SUBJECTS[name]}" in " ".join(failure.split())
    assert not (seccomp.is_available() and (project(REJECTED) / "escaped").exists())


@pytest.mark.slow
def test_entity_store_in_postgresql_is_not_simulated() -> None:
    failure = outcomes(REJECTED, "-j", "1")["MESH_STORE"].failure
    assert position(REJECTED, "Counter.add") in failure
    assert "PostgreSQL, which MESH_STORE selects" in failure


@pytest.mark.slow
@pytest.mark.parametrize(("name", "distance"), [("/dev/urandom", 1), ("entropy in one seed", 3)])
def test_real_entropy_is_not_reproducible(name: str, distance: int) -> None:
    failure = outcomes(REJECTED, "-j", "1")[name].failure
    file, line = position(REJECTED, f'test("{name}")').split(":")
    assert failure.startswith(f"{file}:{int(line) + distance}: not reproducible")
    assert "reading /dev/urandom" in failure


@pytest.mark.slow
def test_another_simulator_replays_the_values_that_python_reads() -> None:
    name = "Python sees the clocks and the identity of its machine"
    assert outcomes(MACHINE, "--sim-seed", "0", "-k", name)[name].output == on_machine(name).output


@pytest.mark.slow
@pytest.mark.parametrize(
    ("action", "subject"),
    [
        ("socket", "a socket"),
        ("program", "starting another program"),
        ("thread", "a thread"),
        ("write", "writing written"),
        ("database", "writing own.db"),
        ("entropy", "reading /dev/urandom"),
    ],
)
def test_run_fails_if_top_level_code_is_not_simulated(action: str, subject: str) -> None:
    failure = " ".join(outcomes(EAGER, ACTION=action)["imports"].failure.split())
    line = int(position("imports/eager.py", f'== "{action}"').split(":")[1]) + 1
    assert failure.startswith(f"eager.test.mpl:1: not simulated: {subject} in the top-level code")
    assert f"eager.py:{line + (action == 'socket')}." in failure


@pytest.mark.slow
@pytest.mark.parametrize("name", names(ORDINARY))
def test_ordinary_python_code_is_accepted(name: str) -> None:
    outcome = outcomes(ORDINARY, "--sim-seed", "0")[name]
    assert outcome.failure == ""
    assert "seccomp" not in outcome.summary or not seccomp.is_available()


@pytest.mark.slow
def test_log_handler_of_top_level_code_writes_to_the_trace() -> None:
    trace = outcomes(ORDINARY, "--sim-seed", "0")["log"].output
    assert re.fullmatch(r" +[\d.]+ +test +output +logged\n", trace)


@pytest.mark.slow
def test_summary_reports_c_code_that_ran_without_seccomp() -> None:
    found = outcomes(ORDINARY, WITHOUT_SECCOMP="1")
    assert [name for name in found if "seccomp" in found[name].summary] == ["library", "extension"]


@pytest.mark.external
def test_libraries_may_inspect_the_computer_during_their_import() -> None:
    assert outcomes(EAGER, ACTION="libraries")["imports"].failure == ""


@pytest.mark.slow
def test_lease_fails_only_without_its_fence() -> None:
    found = under_chaos()
    assert position(LEASE, "# epochs") in found["an unfenced lease"].failure
    assert found["a fenced lease"].failure == ""


@pytest.mark.slow
def test_chaos_strikes_right_after_a_commit() -> None:
    assert under_chaos()["chaos strikes right after a commit"].failure == ""


# The modules of the standard library, by their relation to the world outside of the OS process.
SELF_CONTAINED = """
base64 bytes changeset csv decimal expr float health hex html indexing int iter json list
list_groups list_search map math option orm pg_expressions query queue range regex request response
result service set signal sql string string_lazy_split supervisor test test_runner traits tuple url
bytes_base58 bytes_encodings bytes_integers channel checked duration gzip json_accessors
wide_integers
"""
SIMULATED = """
blocking_calls continuity crypto datetime debug entity env file global_names group http_server io
job lease log metric migration name node path pool prelude process random repo sim sim_run singleton
sqlite stream tcp test_properties timer trace watch workflow ws ws_client
db_values file_ranges monotonic ws_polled_client
"""
NOT_SIMULATED = "command http_client http_shortcuts pg pg_schema test_snapshots"


def test_each_library_module_is_classified() -> None:
    """If a new module reaches outside, simulate it in `meshrt.sim` or reject it in `guard`."""
    modules = [module.name for module in pkgutil.iter_modules(meshrt.std.__path__)]
    assert sorted(modules) == sorted(f"{SELF_CONTAINED} {SIMULATED} {NOT_SIMULATED}".split())
