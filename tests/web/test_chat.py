"""Tests for the `chat` sample, on a real node and in a browser."""

import json
import os
import shutil
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.cluster.store_cluster import wait_until
from tests.support import forking
from tests.support.free_ports import reserved_ports
from tests.web.browser import Browser, Page, running_browser
from tests.web.chat import SAMPLE, Chat
from tests.web.http_client import port_of

pytestmark = pytest.mark.slow

TEXTS = "[...lines.querySelectorAll('p')].map(text => text.textContent)"


@pytest.fixture(autouse=True)
def _programs() -> Iterator[None]:
    with killing_programs():
        yield


@pytest.fixture
def browser() -> Iterator[Browser]:
    with running_browser() as browser:
        yield browser


def start_node(directory: Path, port: int = 0, sample: Path = SAMPLE) -> Program:
    return Program(sample, PORT=str(port), MESH_STORE=f"sqlite:{directory}/store.db")


@pytest.fixture
def port(tmp_path: Path) -> int:
    return port_of(start_node(tmp_path))


@pytest.fixture
def chat(port: int) -> Iterator[Chat]:
    with closing(Chat(port)) as chat:
        yield chat


def texts(messages) -> list[str]:
    return [message["text"] for message in messages]


def talk(chat: Chat, numbers: range) -> list[str]:
    """Let Ann say the even numbers, and Bob the odd ones. Return the texts."""
    for number in numbers:
        assert chat.say(f"Line {number}", user=("ann", "bob")[number % 2]) == (204, "")
    return [f"Line {number}" for number in numbers]


def open_tab(browser: Browser, port: int, user: str) -> Page:
    tab = browser.open(f"http://127.0.0.1:{port}/")
    # Each tab behaves like the active window of its own computer.
    tab.command("Emulation.setFocusEmulationEnabled", enabled=True)
    tab.type("#welcome input", user)
    tab.wait(f"state.textContent == 'Live' && me.textContent == '{user}'")
    return tab


def expect_texts(tab: Page, expected: list[str]) -> None:
    tab.wait(f"JSON.stringify({TEXTS}) == JSON.stringify({json.dumps(expected)})")


def top_of(tab: Page, message_id: int) -> float:
    return tab.value(f"lines.querySelector('[value=\"{message_id}\"]').getBoundingClientRect().top")


def test_sample_has_at_most_90_formatted_lines() -> None:
    sources = [path for path in SAMPLE.glob("*.mpl") if not path.name.endswith(".test.mpl")]
    assert sum(len(path.read_text().splitlines()) for path in sources) <= 90
    assert forking.meshc(["fmt", "--check", "."], SAMPLE, os.environ).returncode == 0


def test_mesh_tests_of_the_sample_pass() -> None:
    done = forking.meshc(["test", "--sim-seeds", "1", "-j", "1"], SAMPLE, os.environ)
    assert (done.returncode, "5 passed" in done.stdout) == (0, True), done.stdout + done.stderr


def test_repeated_send_is_stored_once_for_each_user(chat: Chat) -> None:
    for user in "ann", "ann", "bob":
        assert chat.say("Hello", key="same", user=user) == (204, "")
    assert chat.say("Another text", key="same", user="ann")[0] == 422
    assert [message["user"] for message in chat.history()] == ["ann", "bob"]


def test_invalid_requests_get_400_and_change_nothing(chat: Chat) -> None:
    for text in "", " \n", "x" * 2001, "x" * 2_000_000:
        assert chat.say(text) == (400, "A message needs 1 to 2,000 characters.")
    for name in "", " ", "x" * 41, "<b>", "a\0", "a\n":
        for query in {"room": name}, {"user": name}:
            assert chat.say("Hello", **query) == (400, "Invalid name of a room or a user.")
        assert chat.request("POST", "erasures", user=name)[0] == 400
        assert chat.request("GET", "live", room=name)[0] == 400
    assert chat.say("Hello", key="")[0] == 400
    assert chat.request("POST", "messages", b"\xff")[0] == 400
    for before in "", "last", 2**63:
        assert chat.request("GET", "messages", before=before) == (400, "Invalid id.")
    assert chat.request("GET", "erasures")[0] == 404
    assert chat.page(room="unused") == chat.get("rooms") == []

    unusual = ["🙂" * 2000, "a\0b", "'); DROP TABLE room_size; --"]
    for text in unusual:
        assert chat.say(text, room="2027 plans", user="Zoë 李") == (204, "")
    assert texts(chat.page(room="2027 plans")) == unusual[::-1]


def test_erasure_leaves_no_text_in_any_row_of_the_store(chat: Chat, tmp_path: Path) -> None:
    rooms = ["lobby", "garden", "kitchen"]
    # The lobby is large enough to be stored in pages.
    for room in rooms + ["lobby"] * 20:
        assert chat.say("A secret. " * 50, room=room, user="ann")[0] == 204
        assert chat.say("A remark.", room=room, user="bob")[0] == 204
    assert chat.page(text="secret")

    def stored() -> str:
        with closing(sqlite3.connect(tmp_path / "store.db")) as store:
            tables = store.execute("SELECT name FROM sqlite_schema WHERE type = 'table'").fetchall()
            return repr([store.execute(f'SELECT * FROM "{name}"').fetchall() for (name,) in tables])

    assert "secret" in stored()
    chat.erase("ann")
    wait_until(lambda: not any(chat.page(room=room, text="secret") for room in rooms), "it is gone")
    assert "secret" not in stored()
    sizes = {row["key"]: row["messages"] for row in chat.get("rooms")}
    assert sizes == {"lobby": "21", "garden": "1", "kitchen": "1"}


