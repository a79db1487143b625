"""Process statistics from a running node in hovers. The server never blocks on the node."""

import socket
from pathlib import Path
from threading import Event

import pytest
from lsprotocol import types as lsp

from meshc.tools.lsp import live_node_info
from tests.cluster.mesh_programs import COOKIE, Program, killing_programs
from tests.lsp.editor import Editor
from tests.support.free_ports import reserved_ports

MAIN = """\
actor clerk() do
  receive do
    "go" -> clerk()
  end
end

fn main() do
  let _ = Node.start("shop@127.0.0.1:PORT", "COOKIE")
  let _ = spawn(clerk)
  send(spawn(cl¦erk), "wait")
  println("up")
end
"""


def configure_node(editor: Editor, node: str, cookie_file: Path) -> None:
    cookie_file.write_text(COOKIE)
    cookie_file.chmod(0o600)
    settings = {"mesh": {"node": node, "cookieFile": str(cookie_file)}}
    editor.client.workspace_did_change_configuration(
        lsp.DidChangeConfigurationParams(settings=settings)
    )


def hover(editor: Editor, cursor: lsp.Position) -> str:
    shown = editor.request_at("Hover", "text_document_hover", cursor)
    assert isinstance(shown.contents, lsp.MarkupContent)
    return shown.contents.value


@pytest.mark.slow
def test_hover_shows_process_statistics_while_the_node_runs(editor: Editor, tmp_path: Path) -> None:
    with reserved_ports(1) as (port,), killing_programs():
        node = f"shop@127.0.0.1:{port}"
        text = MAIN.replace("PORT", str(port)).replace("COOKIE", COOKIE)
        cursor = editor.open(text)
        program = Program(tmp_path / "main.mpl")
        program.expect("up")
        static = hover(editor, cursor)
        assert static == "```mesh\nactor clerk() -> Pid<String>\n```"
        configure_node(editor, node, tmp_path / "cookie")
        while (shown := hover(editor, cursor)) == static:
            pass
        assert shown == f"{static}\n\nOn `{node}`: 2 running, longest mailbox 1, restarts 0"
        program.kill()
        while hover(editor, cursor) != static:
            pass


@pytest.mark.slow
def test_hover_does_not_wait_for_an_unresponsive_node(editor: Editor, tmp_path: Path) -> None:
    cursor = editor.open(MAIN)
    static = hover(editor, cursor)
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
        configure_node(editor, f"shop@127.0.0.1:{port}", tmp_path / "cookie")
        # Accept the server's connection, but never respond.
        connection = listener.accept()[0]
        assert hover(editor, cursor) == static
        connection.close()


def test_lookup_does_not_block_while_a_query_is_pending(monkeypatch: pytest.MonkeyPatch) -> None:
    queried, released, responded = Event(), Event(), Event()

    def query(_self: object) -> None:
        queried.set()
        released.wait(60)
        responded.set()

    monkeypatch.setattr(live_node_info.LiveNodeInfo, "_query_node", query)
    info = live_node_info.LiveNodeInfo("shop@127.0.0.1:1", "")
    try:
        assert queried.wait(60)
        assert info.of("Main", "clerk") is None
        assert not responded.is_set()
    finally:
        info.close()
        released.set()
