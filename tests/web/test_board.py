"""Tests for the `board` sample, on real nodes and in a browser."""

import json
import os
import shutil
import signal
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

import pytest

from tests.cluster.launchers import Launcher
from tests.cluster.mesh_programs import Program, killing_programs
from tests.docs.code_blocks import BLOCKS, ROOT
from tests.support import forking
from tests.support.free_ports import consecutive_ports, reserved_ports
from tests.support.project_files import write_files
from tests.web.browser import Browser, Page, running_browser
from tests.web.http_client import Client, port_of
from tests.web.watch_clients import SocketFollower

pytestmark = pytest.mark.slow

SAMPLE = ROOT / "samples" / "board"
NODES = 3
LISTENING = r"listening on \S+:(\d+)"
BOARD_TOP = "cards.getBoundingClientRect().top"

Point = tuple[int, int]


@pytest.fixture(autouse=True)
def _programs() -> Iterator[None]:
    with killing_programs():
        yield


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    with running_browser() as browser:
        yield browser


def start_node(directory: Path, port: int = 0) -> Program:
    return Program(SAMPLE, PORT=str(port), MESH_STORE=f"sqlite:{directory}/board.db")


@contextmanager
def running_cluster(directory: Path) -> Iterator[tuple[Launcher, int]]:
    """Run a copy of the sample on three nodes. Yield their launcher and their HTTP port."""
    shutil.copytree(SAMPLE, directory / "board")
    meshc = forking.meshc_with({"meshrt.cluster.launcher.rolling_restart.CANARY_SECONDS": 0})
    variables = {
        "PORT": "0",
        "TMPDIR": str(directory),
        "MESH_LOG": "mesh.launcher=debug",
        "MESH_CLUSTER_PORT": str(consecutive_ports(NODES)[0]),
        "MESH_HTTP_DRAIN_MS": "0",
    }
    launcher = Launcher([*meshc, "run", "--nodes", str(NODES), "board"], directory, variables)
    with launcher.process:
        try:
            yield launcher, int(launcher.expect(LISTENING, NODES)[0])
        finally:
            launcher.process.kill()


def put(
    port: int, card: object, *, key: str | None, target: str = "/cards?board=b&user=ann"
) -> int:
    """Post a card, and return the status."""
    fields = "" if key is None else f"Idempotency-Key: {key}\r\n"
    with Client(port) as client:
        body = json.dumps(card).encode()
        return client.request(target, method="POST", body=body, fields=fields).status


def card(text: str, at: Point = (0, 0)) -> dict[str, object]:
    return {"id": text, "is_new": True, "text": text, "x": at[0], "y": at[1]}


def open_tab(browser: Browser, port: int, user: str) -> Page:
    tab = browser.open(f"http://127.0.0.1:{port}/?board=b&user={user}")
    # Each tab behaves like the active window of its own computer.
    tab.command("Emulation.setFocusEmulationEnabled", enabled=True)
    tab.wait("state.textContent == 'Live'")
    return tab


def drag(tab: Page, start: Point, end: Point) -> None:
    """Drag the card at `start` to `end`. Both are positions on the board."""
    tab.value("Promise.allSettled(document.getAnimations().map(motion => motion.finished))")
    top = round(tab.value(BOARD_TOP))
    tab.drag((start[0] + 9, start[1] + top + 9), (end[0] + 9, end[1] + top + 9))


def expect_cards(tabs: list[Page], cards: dict[str, Point]) -> None:
    """Wait until each tab is connected, has saved its changes, and shows exactly these cards."""
    shown = """[
      cards.querySelector('.unsaved') ? 'unsaved' : state.textContent,
      [...cards.children].filter(c => !c.hidden).map(c =>
        `${c.firstElementChild.textContent} ${c.style.left} ${c.style.top}`).sort(),
    ]"""
    places = sorted(f"{text} {x}px {y}px" for text, (x, y) in cards.items())
    for tab in tabs:
        tab.wait(f"JSON.stringify({shown}) == JSON.stringify({json.dumps(['Live', places])})")


def expect_board(tabs: list[Page], cards: dict[str, Point], users: list[str]) -> None:
    """Wait until each tab is connected, and shows exactly these cards and users."""
    shown = "[...users.children].map(item => item.textContent)"
    for tab in tabs:
        tab.wait(f"JSON.stringify({shown}) == JSON.stringify({json.dumps(users)})")
    expect_cards(tabs, cards)


def test_sample_has_at_most_80_lines_of_code() -> None:
    sources = [path for path in SAMPLE.glob("*.mpl") if not path.name.endswith(".test.mpl")]
    lines = [line.strip() for path in sources for line in path.read_text().splitlines()]
    assert len([line for line in lines if line and not line.startswith("#")]) <= 80


