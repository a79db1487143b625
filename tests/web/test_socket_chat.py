"""A chat on two nodes, made of WebSockets, process groups, presence and a supervised singleton."""

import json
import shutil
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.support.free_ports import reserved_ports
from tests.web.browser import Browser, running_browser
from tests.web.http_client import port_of
from tests.web.websocket_client import Peer

pytestmark = pytest.mark.slow

PROGRAM = Path(__file__).parent / "programs" / "socket_chat"


@pytest.fixture
def nodes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[list[tuple[Program, int]]]:
    """Start two clustered nodes and yield each with its HTTP port.

    The program is copied so that it can use free ports and a separate chat history.
    """
    copy = Path(shutil.copytree(PROGRAM, tmp_path / "chat"))
    monkeypatch.chdir(tmp_path)
    with reserved_ports(1) as (port,), killing_programs():
        main = copy / "main.mpl"
        main.write_text(main.read_text().replace("4100", str(port)).replace("8080", "0"))
        found = []
        for arguments in ([], ["0"]):
            program = Program(copy, *arguments)
            found.append((program, port_of(program)))
        yield found


@pytest.fixture
def browser() -> Iterator[Browser]:
    with running_browser() as found:
        yield found


@pytest.mark.external
def test_browsers_on_two_nodes_chat_and_survive_a_node_failure(
    browser: Browser, nodes: list[tuple[Program, int]]
) -> None:
    (first, here), (_, there) = nodes
    ada = browser.open(f"http://localhost:{here}/?room=garden")
    grace = browser.open(f"http://localhost:{there}/?room=garden")
    for page, name in ((ada, "Ada"), (grace, "Grace")):
        page.type("#welcome input", name)
        page.wait("state.textContent == location.host")
    for page in (ada, grace):
        page.wait("people.innerText == 'Ada\\nGrace'")

    ada.type("#say input", "<b>Beans</b> & peas")
    for page in (ada, grace):
        page.wait("lines.querySelector('p')?.textContent == '<b>Beans</b> & peas'")
    grace.type("#say input", "Lovely!")
    ada.wait("lines.children.length == 2")

    grace.reload()
    grace.wait("lines.children.length == 2")
    assert grace.value("lines.lastChild.querySelector('p').textContent") == "Lovely!"
    assert grace.value("lines.lastChild.querySelector('b').textContent") == "Grace"

    # The hall service ran on the first node, so the second node must start a replacement.
    first.kill()
    grace.wait("people.innerText == 'Grace'")
    grace.type("#say input", "Ada?")
    grace.wait("lines.children.length == 3")
    ada.wait("state.textContent == 'connecting …'")


class Guest(Peer):
    """A chat client that can send arbitrary messages."""

    def __init__(self, port: int) -> None:
        super().__init__(port, "/live")

    def send_command(self, tag: str, *fields: str) -> None:
        self.send_text(json.dumps({"tag": tag, "fields": fields}))

    def next_update(self, key: str) -> list[object]:
        """Return the value of `key` from the next update in which it is not empty."""
        while True:
            if found := json.loads(self.receive_text()).get(key):
                return list(found)

    def wait_for_people(self, *names: str) -> None:
        """Skip updates until the room has exactly these people."""
        while self.next_update("people") != list(names):
            pass


def test_invalid_and_hostile_messages_do_not_disturb_the_room(
    nodes: list[tuple[Program, int]],
) -> None:
    here, there = (port for _, port in nodes)
    with Guest(here) as ada:
        ada.send_command("Enter", "garden", "Ada")
        assert ada.next_update("people") == ["Ada"]
        for message in (
            *("", "{}", "[" * 100_000, '{"tag": "Say", "fields": [7]}'),
            *(
                json.dumps({"tag": "Enter", "fields": fields})
                for fields in (["x" * 41, "y"], ["x", " "])
            ),
            json.dumps({"tag": "Say", "fields": ["x" * 2001]}),
        ):
            with Guest(there) as other:
                other.send_text(message)
                assert other.wait_for_close() == b"\x03\xe8"
        with Guest(there) as other:
            other.send_command("Say", "from outside")
            other.send_command("Enter", "garden", "Eve")
            assert ada.next_update("people") == ["Ada", "Eve"]
            other.send_command("Say", "a\0b")
            other.send_command("Say", "'); DROP TABLE lines; --")
            (line,) = ada.next_update("lines")
            assert isinstance(line, dict)
            assert (line["name"], line["text"]) == ("Eve", "'); DROP TABLE lines; --")
        assert ada.next_update("people") == ["Ada"]


def test_guest_leaves_the_old_room_when_entering_another(nodes: list[tuple[Program, int]]) -> None:
    first_port, second_port = (port for _, port in nodes)
    with Guest(first_port) as ada, Guest(second_port) as eve:
        ada.send_command("Enter", "garden", "Ada")
        assert ada.next_update("people") == ["Ada"]
        eve.send_command("Enter", "garden", "Eve")
        assert ada.next_update("people") == ["Ada", "Eve"]
        eve.wait_for_people("Ada", "Eve")
        eve.send_command("Enter", "kitchen", "Eve")
        assert ada.next_update("people") == ["Ada"]
        assert eve.next_update("people") == ["Eve"]
        ada.send_command("Say", "for the garden")
        assert ada.next_update("lines")
        eve.send_command("Say", "for the kitchen")
        (line,) = eve.next_update("lines")
        assert isinstance(line, dict)
        assert line["text"] == "for the kitchen"


def test_restarted_node_rejoins_the_cluster(nodes: list[tuple[Program, int]]) -> None:
    (first, _), (_, there) = nodes
    first.kill()
    with Guest(there) as grace:
        grace.send_command("Enter", "garden", "Grace")
        assert grace.next_update("people") == ["Grace"]
        here = port_of(Program(first.path))
        # The node may start its own hall before it rejoins. The duplicate exits when the nodes
        # connect, so retry.
        met = False
        while not met:
            with (
                suppress(AssertionError, ConnectionError),
                Guest(here) as ada,
                Guest(there) as alan,
            ):
                ada.send_command("Enter", "garden", "Ada")
                alan.send_command("Enter", "garden", "Alan")
                while not met:
                    met = {"Ada", "Alan"} <= set(map(str, ada.next_update("people")))
