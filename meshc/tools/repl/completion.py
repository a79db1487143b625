"""Tab completion for the REPL."""

import re

from meshc.library_table import LIBRARY
from meshc.modules.blocks import FilePart
from meshc.modules.exports import exports_of, library_modules
from meshc.source import Source
from meshc.syntax import parse
from meshc.syntax.token_kinds import KEYWORDS
from meshc.tools.ide.members import library_members, library_methods
from meshc.tools.repl.commands import NAMES
from meshc.tools.repl.session import Session
from meshrt.system.decoding import decode_lines

_WORD = re.compile(r"(?:(\w+)\.)?(\w*)$")


def complete(session: Session, before: str) -> tuple[int, list[tuple[str, str]]]:
    """Return the length of the word at the end of `before`, and its completions.

    Each completion is a pair of a name and a description, such as its type.
    """
    command = re.fullmatch(r"\s*(:\w*)", before)
    if command is not None:
        return len(command[1]), [(name, "") for name in NAMES if name.startswith(command[1])]
    match = _WORD.search(before)
    assert match is not None
    owner, word = match.groups()
    candidates = _names(session) if owner is None else _members(session, owner)
    return len(word), sorted((name, about) for name, about in candidates if name.startswith(word))


def _names(session: Session) -> list[tuple[str, str]]:
    session_names = [(name, binding.type) for name, binding in session.names.items()]
    prelude = [(name, f.heading) for name, f in LIBRARY.items() if "." not in name]
    modules = [name.rpartition(".")[2] for name in session.modules]
    others = {*modules, *library_modules(), *KEYWORDS} - {name for name, _ in session_names}
    return session_names + prelude + [(name, "") for name in others if name.isidentifier()]


def _members(session: Session, owner: str) -> list[tuple[str, str]]:
    binding = session.names.get(owner)
    if binding is not None and binding.members:
        return [(name, "") for name in binding.members]
    if binding is not None and binding.name:
        head = re.match(r"\w+", binding.type)
        if head is None:
            return []
        of_type = session.names.get(head[0])
        if of_type is not None:
            # Variants follow the name of their type, and not a value.
            return [(name, "") for name in of_type.members if not name[0].isupper()]
        return [(method.name, method.header) for method in library_methods(head[0])]
    for name, file in session.modules.items():
        if (name == binding.module) if binding else (name.rpartition(".")[2] == owner):
            source = Source(file.display_path, decode_lines(file.data, "replace"))
            exports = exports_of(file.parsed if isinstance(file, FilePart) else parse(source)[0])
            return [(public, "") for public in exports.public]
    return [(member.name, member.header) for member in library_members(owner)]
