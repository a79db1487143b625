"""LSP protocol handling: lifecycle, error responses, document sync and diagnostics."""

import json
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from lsprotocol import types as lsp

from tests.lsp.editor import Editor, applied, marked
from tests.support import forking

PROGRAM = "fn main() do\n  println(1)\nend\n"


class Wire:
    """A raw JSON-RPC connection to a server process, without a client library."""

    def __init__(self, launcher: list[str] = forking.MESHC) -> None:
        command = [*launcher, "lsp"]
        self.process = forking.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE
        )

    def send(self, *messages: dict[str, Any]) -> None:
        """Send the messages in a single write."""
        data = b""
        for message in messages:
            body = json.dumps({"jsonrpc": "2.0", **message}).encode()
            data += b"Content-Length: %d\r\n\r\n%s" % (len(body), body)
        assert self.process.stdin is not None
        self.process.stdin.write(data)
        self.process.stdin.flush()

    def receive(self) -> dict[str, Any]:
        assert self.process.stdout is not None
        length = 0
        while line := self.process.stdout.readline().strip():
            length = int(line.partition(b":")[2])
        found: dict[str, Any] = json.loads(self.process.stdout.read(length))
        return found

    def response(self, number: int) -> dict[str, Any]:
        while True:
            found = self.receive()
            if found.get("id") == number:
                return found


@pytest.fixture
def wire(request: pytest.FixtureRequest) -> Any:
    connection = Wire(getattr(request, "param", forking.MESHC))
    yield connection
    connection.process.kill()
    connection.process.communicate()


@pytest.mark.slow
def test_invalid_requests_get_error_codes_throughout_the_lifecycle(wire: Wire) -> None:
    wire.send({"id": 1, "method": "textDocument/hover"})
    assert wire.receive()["error"]["code"] == -32002
    wire.send({"id": 2, "method": "initialize", "params": {"capabilities": {}}})
    result = wire.receive()["result"]
    assert result["serverInfo"]["name"] == "meshc"
    wire.send({"id": 3, "method": "textDocument/nothing", "params": {}})
    assert wire.response(3)["error"]["code"] == -32601
    wire.send({"id": 4, "method": "textDocument/hover", "params": {}})
    assert wire.response(4)["error"]["code"] == -32602
    wire.send({"method": "$/unknown"}, {"id": 5, "method": "shutdown"})
    assert wire.response(5)["result"] is None
    wire.send({"id": 6, "method": "textDocument/hover", "params": {}})
    assert wire.response(6)["error"]["code"] == -32600
    wire.send({"method": "exit"})
    assert wire.process.wait(60) == 0


@pytest.mark.slow
def test_exit_without_shutdown_has_status_1(wire: Wire) -> None:
    wire.send({"id": 1, "method": "initialize", "params": {}})
    wire.receive()
    wire.send({"method": "exit"})
    assert wire.process.wait(60) == 1


@pytest.mark.slow
def test_server_exits_when_stdin_is_closed(wire: Wire) -> None:
    assert wire.process.stdin is not None
    wire.process.stdin.close()
    assert wire.process.wait(60) == 1
    wire.process.stdin = None


@pytest.mark.slow
def test_invalid_json_gets_a_parse_error(wire: Wire) -> None:
    assert wire.process.stdin is not None
    wire.process.stdin.write(b"Content-Length: 3\r\n\r\n{x}")
    wire.process.stdin.flush()
    assert wire.receive()["error"]["code"] == -32700


@pytest.mark.slow
def test_cancelled_requests_are_dropped(wire: Wire, tmp_path: Path) -> None:
    uri = (tmp_path / "main.mpl").as_uri()
    document = {"uri": uri, "languageId": "mesh", "version": 1, "text": PROGRAM}
    hover = {"textDocument": {"uri": uri}, "position": {"line": 0, "character": 4}}
    wire.send({"id": 1, "method": "initialize", "params": {}})
    wire.receive()
    wire.send(
        {"method": "textDocument/didOpen", "params": {"textDocument": document}},
        {"id": 2, "method": "textDocument/hover", "params": hover},
        {"id": 3, "method": "textDocument/hover", "params": hover},
        {"method": "$/cancelRequest", "params": {"id": 3}},
    )
    assert "main" in wire.response(2)["result"]["contents"]["value"]
    assert wire.response(3)["error"]["code"] == -32800


@pytest.mark.slow
def test_diagnostics_carry_the_document_version(shared: Editor) -> None:
    shared.open(PROGRAM)
    assert [d.code for d in shared.diagnostics()] == ["E0001"]
    shared.change(PROGRAM.replace("1", '"a"'))
    assert shared.diagnostics() == []
    shared.change(PROGRAM.replace("1", '"b"'))
    assert shared.diagnostics() == []


