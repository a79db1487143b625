"""Benchmark of language server latency, measured at the client.

    ./scripts/bench editor [--rounds N]

The benchmark types lines into a 1,000-line module at several positions, one keystroke at a time.
Almost every keystroke leaves the source with errors. Latency runs from the first byte of the change
to the last byte of the diagnostics from `meshc lsp`.

The edits are repeated in a module that five other open modules import, including an edit to the
signature of a function that they call. The benchmark also measures requests sent directly after a
keystroke, a hover behind cancelled requests in a large project, the server's startup time and its
memory growth.
"""

import argparse
import platform
import statistics
import sys
import tempfile
from pathlib import Path
from time import perf_counter, sleep

from scripts.benchmarks.check import program
from scripts.benchmarks.editor.server import Document, Server

LINES = 1_000
MODULES = 6
LARGE_PROJECT = 30
"""The number of modules in the large project."""
CANCELLED = 40
EDITS = 1_000
GOAL = 50
"""The goal for the diagnostics of a single module after a keystroke, in milliseconds."""

TYPED = {
    "in a function": (
        "fn parse{n}(text :: String) -> Int!String do\n",
        '  let known = List.map([text, "b"], fn word -> String.length(word) + 1 end)\n',
    ),
    "in a `case`": (
        "    Empty{n} -> 0\n",
        "    Single{n}(Item{n} { name, price, tags }) when price == 7 -> price * 2\n",
    ),
    "a new function": (
        "# The price of an order, with a discount for many items.\n",
        "pub fn cheap{n}(item :: Item{n}) -> Bool do\n  item.price < 10\nend\n",
    ),
    "a struct field": ("  price :: Int\n", "  weight :: Float\n"),
}
"""For each edit: the text in part `n` after which it is inserted, and the text to type."""
SIGNATURE = ("fn parse{n}(text :: String", ", base :: Int")
REQUESTS = ("hover", "completion", "definition", "signatureHelp")

Times = list[tuple[float, bool]]


def offset_after(text: str, part: int, after: str) -> int:
    """Return the offset just past the string `after` in the given part of a generated program."""
    begin = text.index(f"struct Item{part} ")
    return text.index(after, begin) + len(after)


def type_in(server: Server, document: Document, part: int, where: tuple[str, str]) -> Times:
    """Type an edit one key at a time, delete it again, and return each keystroke's result."""
    after, typed = (text.replace("{n}", str(part)) for text in where)
    start = offset_after(document.text, part, after)
    found = [
        server.change(document, start + done, start + done, key) for done, key in enumerate(typed)
    ]
    server.change(document, start, start + len(typed), "")
    return found


def project(folder: Path, modules: int) -> list[Document]:
    """Write a project in which every module calls the first one, and return its documents."""
    shared = program(LINES).replace("fn ", "pub fn ").replace("pub fn main() do", "pub fn all() do")
    shared = shared.replace("(pub fn ", "(fn ").replace(", pub fn ", ", fn ")
    (folder / "shared.mpl").write_text(shared)
    names = ["main", *(f"other{number}" for number in range(2, modules))]
    for name in names:
        text = f"import Shared\n\n{program(LINES)}\npub fn own(text) = Shared.parse2(text)\n"
        if name != "main":
            text = text.replace("fn main() do", "fn all() do")
        (folder / f"{name}.mpl").write_text(text)
    return [Document(folder / f"{name}.mpl") for name in ("shared", *names)]


def row(name: str, found: list[float], goal: int | None = None) -> None:
    """Print the count, median, 95th percentile and maximum of some latencies."""
    found = sorted(found)
    shown = (
        f"{statistics.median(found):>9.1f}{found[int(len(found) * 0.95)]:>9.1f}{found[-1]:>9.1f}"
    )
    print(f"{name:34}{len(found):>6}{shown}{goal or '':>7}".rstrip())


def request_latencies(server: Server, document: Document, rounds: int) -> dict[str, list[float]]:
    """Return the latencies, in milliseconds, of each request sent directly after a keystroke."""
    found: dict[str, list[float]] = {name: [] for name in REQUESTS}
    for turn in range(rounds * 5):
        part = (turn * 7 + 2) % document.text.count("struct Item")
        start = offset_after(document.text, part, f"Ok(value * {part}")
        for name, times in found.items():
            where = {
                "textDocument": {"uri": document.uri},
                "position": document.position(start - 5),
            }
            started = perf_counter()
            server.put(document, start, start, "1")
            server.request(f"textDocument/{name}", where)
            times.append((perf_counter() - started) * 1000)
            server.change(document, start, start + 1, "")
    return found