def test_full_room_is_reported_and_an_erasure_makes_space(tmp_path: Path) -> None:
    """The lobby starts about 60 of the largest messages below the limit of a state."""
    copy = Path(
        shutil.copytree(SAMPLE, tmp_path / "chat", ignore=shutil.ignore_patterns("*.test.*"))
    )
    epoch = "DateTime.from_unix_ms(0).unwrap()"
    message = f'Message {{ id, user: "ann", text: "🙂".repeat(2000), at: {epoch} }}'
    filled = f"= History {{ messages: for id in 0..8200 do Some({message}) end }}"
    source = copy / "rooms.mpl"
    source.write_text(source.read_text().replace("= History {}", filled))
    with closing(Chat(port_of(start_node(tmp_path, sample=copy)))) as chat:
        accepted = 0
        while (answer := chat.say("🙂" * 2000, user="bob")) == (204, ""):
            accepted += 1
            assert accepted < 200
        assert answer == (507, "The room is full.")
        assert chat.page()[0]["id"] == 8199 + accepted > 8199
        chat.erase("ann")
        wait_until(lambda: not chat.page(before=8200), "Ann's messages are erased")
        assert chat.say("🙂" * 2000, user="bob") == (204, "")


@pytest.mark.external
def test_two_pages_send_scroll_back_search_and_erase(
    browser: Browser, port: int, chat: Chat
) -> None:
    said = talk(chat, range(120))
    assert chat.say("Elsewhere", room="garden", user="bob")[0] == 204
    ann, bob = [open_tab(browser, port, user) for user in ("ann", "bob")]
    expect_texts(ann, said[70:])
    ann.wait("rooms.textContent == 'gardenlobby'")

    # Neither earlier nor later messages move the one that Ann is reading.
    place = ann.value("scroller.scrollTop = 0; lines.firstChild.getBoundingClientRect().top")
    expect_texts(ann, said[20:])
    markup = "<img src=x onerror=alert(1)> & <b>peas</b>"
    bob.type("#say input", markup)
    expect_texts(bob, [*said[70:], markup])
    expect_texts(ann, [*said[20:], markup])
    assert top_of(ann, 70) == pytest.approx(place, abs=2)
    ann.value("earlier.click()")
    expect_texts(ann, [*said, markup])
    assert ann.value("[earlier.hidden, start.textContent]") == [
        True,
        "This is the start of the room.",
    ]

    bob.type("#search input", "LINE 1")
    found = [text for text in said if text.startswith("Line 1")]
    expect_texts(bob, found)

    # The erasure reaches Ann's earlier pages, Bob's search and the other room.
    bob.value("erase.click(); confirmation.querySelector('[value=erase]').click()")
    expect_texts(ann, said[::2])
    expect_texts(bob, [text for text in found if text in said[::2]])
    wait_until(lambda: chat.page(room="garden") == [], "the garden is empty")

    bob.type("#say input", "x" * 2001)
    bob.wait("problem.textContent == 'A message needs 1 to 2,000 characters.' && !problem.hidden")
    assert bob.value("say.text.value") == "x" * 2001
    bob.resize(360, 640)
    bob.wait("document.documentElement.scrollWidth == 360")


@pytest.mark.external
def test_page_catches_up_after_a_crash_and_sends_once(browser: Browser, tmp_path: Path) -> None:
    with reserved_ports(1) as (port,):
        node = start_node(tmp_path, port)
        with closing(Chat(port_of(node))) as chat:
            said = talk(chat, range(60))
        ann = open_tab(browser, port, "ann")
        expect_texts(ann, said[10:])
        ann.value("scroller.scrollTop = 0")
        expect_texts(ann, said)

        # The message is stored, but its response is lost in the crash.
        stage = {"urlPattern": "*user=ann", "requestStage": "Response"}
        ann.command("Fetch.enable", patterns=[stage])
        ann.type("#say input", "Once")
        lost = ann.event("Fetch.requestPaused")
        expect_texts(ann, [*said, "Once"])
        ann.value("scroller.scrollTop = 300")
        node.kill()
        ann.wait("state.textContent == 'Reconnecting …'")

        # Ann misses more messages than the watch has.
        other = start_node(tmp_path)
        with closing(Chat(port_of(other))) as chat:
            missed = talk(chat, range(60, 180))
        other.kill()
        with closing(Chat(port_of(start_node(tmp_path, port)))) as chat:
            ann.command("Fetch.failRequest", requestId=lost["requestId"], errorReason="Failed")
            assert ann.event("Fetch.requestPaused")["responseStatusCode"] == 204
            assert texts(chat.history()) == [*said, "Once", *missed]
        expect_texts(ann, [*said, "Once", *missed])