def test_simulations_of_the_sample_pass() -> None:
    done = forking.meshc(["test", "--sim-seeds", "1", "-j", "1"], SAMPLE, os.environ)
    assert (done.returncode, "4 passed" in done.stdout) == (0, True), done.stdout + done.stderr


def test_invalid_requests_get_400_and_change_nothing(tmp_path: Path) -> None:
    port = port_of(start_node(tmp_path))
    long = "x" * 41
    assert put(port, card("kept"), key="used") == 204
    for key in None, "", "x" * 256, "used":
        assert put(port, card("refused"), key=key) == 400, key
    for body in "text", {"id": "a"}, card("x" * 21), card("a") | {"x": "left"}:
        assert put(port, body, key="new") == 400, body
    for target in (
        "/cards?board=b",
        "/cards?board=b&user=",
        f"/cards?board=b&user={long}",
        f"/cards?board={long}&user=a",
    ):
        assert put(port, card("refused"), key="new", target=target) == 400, target
        with Client(port) as client:
            assert client.request(target).status == 400, target
    large = card("large") | {"text": "é" * 250}
    assert put(port, large, key="fits") == 204
    assert put(port, large | {"text": "é" * 251}, key="too long") == 400
    with SocketFollower(port, "/cards?board=b&user=ann") as follower:
        assert follower.next_value()["cards"].keys() == {"kept", "large"}


@pytest.mark.external
def test_page_edits_cards_and_shows_users_and_status(browser: Browser, tmp_path: Path) -> None:
    with reserved_ports(1) as (port,):
        node = start_node(tmp_path, port)
        port_of(node)
        ann, bob = tabs = [open_tab(browser, port, user) for user in ("ann", "%3Cb%3E")]
        users = ["<b>", "ann"]
        ann.value("add.click()")
        ann.type(".text", "<i>Tea")
        bob.wait("cards.querySelector('.text')?.textContent == '<i>Tea'")
        x, y = bob.value("[cards.firstChild.offsetLeft, cards.firstChild.offsetTop]")
        drag(bob, (x, y), (10, 10))
        expect_board(tabs, {"<i>Tea": (10, 10)}, users)

        node.kill()
        ann.wait("state.textContent == 'Reconnecting …'")
        drag(ann, (10, 10), (10, 10))
        ann.type(".text", " time")
        ann.wait("cards.querySelector('.unsaved .note').textContent == 'Not saved yet …'")
        start_node(tmp_path, port)
        expect_board(tabs, {"<i>Tea time": (10, 10)}, users)

        drag(bob, (10, 10), (10, 10))
        bob.value("getSelection().selectAllChildren(document.activeElement)")
        bob.type(".text", " ")
        expect_board(tabs, {}, users)
        bob.command("Page.close")
        expect_board([ann], {}, ["ann"])
        ann.resize(360, 640)
        ann.wait("document.documentElement.scrollWidth == 360")
        ann.command("Page.close")


@pytest.mark.external
@pytest.mark.parametrize("width", [360, 800])
def test_cards_stay_in_place_when_users_or_status_change(
    browser: Browser, tmp_path: Path, width: int
) -> None:
    node = start_node(tmp_path)
    port = port_of(node)
    tab = open_tab(browser, port, "ann")
    tab.resize(width, 640)
    tab.wait(f"innerWidth == {width}")
    top = tab.value(BOARD_TOP)
    with ExitStack() as followers:
        for number in range(12):
            followers.enter_context(SocketFollower(port, f"/cards?board=b&user=user{number}"))
        tab.wait("users.children.length == 13")
        assert tab.value(BOARD_TOP) == top
        assert tab.value("document.documentElement.scrollWidth") == width
    node.kill()
    tab.wait("state.textContent == 'Reconnecting …'")
    assert tab.value(BOARD_TOP) == top
    tab.command("Page.close")