def hover_behind_cancelled(folder: Path, rounds: int) -> list[float]:
    """Return the latencies, in milliseconds, of a hover that follows cancelled requests.

    A keystroke precedes the requests. They are of the kinds that read the whole project, and the
    first has started when the client cancels them.
    """
    (folder / "mesh.toml").write_text('[package]\nname = "large"\nversion = "0.1.0"\n')
    server, document = Server(), project(folder, LARGE_PROJECT)[0]
    server.open(document)
    edit = offset_after(document.text, 2, "Ok(value * 2")
    where = {
        "textDocument": {"uri": document.uri},
        "position": document.position(document.text.index("parse2")),
    }
    params = {**where, "query": "parse", "newName": "read"}
    methods = ("textDocument/references", "workspace/symbol", "textDocument/rename")
    found = []
    for method in methods * rounds:
        server.change(document, edit, edit, "0")
        numbers = [server.start_request(method, params) for _ in range(CANCELLED)]
        sleep(0.05)
        started = perf_counter()
        for number in numbers:
            server.send("$/cancelRequest", {"id": number})
        server.request("textDocument/hover", where)
        found.append((perf_counter() - started) * 1000)
        server.change(document, edit, edit + 1, "")
    server.close()
    return found


def main(arguments: list[str]) -> int:
    """Run the benchmark and print the results."""
    parser = argparse.ArgumentParser(
        prog="bench editor", description="Measure the latency of `meshc lsp` while typing."
    )
    parser.add_argument("--rounds", type=int, default=3, metavar="N")
    options = parser.parse_args(arguments)
    if options.rounds < 1:
        parser.error("--rounds must be at least 1")
    print(
        f"{platform.python_implementation()} {platform.python_version()}; {options.rounds} rounds"
    )
    print(
        f"\n{'keystroke to diagnostics, ms':34}{'keys':>6}{'median':>9}"
        f"{'p95':>9}{'max':>9}{'goal':>7}"
    )
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder) / "typed.mpl"
        file.write_text(program(LINES))
        server, document = Server(), Document(file)
        first = server.open(document)
        parts = document.text.count("struct Item")
        times: dict[str, Times] = {name: [] for name in TYPED}
        for turn in range(options.rounds):
            for number, (name, where) in enumerate(TYPED.items()):
                part = (turn * 7 + number * 5 + 2) % parts
                times[name] += type_in(server, document, part, where)
        for name, found in times.items():
            row(name, [taken for taken, _ in found], GOAL)
        every = [each for found in times.values() for each in found]
        row("all", [taken for taken, _ in every], GOAL)
        row("edits with errors", [taken for taken, wrong in every if wrong], GOAL)
        latencies = request_latencies(server, document, options.rounds)
        before = server.memory()
        for turn in range(EDITS // 10):
            type_in(server, document, turn % parts, ("sum + item.price", " + 12345"))
        growth = (server.memory() - before) / 1e6
        server.close()

    with tempfile.TemporaryDirectory() as folder:
        documents = project(Path(folder), MODULES)
        several = Server()
        for document in documents:
            several.open(document)
        for name, where in {**TYPED, "an imported signature": SIGNATURE}.items():
            taken = type_in(several, documents[0], 2, where)
            row(f"{name}, {MODULES} modules"[:34], [each for each, _ in taken])
        several.close()

    with tempfile.TemporaryDirectory() as folder:
        behind = hover_behind_cancelled(Path(folder), options.rounds)
    latencies[f"hover behind {CANCELLED} cancelled requests"] = behind

    print(f"\n{'keystroke to response, ms':34}")
    for name, found_answers in latencies.items():
        row(name, found_answers)
    print(f"\nresponse to `initialize`: {server.ready:.2f} s")
    print(f"first diagnostics: {first:.2f} s later")
    print(f"memory after {EDITS:,} further edits: {round(growth)} MB more")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
