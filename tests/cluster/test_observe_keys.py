"""The lookup and the ranking of keys in `meshc observe`, on three real nodes."""

import signal

import pytest

from meshc.tools.dashboard.cluster_keys import discover_nodes, look_up, rank_keys
from meshc.tools.dashboard.observe_client import NoSuchProcess, query_processes
from meshrt.cluster.admin.admin_client import AdminRequestError
from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Program
from tests.cluster.observe_command import observe, observed
from tests.cluster.observed_keys import HOSTILE, key_nodes
from tests.cluster.store_cluster import wait_until
from tests.support.free_ports import reserved_ports

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def nodes(tmp_path_factory):
    with key_nodes(tmp_path_factory.mktemp("keys")) as started:
        for command, key in [("large", "plans"), ("hall", "hall"), ("others", "")]:
            started[0].perform(command, key)
        for key in HOSTILE, "", *map(str, range(12)):
            started[1].perform("board", key)
            started[1].perform("room", key)
        yield started


def find(text, node, shows_state=False):
    return look_up(text, shows_state, node.name, COOKIE, TIMEOUT)


def ranking(order, node, timeout=TIMEOUT):
    return rank_keys(order, 100, discover_nodes(node.name, COOKIE, TIMEOUT), COOKIE, timeout)


@pytest.mark.parametrize(
    ("text", "name", "kind", "state"),
    [
        ("Clock", "Clock", "entity", "1"),
        ("Main.Clock()", "Clock", "entity", "1"),
        ("Shop.Cart(-7)", "Shop.Cart(-7)", "entity", "1"),
        ("Shop.Basket(-7)", "Shop.Cart(-7)", "entity", "1"),
        ("Cart(-7)", "Shop.Cart(-7)", "entity", "1"),
        ("Lobby", "Lobby", "sharded", "42"),
        ('Room("")', 'Room("")', "sharded", '"x"'),
    ],
)
def test_each_node_finds_a_key_by_any_name_of_its_type(nodes, text, name, kind, state):
    found = [find(text, node, shows_state=True) for node in nodes]
    assert len({details.node for details in found}) == 1
    for details in found:
        assert (details.key.name, details.key.kind, details.state.text) == (name, kind, state)
        assert details.key.size > 0


def test_largest_keys_come_from_all_nodes_and_each_name_leads_back_to_its_key(nodes):
    largest = ranking("memory", nodes[0])
    assert [key.name for key in largest.keys[:2]] == ['Room("hall")', 'Board("plans")']
    assert {key.node for key in largest.keys} == {node.name for node in nodes}
    assert sum("onerror" in key.name for key in largest.keys) == 2
    assert (largest.errors, largest.unmeasured) == ({}, 0)
    for key in largest.keys:
        details = find(key.name, nodes[2])
        assert (details.node, details.key.name, details.key.size) == (key.node, key.name, key.size)
        if key.kind == "sharded":
            assert find(details.process["pid"], nodes[1]).key.name == key.name


def test_terminal_output_has_no_control_characters(nodes):
    output = observe(nodes[0].name, "--keys", "--by", "memory", "--limit", "100").stdout
    assert output.split()[:8] == ["node", "kind", "status", "time", "turns", "queue", "size", "key"]
    lines = [line for line in output.splitlines() if "onerror" in line]
    assert len(lines) == 2 and all(map(str.isprintable, lines))
    copied = next(line[line.index("Board(") :] for line in lines if "Board(" in line)
    assert "status:  idle" in observe(nodes[0].name, copied).stdout


def test_state_is_shown_only_on_request_and_runs_no_code_of_the_program(nodes):
    assert "private-title" not in str(observed(nodes[0].name, 'Board("plans")'))
    assert "state: Cards; use --show-values" in observe(nodes[0].name, 'Board("plans")').stdout
    output = " ".join(observe(nodes[0].name, 'Board("plans")', "--show-values").stdout.split())
    assert "time: 0% turns: 0/s queue: 0" in output
    assert '9 => "card 9", … 4990 more}, pin: Pin(…), title: "private-title" }' in output
    assert not any("displayed" in node.output for node in nodes)


