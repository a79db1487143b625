"""The Neovim plugin starts the language server for Mesh files."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.editors.programs import neovim
from tests.editors.samples import ROOT
from tests.support.project_files import write_files

# Waits for the server's first diagnostic and prints it.
SCRIPT = """
vim.cmd("edit lib/start.mpl")
vim.wait(40000, function() return #vim.diagnostic.get(0) > 0 end, 20)
local client = vim.lsp.get_clients({ name = "mesh" })[1]
local found = vim.diagnostic.get(0)[1]
print(table.concat({
  vim.bo.filetype, vim.bo.commentstring, client.config.root_dir, found.code, found.lnum,
}, "\\n"))
vim.cmd("quitall!")
"""


@pytest.mark.external
def test_language_server_starts_in_the_project_root(tmp_path: Path) -> None:
    manifest = '[package]\nname = "app"\nversion = "1"\nentrypoint = "lib/main.mpl"\n'
    # A manifest takes precedence over a closer main.mpl.
    write_files(
        tmp_path,
        {
            "mesh.toml": manifest,
            "lib/main.mpl": "fn main() = println(1)\n",
            "lib/start.mpl": "\npub fn start() = nothing\n",
            "script.lua": SCRIPT,
        },
    )
    recipe = (ROOT / "editors/README.md").read_text().partition("```lua\n")[2].partition("```")[0]
    (tmp_path / "init.lua").write_text(recipe.replace("/path/to/mesh", str(ROOT)))
    bin_ = Path(sys.executable).parent
    done = subprocess.run(
        [neovim(), "--headless", "-u", "init.lua", "-c", "luafile script.lua"],
        cwd=tmp_path,
        env=os.environ | {"VIRTUAL_ENV": str(bin_.parent), "XDG_STATE_HOME": str(tmp_path)},
        capture_output=True,
        text=True,
        timeout=60,
        check=True,
    )
    lines = done.stderr.replace("\r", "").split("\n")
    assert lines == ["mesh", "# %s", str(tmp_path), "E0004", "1"]
