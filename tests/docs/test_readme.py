"""Tests for the code blocks in the README and the documentation.

A block's info string determines how it is checked:

* `mesh` is a complete program. The `text` block after it is its output.
* `mesh wrong` is a program with an error. The `text` block after it must occur in the output of the
  compiler or the program.
* `console` after a program shows its server's responses to `curl`.
* `mesh NAME` is one of several programs that run together, and `text NAME` is its output. Only the
  last program exits by itself.
* A program within the subset that `@sharded` and `@entity` share is also tested with the other one.
* `sh` lists commands that must work in a clean checkout.
* `python NAME.py` is a file that is written next to the document's programs.

`tests/docs/test_other_languages.py` checks examples and comparison tables for other languages.
`tests/docs/test_document_sessions.py` checks documents with shell sessions. Every other kind
of block has a dedicated test, and `EXECUTED` lists the documents that may contain it.
"""

import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path
from urllib.error import HTTPError
from urllib.request import urlopen

import pytest

from meshc.cli.options.run import add_options
from meshc.cli.parser import Parser
from meshc.manifest.schema import read as read_manifest
from tests.cluster.mesh_programs import Program, killing_programs
from tests.docs.code_blocks import (
    BLOCKS,
    EXPECTED_STDERR,
    ROOT,
    SESSIONS,
    TIMEOUT,
    Block,
)
from tests.support import forking
from tests.support.free_ports import free_ports, reserved_ports
from tests.support.log_lines import TIME, without_heads
from tests.support.tiers import sampled

README = BLOCKS[ROOT / "README.md"]


def programs(shown_by: str) -> list[tuple[Block, Block]]:
    """Return each complete program with its output block, if that block's language is
    `shown_by`.
    """
    found = []
    for blocks in BLOCKS.values():
        for at, block in enumerate(blocks):
            if block.language == "mesh" and not block.name:
                assert at + 1 < len(blocks), f"{block.place}: missing output block"
                output = blocks[at + 1]
                assert output.language in ("text", "console"), (
                    f"{block.place}: missing output block"
                )
                if output.language == shown_by:
                    found.append((block, output))
    return found


def command(path: Path) -> list[str]:
    return [sys.executable, "-m", "meshc", "run", str(path)]


def with_other_attribute(shown_by: str) -> list[tuple[Block, Block]]:
    """Return the `programs` that must also work with `@sharded` and `@entity` exchanged."""
    pairs = ((program.with_other_attribute(), output) for program, output in programs(shown_by))
    return [(program, output) for program, output in pairs if program is not None]


@pytest.mark.slow
@pytest.mark.parametrize(
    "example",
    sampled(programs("text"), 3) + with_other_attribute("text"),
    ids=lambda pair: pair[0].place,
)
def test_program_prints_the_documented_output(example: tuple[Block, Block], tmp_path: Path) -> None:
    program, output = example
    path = tmp_path / "main.mpl"
    for block in BLOCKS[ROOT / program.place.partition(":")[0]]:
        if block.language == "python" and block.name:
            (tmp_path / block.name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / block.name).write_text(block.text)
    with reserved_ports(1) as (port,):
        path.write_text(program.text.replace("8080", str(port)))
        done = forking.run(
            command(path),
            cwd=tmp_path,
            env=os.environ | forking.NO_CACHE,
            capture_output=True,
            text=True,
            timeout=TIMEOUT,
            finalize=False,
            late_preemption=True,
        )
    assert done.stdout == output.text, done.stderr
    assert done.returncode == 0
    assert "Traceback" not in done.stderr


@pytest.mark.slow
@pytest.mark.parametrize(
    "block",
    [
        other
        for blocks in BLOCKS.values()
        for block in blocks
        if block.name not in ("", "wrong") and (other := block.with_other_attribute())
    ],
    ids=lambda block: block.place,
)
def test_file_of_a_session_compiles_with_the_other_attribute(block: Block, tmp_path: Path) -> None:
    """The sessions show guarantees, such as the state after a crash, so their output may differ."""
    main = "" if "fn main()" in block.text else "\nfn main() = ()\n"
    (tmp_path / "main.mpl").write_text(block.text + main)
    done = forking.meshc(["check", "main.mpl"], tmp_path, os.environ | forking.NO_CACHE)
    assert done.returncode == 0, done.stderr