def test_lookup_starts_no_key(nodes):
    for node in nodes * 2:
        entity, room = find('Board("never used")', node, True), find('Room("absent")', node, True)
        assert (entity.key.status, room.key.status) == ("not in memory", "not running")
        assert entity.key.size is entity.state.text is room.key.size is room.state.text is None
    assert not any("init 10" in node.output for node in nodes)
    assert "`meshc entities show`" in observe(nodes[0].name, 'Board("never used")').stdout


def test_lookup_shows_a_stuck_handler_without_waiting_for_it(nodes):
    nodes[0].perform("board", "stuck")
    for node in nodes:
        node.start("hang", "stuck")
    wait_until(lambda: find('Board("stuck")', nodes[1]).key.queue == 2, "two calls wait")
    details = find('Board("stuck")', nodes[2], shows_state=True)
    assert (details.key.status, details.stack[0].function) == ("running", "Board.Hang")
    assert "card 0" in details.state.text and details.state.uncommitted == 0
    assert 'Board("stuck")' in [key.name for key in ranking("time", nodes[0]).keys]


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("Board(7)", r'Board has keys of the type String. Write it as Board\("key"\)'),
        ("Board(plans)", r'Board has keys of the type String. Write it as Board\("key"\)'),
        ("Board('plans')", "Board has keys of the type String"),
        ("Clock(now)", "Clock has no keys"),
        ("Room", "Room has keys of the type String"),
        ("Clock(1)", "Clock has no keys"),
        ("Cart(9999999999999999999)", "Cart has keys of the type Int"),
        ('Board("\\u{110000}")', "is not a Unicode character"),
        (f'Board("{"x" * 5000}")', "the key has 5000 bytes"),
        ('Room("\\u{d800}")', "the key is invalid"),
    ],
    ids=range(10),
)
def test_invalid_key_gets_a_clear_error(nodes, text, message):
    with pytest.raises(AdminRequestError, match=message):
        find(text, nodes[0])


def test_node_without_the_type_finds_the_key_too(nodes, tmp_path):
    (tmp_path / "main.mpl").write_text(
        f"""\
fn main() do
  let _ = Node.start(Env.args().get(0), "{COOKIE}")
  let _ = Node.connect(Env.args().get(1))
  println("ready")
end
"""
    )
    with reserved_ports(1) as (port,):
        name = f"web@127.0.0.1:{port}"
        web = Program(tmp_path / "main.mpl", name, nodes[0].name)
        web.expect("ready")
        assert look_up('Board("plans")', False, name, COOKIE, TIMEOUT).key.status == "idle"
        with pytest.raises(NoSuchProcess):
            look_up('Bored("plans")', False, name, COOKIE, TIMEOUT)
        web.end(signal.SIGTERM)


def test_busiest_keys_include_inline_handlers_and_outlast_a_silent_node(tmp_path):
    with key_nodes(tmp_path) as nodes:
        by_name = {node.name: node for node in nodes}
        # Only a caller on the key's own node runs the handler on its own stack.
        home = by_name[find('Room("loud")', nodes[0]).node]
        home.perform("hall", "loud")
        home.start("shout", "loud")
        nodes[0].perform("board", "deep")
        nodes[0].start("think", "deep")
        nodes[1].start("add")

        def used(name):
            return any(key.name == name and key.time for key in ranking("time", nodes[2]).keys)

        for name in 'Room("loud")', 'Board("deep")', "Shop.Cart(8)":
            wait_until(lambda name=name: used(name), f"{name} has used the CPU")
        assert find("Cart(8)", nodes[0]).key.turns > 0
        owner = find('Board("deep")', nodes[0]).node

        def is_among_processes():
            rows = query_processes("time", 5, owner, COOKIE, TIMEOUT).processes
            return any(row.pid == 'Board("deep")' and row.time for row in rows)

        wait_until(is_among_processes, "the entity is among the busiest processes")

        silent = next(node for node in nodes if node is not home)
        silent.process.send_signal(signal.SIGSTOP)
        addresses = {name: name for name in by_name}

        def is_partial():
            busiest = rank_keys("time", 100, addresses, COOKIE, 2)
            assert "no response" in busiest.errors[silent.name]
            return 'Room("loud")' in [key.name for key in busiest.keys]

        wait_until(is_partial, "the other nodes' keys are listed")