@pytest.mark.slow
def test_incremental_changes_are_applied_in_order(shared: Editor) -> None:
    shared.open('fn main() do\n  println("grüße 🙂")\nend\n')
    assert shared.diagnostics() == []

    def change(character: int, length: int, text: str) -> Any:
        start = lsp.Position(line=1, character=character)
        end = lsp.Position(line=1, character=character + length)
        return lsp.TextDocumentContentChangePartial(range=lsp.Range(start, end), text=text)

    # Replace the string literal with a number. The emoji is two UTF-16 code units long.
    shared.edit([change(10, 10, ""), change(10, 0, "12")])
    (found,) = shared.diagnostics()
    assert (found.code, found.range.start.character, found.range.end.character) == ("E0001", 10, 12)


@pytest.mark.slow
@pytest.mark.parametrize(("encoding", "character"), [("utf-8", 18), ("utf-16", 15)])
def test_positions_use_the_negotiated_encoding(
    tmp_path: Path, encoding: str, character: int
) -> None:
    editor = Editor(tmp_path, [encoding])
    assert editor.server.capabilities.position_encoding == encoding
    editor.open('fn main() do\n  f("ü🙂", "", x)\nend\n\nfn f(a, b, c) = println("${a}${b}${c}")\n')
    (found,) = editor.diagnostics()
    assert found.range.start.character == character
    editor.close()


@pytest.mark.slow
def test_change_updates_the_diagnostics_of_importers(editor: Editor) -> None:
    editor.open("pub fn one() = 1\n", "other.mpl")
    editor.open('from Other import one\n\nfn main() = println("${one() + 1}")\n')
    assert editor.diagnostics() == []
    editor.change('pub fn one() = "1"\n', "other.mpl")
    assert [d.code for d in editor.diagnostics("other.mpl")] == []
    found = editor.published.get(timeout=60)
    assert found.uri == editor.uri("main.mpl")
    assert [d.code for d in found.diagnostics] == ["E0001"]


@pytest.mark.slow
def test_closing_a_document_clears_its_diagnostics(editor: Editor) -> None:
    editor.open(PROGRAM)
    assert len(editor.diagnostics()) == 1
    document = lsp.TextDocumentIdentifier(uri=editor.uri("main.mpl"))
    editor.client.text_document_did_close(lsp.DidCloseTextDocumentParams(text_document=document))
    assert editor.published.get(timeout=60).diagnostics == ()


@pytest.mark.slow
def test_invalid_manifest_is_reported_in_the_open_file(shared: Editor) -> None:
    (shared.root / "mesh.toml").write_text("[package]\nversion = 1\n")
    shared.open(PROGRAM)
    messages = [d.message for d in shared.diagnostics()]
    assert "mesh.toml" in messages[0]
    assert messages[1].startswith("expected String")


@pytest.mark.slow
def test_project_modules_resolve_despite_a_missing_package(shared: Editor) -> None:
    manifest = '[package]\nname = "a"\nversion = "1"\n[dependencies]\nb = "1.0"\n'
    (shared.root / "mesh.toml").write_text(manifest)
    (shared.root / "own.mpl").write_text("pub fn one() = 1\n")
    shared.open("import Own\n\nfn main() = println(Own.one())\n")
    messages = [d.message for d in shared.diagnostics()]
    assert "the package `b` 1.0 is not installed" in messages[0]
    assert messages[1].startswith("expected String")


@pytest.mark.slow
def test_unsaved_document_gets_diagnostics(shared: Editor) -> None:
    shared.open(PROGRAM, "elsewhere/new.mpl", save=False)
    assert [d.code for d in shared.diagnostics("elsewhere/new.mpl")] == ["E0001"]


@pytest.mark.slow
def test_unsaved_file_is_part_of_its_project(shared: Editor) -> None:
    shared.open("import Fresh\n\nfn main() = println(Fresh.one())\n")
    assert [d.code for d in shared.diagnostics()] == ["E0031"]
    shared.open('import Other\n\npub fn one() = "1"\n', "fresh.mpl", save=False)
    assert [d.code for d in shared.diagnostics("fresh.mpl")] == ["E0031"]
    shared.change("import Fresh\n\nfn main() = println(Fresh.one())\n\n")
    assert shared.diagnostics() == []