@pytest.mark.external
def test_eight_tabs_agree_after_crashes_and_a_deployment(browser: Browser, tmp_path: Path) -> None:
    users = [f"user{number}" for number in range(8)]
    cards = {user: (at % 2 * 300, at // 2 * 60) for at, user in enumerate(users)}
    with running_cluster(tmp_path) as (launcher, port):
        tabs = [open_tab(browser, port, user) for user in users]
        for user in users:
            assert put(port, card(user, cards[user]), key=user) == 204
        expect_board(tabs, cards, users)

        def move_all(distance: int) -> None:
            for user, tab in zip(users, tabs, strict=True):
                x, y = cards[user]
                cards[user] = x + distance, y
                drag(tab, (x, y), cards[user])

        # One of the crashes hits the board's node, and each tab loses its socket.
        for count, pid in enumerate(launcher.pids(NODES), 1):
            os.kill(pid, signal.SIGKILL)
            move_all(6)
            launcher.expect(LISTENING, NODES + count)
            expect_board(tabs, cards, users)

        source = tmp_path / "board" / "boards.mpl"
        in_upper_case = "Page { cards, users: users.map(String.to_upper) }"
        source.write_text(source.read_text().replace("Page { cards, users }", in_upper_case))
        launcher.process.send_signal(signal.SIGUSR2)
        for count in range(1, NODES + 1):
            move_all(6)
            launcher.expect(LISTENING, 2 * NODES + count)
            # A drag is relative, so it must not start from the outdated card of a disconnected tab.
            expect_cards(tabs, cards)
        launcher.expect("all nodes run the new build", 1)
        expect_board(tabs, cards, [user.upper() for user in users])
        for tab in tabs:
            tab.command("Page.close")


@pytest.mark.external
def test_post_whose_response_is_lost_applies_once(browser: Browser, tmp_path: Path) -> None:
    users = ["ann", "bob"]
    with running_cluster(tmp_path) as (_, port):
        ann, bob = tabs = [open_tab(browser, port, user) for user in users]
        assert put(port, card("tea"), key="first") == 204
        expect_board(tabs, {"tea": (0, 0)}, users)
        ann.command("Fetch.enable", patterns=[{"urlPattern": "*", "requestStage": "Response"}])
        drag(ann, (0, 0), (100, 0))
        lost = ann.event("Fetch.requestPaused")
        expect_board([bob], {"tea": (100, 0)}, users)
        drag(bob, (100, 0), (200, 0))
        with SocketFollower(port, "/cards?board=b&user=bob") as follower:
            follower.wait_for(lambda page: page["cards"]["tea"]["x"] == 200)

        ann.command("Fetch.failRequest", requestId=lost["requestId"], errorReason="ConnectionReset")
        repeated = ann.event("Fetch.requestPaused")
        assert [lost["responseStatusCode"], repeated["responseStatusCode"]] == [204, 204]
        ann.command("Fetch.disable")
        # A tab that shows this later card would also show the effect of the repetition.
        assert put(port, card("later"), key="later") == 204
        expect_board(tabs, {"tea": (200, 0), "later": (0, 0)}, users)
        for tab in tabs:
            tab.command("Page.close")


@pytest.fixture
def pair(browser: Browser, tmp_path: Path) -> Iterator[tuple[Page, Page, int]]:
    """The tabs of two users on a board with the card "tea", and the port."""
    port = port_of(start_node(tmp_path))
    ann, bob = tabs = [open_tab(browser, port, user) for user in ("ann", "bob")]
    assert put(port, card("tea"), key="first") == 204
    expect_cards(tabs, {"tea": (0, 0)})
    yield ann, bob, port
    for tab in tabs:
        tab.command("Page.close")


def mouse(tab: Page, kind: str, x: int, y: int) -> None:
    y += round(tab.value(BOARD_TOP))
    tab.command("Input.dispatchMouseEvent", type=kind, x=x, y=y, button="left", clickCount=1)


def escape(tab: Page) -> None:
    tab.command("Input.dispatchKeyEvent", type="keyDown", key="Escape", windowsVirtualKeyCode=27)


def rewrite(tab: Page, at: Point, text: str) -> None:
    drag(tab, at, at)
    tab.value("getSelection().selectAllChildren(document.activeElement)")
    tab.type(".text:read-write", text)


def expect_problem(tab: Page, text: str, problem: str) -> None:
    shown = "[...cards.querySelectorAll('.failed :is(.text, .note)')].map(p => p.textContent)"
    tab.wait(f"{shown}.join('|') == {json.dumps(f'{text}|Not saved. {problem}')}")


def choose(tab: Page, label: str) -> None:
    button = f"[...cards.querySelectorAll('.failed button')].find(b => b.textContent == '{label}')"
    box = tab.value(f"{button}.getBoundingClientRect().toJSON()")
    point = round(box["x"]) + 5, round(box["y"]) + 5
    tab.drag(point, point)


@pytest.mark.external
def test_drag_and_edit_of_one_card_keep_each_other(pair) -> None:
    ann, bob, _ = pair
    mouse(ann, "mousePressed", 9, 9)
    mouse(ann, "mouseMoved", 109, 9)
    rewrite(bob, (0, 0), "cake")
    expect_cards([ann], {"cake": (100, 0)})
    mouse(ann, "mouseReleased", 109, 9)
    expect_cards([ann, bob], {"cake": (100, 0)})

    # The edit arrives after the drag, although its user has not seen that.
    ann.command("Fetch.enable", patterns=[{"urlPattern": "*"}])
    rewrite(ann, (100, 0), "pie")
    held = ann.event("Fetch.requestPaused")
    drag(bob, (100, 0), (200, 0))
    expect_cards([bob], {"cake": (200, 0)})
    ann.command("Fetch.continueRequest", requestId=held["requestId"])
    expect_cards([ann, bob], {"pie": (200, 0)})


@pytest.mark.external
def test_escape_cancels_an_edit_a_drag_and_a_new_card(pair) -> None:
    ann, bob, _ = pair
    drag(ann, (0, 0), (0, 0))
    ann.command("Input.insertText", text=" time")
    escape(ann)
    mouse(ann, "mousePressed", 9, 9)
    mouse(ann, "mouseMoved", 109, 9)
    expect_cards([ann], {"tea": (100, 0)})
    escape(ann)
    mouse(ann, "mouseReleased", 109, 9)
    ann.value("add.click()")
    ann.command("Input.insertText", text="cake")
    escape(ann)
    expect_cards([ann], {"tea": (0, 0)})
    # A page sends its requests in order, so this one would follow any that was not cancelled.
    drag(ann, (0, 0), (0, 50))
    expect_cards([ann, bob], {"tea": (0, 50)})


@pytest.mark.external
def test_refused_card_is_kept_with_its_reason(pair) -> None:
    ann, bob, _ = pair
    long, too_long = "long " * 100 + "text", "The text has more than 500 bytes."
    rewrite(ann, (0, 0), long)
    expect_problem(ann, long, too_long)
    drag(bob, (0, 0), (100, 0))
    ann.wait("cards.firstChild.style.left == '100px'")
    expect_problem(ann, long, too_long)
    rewrite(ann, (100, 0), "short")
    expect_cards([ann, bob], {"short": (100, 0)})

    drag(ann, (100, 0), (100, 0))
    rewrite(bob, (100, 0), " ")
    expect_cards([bob], {})
    ann.type(".text", "er")
    expect_problem(ann, "shorter", "Another user has deleted it.")
    choose(ann, "Retry")
    expect_problem(ann, "shorter", "Another user has deleted it.")
    choose(ann, "Discard")
    expect_cards([ann, bob], {})


@pytest.mark.external
def test_retry_of_an_unanswered_card_does_not_restore_it(pair) -> None:
    ann, bob, port = pair
    ann.command("Fetch.enable", patterns=[{"urlPattern": "*", "requestStage": "Response"}])
    ann.value("add.click()")
    ann.type(".text:read-write", "cake")
    lost = ann.event("Fetch.requestPaused")
    ann.command("Fetch.fulfillRequest", requestId=lost["requestId"], responseCode=500)
    ann.command("Fetch.disable")
    deletion = {"id": json.loads(lost["request"]["postData"])["id"], "text": ""}
    assert put(port, deletion, key="delete") == 204
    expect_problem(ann, "cake", "The board has not answered.")
    choose(ann, "Retry")
    expect_cards([ann], {"tea": (0, 0)})
    with SocketFollower(port, "/cards?board=b&user=bob") as follower:
        assert follower.next_value()["cards"].keys() == {"tea"}
    expect_cards([bob], {"tea": (0, 0)})


@pytest.mark.external
def test_card_that_has_timed_out_is_saved_after_a_reconnection(
    browser: Browser, tmp_path: Path
) -> None:
    with reserved_ports(1) as (port,):
        node = start_node(tmp_path, port)
        tab = open_tab(browser, port_of(node), "ann")
        node.kill()
        tab.wait("state.textContent == 'Reconnecting …'")
        tab.value("let now = 0; performance.now = () => now += 9000; add.click()")
        tab.type(".text", "tea")
        expect_problem(tab, "tea", "The board has not answered.")
        tab.value("delete performance.now")
        start_node(tmp_path, port)
        x, y = tab.value("[cards.firstChild.offsetLeft, cards.firstChild.offsetTop]")
        expect_cards([tab], {"tea": (x, y)})
        expect_cards([other := open_tab(browser, port, "bob")], {"tea": (x, y)})
        for page in tab, other:
            page.command("Page.close")


@pytest.mark.external
def test_page_of_the_guide_shows_lines_and_users(browser: Browser, tmp_path: Path) -> None:
    blocks = BLOCKS[ROOT / "docs/topics/watches.md"]
    write_files(tmp_path, {b.name: b.text.replace("8080", "0") for b in blocks if b.name})
    server = Program(tmp_path / "chat", MESH_STORE=f"sqlite:{tmp_path}/store.db")
    tab = browser.open(f"http://127.0.0.1:{port_of(server)}/?user=ann")
    tab.type("#line", "Hello")
    tab.wait(r"room.textContent == 'Online: ann\nHello'")
