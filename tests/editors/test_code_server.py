"""End-to-end test of the VS Code extension in code-server (VS Code in a browser)."""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import quote

import pytest

from tests.editors.programs import code_server, packages
from tests.editors.samples import ROOT
from tests.support.pipes import drain
from tests.support.project_files import write_files
from tests.web.browser import Page, running_browser

ILL_TYPED = """fn main() do
  let total = 1 + "2"
  println("${total}")
end
"""

EDITOR = ".monaco-editor .native-edit-context, .monaco-editor textarea"
KEYS = {"ArrowDown": 40, "F5": 116, "F9": 120}


def press(page: Page, key: str) -> None:
    """Send a key press to the focused element."""
    for kind in ("rawKeyDown", "keyUp"):
        codes = {"key": key, "code": key, "windowsVirtualKeyCode": KEYS[key]}
        page.command("Input.dispatchKeyEvent", type=kind, **codes)


def install_extension(folder: Path) -> None:
    """Install the extension and its dependencies in the extensions directory `folder`."""
    package = json.loads((ROOT / "editors/vscode/package.json").read_text())
    needed = [f"{name}@{version}" for name, version in package["dependencies"].items()]
    installed = folder / f"{package['publisher']}.{package['name']}-{package['version']}"
    ignored = shutil.ignore_patterns("node_modules", "*.vsix")
    shutil.copytree(ROOT / "editors" / "vscode", installed, ignore=ignored)
    (installed / "node_modules").symlink_to(packages("vscode", needed) / "node_modules")


@contextmanager
def running_code_server(home: Path) -> Iterator[str]:
    """Start code-server with the extension and yield its URL."""
    programs = code_server()
    install_extension(home / "extensions")
    options = [
        *("--auth", "none", "--bind-addr", "127.0.0.1:0", "--disable-workspace-trust"),
        *("--disable-telemetry", "--disable-update-check"),
        *("--extensions-dir", home / "extensions", "--user-data-dir", home / "data"),
    ]
    # Run Node.js directly, because code-server's launcher script does not forward signals.
    entry = programs.parent / "share" / "code-server" / "out" / "node" / "entry.js"
    process = subprocess.Popen(
        [programs / "node", entry, *options],
        env=os.environ | {"HOME": str(home), "VIRTUAL_ENV": sys.prefix},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    )
    try:
        assert process.stdout is not None
        output = ""
        while not (found := re.search(r"listening on (http://\S+?)/?$", output, re.MULTILINE)):
            line = process.stdout.readline()
            assert line, output
            output += line
        drain(process.stdout)
        yield found[1]
    finally:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


@pytest.mark.external
def test_editor_shows_errors_and_stops_at_a_breakpoint(tmp_path: Path) -> None:
    pytest.importorskip("debugpy")
    project = tmp_path / "app"
    write_files(project, {"main.mpl": ILL_TYPED})
    main = project / "main.mpl"
    with running_browser() as browser, running_code_server(tmp_path) as address:
        file = f"vscode-remote://{address.partition('//')[2]}{main}"
        payload = quote(json.dumps([["openFile", file]]))
        page = browser.open(f"{address}/?folder={quote(str(project))}&payload={payload}")
        page.wait("document.querySelector('.squiggly-error')")
        main.write_text(ILL_TYPED.replace('"2"', "2"))
        page.wait("!document.querySelector('.squiggly-error')")
        page.value(f"document.querySelector({EDITOR!r}).focus()")
        for key in ("ArrowDown", "F9", "F5"):
            press(page, key)
        page.wait("document.querySelector('.debug-top-stack-frame-line')")
        press(page, "F5")
        page.wait("document.querySelector('.debug-toolbar').style.display == 'none'")
