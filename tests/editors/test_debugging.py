"""Debugging a Mesh program as VS Code does, with the extension's configuration and debugpy."""

import json
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.editors.samples import ROOT

pytestmark = pytest.mark.slow

PROGRAM = """fn twice(n) do
  let doubled = n * 2
  doubled + 0
end

actor clerk() do
  receive do
    n -> println("${twice(n)}")
  end
end

fn main() do
  println("${twice(4)}")
  send(spawn(clerk), 3)
end
"""


class Adapter:
    """A Debug Adapter Protocol client for a `meshc dap` subprocess."""

    def __init__(self) -> None:
        command = [sys.executable, "-m", "meshc", "dap"]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.sent = 0

    def send(self, command: str, **arguments: Any) -> None:
        self.sent += 1
        message = {"seq": self.sent, "type": "request", "command": command, "arguments": arguments}
        data = json.dumps(message).encode()
        assert self.process.stdin is not None
        self.process.stdin.write(b"Content-Length: %d\r\n\r\n%b" % (len(data), data))
        self.process.stdin.flush()

    def request(self, command: str, **arguments: Any) -> Any:
        """Send a request and return its response."""
        self.send(command, **arguments)
        return self.until(lambda message: message.get("command") == command)

    def event(self, *names: str) -> dict[str, Any]:
        """Wait for any of the named events and return it."""
        return self.until(lambda message: message.get("event") in names)

    def wait_for_stop(self) -> tuple[int, list[dict[str, Any]]]:
        """Wait until the program pauses, and return the thread ID and its stack frames."""
        thread: int = self.event("stopped", "terminated")["body"]["threadId"]
        return thread, self.request("stackTrace", threadId=thread)["body"]["stackFrames"]

    def until(self, wanted: Callable[[dict[str, Any]], bool]) -> dict[str, Any]:
        stream = self.process.stdout
        assert stream is not None
        while True:
            length = 0
            while line := stream.readline().strip():
                length = int(line.partition(b":")[2])
            assert length, "the adapter has exited"
            message: dict[str, Any] = json.loads(stream.read(length))
            assert message.get("success", True), message
            if wanted(message):
                return message


def configuration(program: Path, **settings: Any) -> dict[str, Any]:
    """Return the launch configuration that the extension resolves for `program`."""
    given = {"type": "mesh", "program": str(program), **settings}
    script = (
        f"const {{ resolveDebugConfiguration: resolve }} = "
        f"require({json.dumps(str(ROOT / 'editors/vscode/debugging.js'))});"
        f"console.log(JSON.stringify(resolve(undefined, {json.dumps(given)})))"
    )
    found: dict[str, Any] = json.loads(subprocess.check_output(["node", "-e", script]))
    return found


@pytest.mark.external
def test_debugger_stops_at_breakpoints_in_functions_and_actors(tmp_path: Path) -> None:
    pytest.importorskip("debugpy")
    if shutil.which("node") is None:
        pytest.skip("Node.js is not installed")
    main = tmp_path / "main.mpl"
    main.write_text(PROGRAM)
    (tmp_path / "meshc.py").write_text("raise SystemExit('imported from the project')")
    adapter = Adapter()
    try:
        adapter.request("initialize", adapterID="mesh", pathFormat="path")
        launch = configuration(tmp_path, console="internalConsole", cwd=str(tmp_path))
        adapter.send("launch", **launch)
        adapter.event("initialized")
        adapter.request("setBreakpoints", source={"path": str(main)}, breakpoints=[{"line": 3}])
        adapter.send("configurationDone")
        for caller in (("main", 13), ("clerk", 8)):
            thread, frames = adapter.wait_for_stop()
            assert [(frame["name"], frame["line"]) for frame in frames[:2]] == [
                ("twice", 3),
                caller,
            ]
            scopes = adapter.request("scopes", frameId=frames[0]["id"])["body"]["scopes"]
            found = adapter.request("variables", variablesReference=scopes[0]["variablesReference"])
            values = {each["name"]: each["value"] for each in found["body"]["variables"]}
            assert int(values["doubled"]) == 2 * int(values["n"])
            if caller[0] == "main":
                # Stepping must skip `println`, which is implemented in Python.
                for line in (13, 14):
                    adapter.send("next", threadId=thread)
                    thread, frames = adapter.wait_for_stop()
                    assert (frames[0]["name"], frames[0]["line"]) == ("main", line)
            adapter.send("continue", threadId=thread)
        adapter.event("terminated")
    finally:
        adapter.process.kill()
        adapter.process.communicate()


def test_adapter_reports_missing_debugpy_to_the_editor() -> None:
    script = (
        "import sys; sys.modules['debugpy'] = None; from meshc.cli import main;"
        "sys.exit(main(['dap']))"
    )
    request = json.dumps({"seq": 1, "type": "request", "command": "initialize"}).encode()
    done = subprocess.run(
        [sys.executable, "-c", script],
        input=b"Content-Length: %d\r\n\r\n%b" % (len(request), request),
        capture_output=True,
        check=False,
    )
    head, _, body = done.stdout.partition(b"\r\n\r\n")
    response = json.loads(body)
    assert head == b"Content-Length: %d" % len(body)
    assert (response["request_seq"], response["success"]) == (1, False)
    assert "pip install 'mesh-lang-py[debug]'" in response["body"]["error"]["format"]
    assert done.returncode == 1
