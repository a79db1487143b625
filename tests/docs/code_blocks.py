"""The code blocks of `README.md` and `docs`. `test_readme.py` describes their conventions."""

import re
from copy import copy
from pathlib import Path

ROOT = Path(__file__).parents[2]
# The programs in errors.md are deliberately invalid. tests/unit/diagnostics compiles them.
_ERROR_INDEX = ROOT / "docs/reference/errors.md"
DOCUMENTS = [ROOT / "README.md", *sorted({*(ROOT / "docs").rglob("*.md")} - {_ERROR_INDEX})]
TIMEOUT = 60

_ATTRIBUTE = re.compile(r"@(entity)\b|@sharded(?:\(.*?\))?")
# The features in the table "Differences from entities" of docs/topics/sharded-services.md.
_OF_ONE_ATTRIBUTE = re.compile(
    r"receive do \||terminate do|, reply\||fn resume|fn view|\.keys\(|\.monitor\("
    r"|@workflow|Entity\.(advance|restart|database)|(?m:^import )"
)


class Block:
    """A fenced code block, with its language, optional name, text and source location."""

    def __init__(self, document: Path, line: int, info: str, text: str) -> None:
        self.language, _, self.name = info.partition(" ")
        self.text = text
        self.place = f"{document.relative_to(ROOT)}:{line}"

    def with_other_attribute(self) -> Block | None:
        """Return a copy with `@sharded` and `@entity` exchanged, if the program allows that."""
        text, count = _ATTRIBUTE.subn(lambda m: "@sharded" if m[1] else "@entity", self.text)
        if self.language != "mesh" or not count or _OF_ONE_ATTRIBUTE.search(text):
            return None
        other = copy(self)
        other.text, other.place = text, f"{self.place}:exchanged"
        return other


def blocks_of(document: Path) -> list[Block]:
    found = []
    content = document.read_text()
    for match in re.finditer(r"^```(.*)\n((?:.*\n)*?)```$", content, re.MULTILINE):
        line = content.count("\n", 0, match.start()) + 1
        found.append(Block(document, line, match[1].strip(), match[2]))
    return found


BLOCKS = {document: blocks_of(document) for document in DOCUMENTS}
EXPECTED_STDERR = {
    "stock.mpl": "Mesh panic at .*stock.mpl:[0-9]+: at most 10 apples per order\n(  .*\n)+",
    "shop.mpl": ".*warning. the call of price failed: crash at .*stock.mpl:13 on stock@.*\n"
    "mesh node: cannot connect to missing@localhost:1: Connection refused\n",
}
"""Patterns for the standard error of the programs in `test_readme.PAIRS`."""


def _has_session(blocks: list[Block]) -> bool:
    """Ignore a console block after an unnamed program, which shows that program's responses."""
    return any(
        block.language == "console" and (before.language != "mesh" or bool(before.name))
        for before, block in zip([*blocks[:1], *blocks], blocks, strict=False)
    )


SESSIONS = [document for document, blocks in BLOCKS.items() if _has_session(blocks)]
"""The documents with shell sessions, which tests/docs/test_document_sessions.py replays."""