def wrong_programs() -> list[tuple[Block, Block]]:
    return [
        (block, blocks[at + 1])
        for blocks in BLOCKS.values()
        for at, block in enumerate(blocks)
        if (block.language, block.name) == ("mesh", "wrong")
    ]


@pytest.mark.slow
@pytest.mark.parametrize(("program", "report"), wrong_programs(), ids=lambda b: b.place)
def test_invalid_program_reports_the_documented_error(
    program: Block, report: Block, tmp_path: Path
) -> None:
    assert report.language == "text"
    (tmp_path / "main.mpl").write_text(program.text)
    done = forking.run(
        command(Path("main.mpl")),
        cwd=tmp_path,
        env=os.environ | forking.NO_CACHE,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=TIMEOUT,
        finalize=False,
        late_preemption=True,
    )
    assert report.text in re.sub(r" +$", "", re.sub(TIME, "…", done.stdout), flags=re.MULTILINE)
    assert "Traceback" not in done.stdout


@pytest.mark.slow
@pytest.mark.parametrize(
    ("program", "session"),
    programs("console") + with_other_attribute("console"),
    ids=lambda b: b.place,
)
def test_server_sends_the_documented_responses(
    program: Block, session: Block, tmp_path: Path
) -> None:
    path = tmp_path / "main.mpl"
    path.write_text(program.text.replace("8080", "0"))
    with killing_programs():
        server = Program(path, MESH_STORE=f"sqlite:{tmp_path}/store.db")
        port = server.error(r"server listening on .*:(\d+)$").group(1)
        printed = ""
        for line in re.findall(r"^\$ .*\n", session.text, re.MULTILINE):
            answer = curl(shlex.split(line.replace("8080", port))[1:])
            printed += line + answer.rstrip("\n") + "\n"
    assert printed == session.text


def curl(words: list[str]) -> str:
    """Emulate `curl [-d BODY] URL` and return its output."""
    program, *options, url = words
    assert program == "curl"
    body = None
    if options:
        flag, text = options
        assert flag == "-d"
        body = text.encode()
    try:
        with urlopen(url, body, TIMEOUT) as answer:
            return str(answer.read(), "utf-8")
    except HTTPError as refused:
        with refused:
            return str(refused.read(), "utf-8")


PAIRS = {"docs/topics/clusters.md": ["stock.mpl", "shop.mpl"]}


def test_every_named_program_is_listed_in_pairs() -> None:
    for document, blocks in BLOCKS.items():
        if document in SESSIONS:
            continue
        files = [b.name for b in blocks if b.language == "mesh" and b.name not in ("", "wrong")]
        names = list(dict.fromkeys(files))
        assert names == PAIRS.get(str(document.relative_to(ROOT)), [])


@pytest.mark.parametrize("document", PAIRS)
def test_two_node_example_prints_the_documented_output(document: str, tmp_path: Path) -> None:
    blocks = BLOCKS[ROOT / document]
    sources = {b.name: b.text for b in blocks if b.language == "mesh" and b.name}
    outputs = {b.name: b.text for b in blocks if b.language == "text" and b.name}
    assert list(sources) == list(outputs) == PAIRS[document]
    first, second = sources
    ports = [str(port) for port in free_ports(2)]

    def here(text: str) -> str:
        return re.sub("410([12])", lambda found: ports[int(found[1]) - 1], text)

    for name, text in sources.items():
        (tmp_path / name).write_text(here(text))
    worker = forking.Popen(
        command(tmp_path / first), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    )
    try:
        assert worker.stdout is not None
        assert worker.stdout.readline() == outputs[first]
        client = forking.run(
            command(tmp_path / second),
            capture_output=True,
            text=True,
            timeout=TIMEOUT,
            check=False,
        )
        assert client.stdout == here(outputs[second])
        assert re.fullmatch(EXPECTED_STDERR.get(second, ""), client.stderr), client.stderr
        assert client.returncode == 0
        assert worker.poll() is None
        worker.terminate()
        out, err = worker.communicate(timeout=TIMEOUT)
        assert out == ""
        assert re.fullmatch(EXPECTED_STDERR.get(first, ""), without_heads(err)), err
    finally:
        worker.kill()
        worker.wait()


def test_first_screen_of_the_readme_has_both_commands() -> None:
    screen = (ROOT / "README.md").read_text().splitlines()[:25]
    commands = [line for b in README if b.language == "sh" for line in b.text.splitlines()]
    # `./scripts/test` runs this suite, so it cannot run here. test_deploying.py installs with pip.
    assert commands == ["./scripts/meshc run samples/hello.mpl", "./scripts/test"]
    for line in commands:
        assert line in screen
        program = ROOT / line.split()[0]
        assert program.stat().st_mode & 0o111
        assert subprocess.run(["sh", "-n", str(program)], check=False).returncode == 0