@pytest.mark.slow
def test_import_cycle_is_reported_and_analysis_continues(shared: Editor) -> None:
    shared.open("import A\nimport Sound\n\nfn main() = println(Sound.text(1))\n")
    assert [d.code for d in shared.diagnostics()] == ["E0031", "E0031"]
    shared.open('pub fn text(n :: Int) = "${n}"\n', "sound.mpl")
    shared.open("from B import b\n\npub fn a() = b() + 1\n", "a.mpl")
    shared.diagnostics("a.mpl")
    shared.open('from A import a\nfrom Sound import text\n\npub fn b() = 1 + "x"\n', "b.mpl")
    found = shared.diagnostics("b.mpl")
    assert [(d.range.start.line, d.code) for d in found if d.code != "H0001"] == [
        (0, "E0054"),
        (3, "E0001"),
    ]
    assert found[0].message.startswith("Circular dependency: A -> B -> A")
    shared.change("import A\nimport Sound\n\nfn main() = println(Sound.text(2))\n")
    assert [d.code for d in shared.diagnostics() if d.code != "H0001"] == []


def test_client_helper_applies_edits_at_utf16_positions() -> None:
    text, position = marked("a\nü🙂¦b")
    edit = lsp.TextEdit(range=lsp.Range(position, position), new_text="x")
    assert applied(text, [edit]) == "a\nü🙂xb"


@pytest.mark.slow
def test_change_to_a_watched_file_updates_diagnostics(wire: Wire, tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("")
    (tmp_path / "other.mpl").write_text("pub fn one() = 1\n")
    uri = (tmp_path / "main.mpl").as_uri()
    text = 'from Other import one\n\nfn main() = println("${one() + 1}")\n'
    document = {"uri": uri, "languageId": "mesh", "version": 1, "text": text}
    capabilities = {"workspace": {"didChangeWatchedFiles": {"dynamicRegistration": True}}}
    wire.send({"id": 1, "method": "initialize", "params": {"capabilities": capabilities}})
    wire.receive()
    wire.send({"method": "initialized", "params": {}})
    wire.receive()
    request = wire.receive()
    assert request["method"] == "client/registerCapability"
    wire.send({"id": request["id"], "result": None})
    wire.send({"method": "textDocument/didOpen", "params": {"textDocument": document}})
    assert wire.receive()["params"]["diagnostics"] == []
    (tmp_path / "other.mpl").write_text('pub fn one() = "1"\n')
    changes = [{"uri": (tmp_path / "other.mpl").as_uri(), "type": 2}]
    wire.send({"method": "workspace/didChangeWatchedFiles", "params": {"changes": changes}})
    assert [d["code"] for d in wire.receive()["params"]["diagnostics"]] == ["E0001"]


FAULTY_SERVER = """\
import sys
from meshc.cli import main
from meshc.tools.lsp import session

original = session.lsp_diagnostics

def faulty(view):
    if view.uri.endswith("/faulty.mpl"):
        raise KeyError("planted")
    return original(view)

session.lsp_diagnostics = faulty
sys.exit(main())
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("wire", "name", "logged"),
    [
        # The project's `a_b.mpl` is already the module `AB`.
        (forking.MESHC, "a__b.mpl", "a__b.mpl is not part of any program"),
        ([sys.executable, "-c", FAULTY_SERVER], "faulty.mpl", "KeyError: 'planted'"),
    ],
    ids=["duplicate module", "internal error"],
    indirect=["wire"],
)
def test_document_that_cannot_be_checked_is_logged_and_others_get_diagnostics(
    wire: Wire, tmp_path: Path, name: str, logged: str
) -> None:
    def open_document(file: str, text: str) -> None:
        document = {"uri": (tmp_path / file).as_uri(), "version": 1, "text": text}
        wire.send({"method": "textDocument/didOpen", "params": {"textDocument": document}})

    (tmp_path / "main.mpl").write_text(PROGRAM)
    (tmp_path / "a_b.mpl").write_text("")
    wire.send({"id": 1, "method": "initialize", "params": {}})
    wire.receive()
    open_document(name, "")
    assert wire.process.stderr is not None
    assert any(logged in line.decode() for line in wire.process.stderr)
    open_document("main.mpl", PROGRAM)
    published = wire.receive()["params"]
    assert published["uri"] == (tmp_path / "main.mpl").as_uri()
    assert "E0001" in [diagnostic.get("code") for diagnostic in published["diagnostics"]]


@pytest.mark.slow
def test_sigint_stops_the_server_cleanly(wire: Wire) -> None:
    wire.send({"id": 1, "method": "initialize", "params": {}})
    wire.receive()
    wire.process.send_signal(signal.SIGINT)
    assert wire.process.wait(60) == 130
    assert wire.process.stderr is not None
    assert wire.process.stderr.read() == b""
