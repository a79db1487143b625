"""Tests that run the guide's examples in other languages.

* An unnamed `python`, `elixir`, `go` or `gleam` block must print the same output as the Mesh
  program that follows it. A `python` block that imports Ray runs only if Ray is installed.
* In a table whose columns are another language, Mesh and `Result`, both expressions must evaluate
  to the result.
* Akka does not run here, so a table translates a Mesh program into it. Each piece of Mesh in the
  column `In the example` must occur in the program before the table.
"""

import re
import sys
from pathlib import Path

import pytest

from tests.docs.code_blocks import BLOCKS, DOCUMENTS, ROOT, TIMEOUT, Block
from tests.support import forking
from tests.support.conda_forge import Missing
from tests.support.other_languages.programs import LANGUAGES

GUIDE = [document for document in DOCUMENTS if document.parent.name == "guide"]
COMPARISON_TABLES = [
    (document, language)
    for document in GUIDE
    for language in LANGUAGES
    if f"| {language.title()} | Mesh | Result |\n" in document.read_text()
]
PRINTING = {
    "mesh": 'println("${%s}")',
    "python": "print(repr(%s))",
    "elixir": "IO.puts(inspect((%s), charlists: :as_lists))",
}


def language_of(block: Block) -> str:
    return "ray" if "import ray" in block.text.splitlines() else block.language


def outputs(language: str, texts: list[str], directory: Path) -> list[str]:
    try:
        return LANGUAGES[language](texts, directory)
    except Missing as missing:
        pytest.skip(str(missing))


@pytest.mark.external
@pytest.mark.parametrize("language", LANGUAGES)
def test_programs_print_the_documented_output(language: str, tmp_path: Path) -> None:
    texts, shown = {}, {}
    for document in GUIDE:
        blocks = BLOCKS[document]
        for at, block in enumerate(blocks):
            if language_of(block) == language and not block.name:
                texts[block.place] = block.text
                after = next(later for later in blocks[at:] if later.language == "text")
                shown[block.place] = after.text
    assert shown
    printed = outputs(language, list(texts.values()), tmp_path)
    assert dict(zip(texts, printed, strict=True)) == shown


@pytest.mark.external
@pytest.mark.parametrize(
    ("document", "language"), COMPARISON_TABLES, ids=lambda each: getattr(each, "name", each)
)
def test_comparison_table_expressions_have_the_documented_results(
    document: Path, language: str, tmp_path: Path
) -> None:
    _, _, rest = document.read_text().partition(f"| {language.title()} | Mesh | Result |\n")
    table = rest.partition("\n\n")[0]
    rows = re.findall(r"^\| `(.*)` \| `(.*)` \| `(.*)` \|$", table, re.MULTILINE)
    assert len(rows) == table.count("\n")
    theirs, ours, values = zip(*rows, strict=True)

    path = tmp_path / "main.mpl"
    path.write_text("\n".join(["fn main() do", *(PRINTING["mesh"] % each for each in ours), "end"]))
    done = forking.run(
        [sys.executable, "-m", "meshc", "run", str(path)],
        capture_output=True,
        text=True,
        timeout=TIMEOUT,
        check=False,
    )
    assert done.stdout.splitlines() == list(values), done.stderr

    lines = "\n".join(PRINTING[language] % each.replace("\\|", "|") for each in theirs)
    (printed,) = outputs(language, [lines], tmp_path)
    assert [bare(line) for line in printed.splitlines()] == [bare(value) for value in values]


def test_akka_table_quotes_the_example() -> None:
    document = ROOT / "docs/guide/from-other-languages.md"
    before, _, rest = document.read_text().partition("| Akka | In the example |\n")
    program = before.rpartition("```mesh\n")[2].partition("```")[0]
    table = rest.partition("\n\n")[0]
    pieces = re.findall(r"^\| `.*` \| `(.*)` \|$", table, re.MULTILINE)
    assert len(pieces) == table.count("\n") > 0
    assert [piece for piece in pieces if piece not in program] == []


def bare(value: str) -> str:
    """Normalize a printed value by removing differences in notation between the languages."""
    for theirs, ours in [(" => ", ": "), ("%{", "{"), ("(", "{"), (")", "}"), ("'", ""), ('"', "")]:
        value = value.replace(theirs, ours)
    return value.lower()