def test_cluster_example_of_the_readme_is_the_two_node_sample() -> None:
    sample = (ROOT / "samples/two_nodes.mpl").read_text()
    (example,) = (block for block in README if block.name == "two_nodes.mpl")
    assert example.text == sample.partition("\n\n")[2]


def test_application_chapter_shows_the_files_of_the_template() -> None:
    template = ROOT / "meshc/cli/templates/cluster"
    shown = [b for b in BLOCKS[ROOT / "docs/guide/07-application.md"] if b.language == "mesh"]
    assert shown
    for block in shown:
        assert block.text == (template / block.name).read_text()


def test_entities_come_before_sharded_services() -> None:
    guide = "".join(path.read_text() for path in sorted(ROOT.glob("docs/guide/[0-9]*.md")))
    for text in guide, (ROOT / "README.md").read_text(), (ROOT / "docs/README.md").read_text():
        assert re.findall(r"@entity|@sharded", text)[0] == "@entity"


def test_path_to_a_tested_cluster_has_at_most_5000_words() -> None:
    chapters = sorted(ROOT.glob("docs/guide/0[1-7]-*.md"))
    assert len(chapters) == 7
    assert sum(len(path.read_text().split()) for path in chapters) <= 5000


def test_the_first_command() -> None:
    done = subprocess.run(
        ["./scripts/meshc", "run", "samples/hello.mpl"],
        cwd=ROOT,
        capture_output=True,
        text=True,
        timeout=600,
        check=False,
    )
    assert (done.stdout, done.returncode) == ("Hello, world!\n", 0), done.stderr


EXECUTED = {
    "sh": {
        "README.md",
        "docs/guide/01-installation.md",
        "docs/topics/clusters.md",
        "docs/topics/deployment.md",
    },
    "python": {
        "README.md",
        "docs/guide/from-python.md",
        "docs/guide/from-other-languages.md",
        "docs/topics/clients.md",
        "docs/topics/computing.md",
        "docs/topics/mesh-in-python.md",
        "docs/topics/operating.md",
        "docs/topics/python.md",
        "docs/topics/views.md",
    },
    "sql": {
        "docs/CHANGELOG.md",
    },
    "elixir": {"docs/guide/from-elixir.md"},
    "go": {"docs/guide/from-other-languages.md"},
    "gleam": {"docs/guide/from-other-languages.md"},
    "nginx": {"docs/topics/web.md"},
    "ini": {"docs/topics/deployment.md"},
    "toml": {
        "docs/topics/projects.md",
    },
    "html": {"docs/topics/watches.md"},
    "json": {"docs/topics/tools.md"},
    "peg": {"docs/reference/grammar.md"},
}
"""The documents that may contain each kind of code block, apart from programs, their output and
shell sessions. Each kind has its own test."""


def test_every_kind_of_block_is_tested() -> None:
    for document, blocks in BLOCKS.items():
        name = str(document.relative_to(ROOT))
        for block in blocks:
            if block.language not in ("mesh", "text", "console"):
                assert name in EXECUTED[block.language], block.place


def test_guide_code_lines_are_at_most_90_columns() -> None:
    """Longer lines need horizontal scrolling on the website."""
    for document, blocks in BLOCKS.items():
        for block in blocks:
            if document.parent.name == "guide" and block.language not in ("text", "console", "peg"):
                assert max(len(line.expandtabs(2)) for line in block.text.splitlines()) <= 90, (
                    block.place
                )


def test_documented_manifests_are_valid() -> None:
    found = 0
    for path in sorted(ROOT.glob("docs/**/*.md")):
        for text in re.findall(r"^```toml[^\n]*\n(.*?)^```$", path.read_text(), re.M | re.S):
            if "[package]" in text:
                assert read_manifest(text.encode(), str(path)).warnings == ()
                found += 1
    assert found


def test_documented_debugger_port_is_the_default() -> None:
    (block,) = (b for blocks in BLOCKS.values() for b in blocks if b.language == "json")
    port = json.loads(block.text)["connect"]["port"]
    parser = Parser()
    add_options(parser)
    assert parser.parse_args(["--debug", "--", "app"]).debug == str(port)
