"""Test support files: for tests, `x.test-support.mpl` is appended to the module `x.mpl`.

The compiler sees one file with the text of both, so the support code can use the module's private
definitions. Afterwards, each diagnostic and each function that lies in the appended text is moved
to its place in the support file.
"""

import os
import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from types import CodeType

from meshc.confinement import find_files
from meshc.diagnostics.diagnostic import Diagnostic, Fix, Label
from meshc.discovery import SUPPORT_SUFFIX, InputFile, ProjectError, read_input
from meshc.modules.blocks import source_of, whole_file
from meshc.source import Source, Span


class ExtendedFile(InputFile):
    """A module's file, followed by its support file. Raises ProjectError for invalid UTF-8.

    Attributes:
        original: The module's own file.
        text: The text of `original`, which ends with a newline.
        lines: The number of lines of `text`.
        support: The support file.
    """

    __slots__ = ("lines", "original", "support", "text")

    def __init__(self, original: InputFile, support: InputFile) -> None:
        self.original = original
        self.text = source_of(original).text.removesuffix("\n") + "\n"
        self.lines = self.text.count("\n")
        self.support = source_of(support)
        data = (self.text + self.support.text).encode()
        super().__init__(original.relative, original.display_path, data)


type Extended = Mapping[str, ExtendedFile]
"""The extended files of a program, by display path."""


def is_support_file(path: str) -> bool:
    """Return whether `path` is the name of a test support file."""
    return path.endswith(SUPPORT_SUFFIX)


def extended_path(path: str) -> str:
    """Return the path of the module that a support file extends. Return any other path as is."""
    return path.removesuffix(SUPPORT_SUFFIX) + ".mpl" if is_support_file(path) else path


def support_files(root: str) -> list[InputFile]:
    """Find and read the support files of the project at `root`. Raises ProjectError."""
    paths = find_files(root, SUPPORT_SUFFIX, nested_projects=False)
    return [read_input(root, parts) for parts in paths]


def with_support(
    files: Iterable[InputFile],
    supports: Iterable[InputFile],
    entry: str | None,
    extend: Callable[[InputFile, InputFile], ExtendedFile] = ExtendedFile,
) -> list[InputFile]:
    """Return `files` with the `supports` appended to their modules. `extend` can add a cache.

    Raises ProjectError if a support file belongs to no module, or to the entry file `entry`.
    """
    by_path = {file.relative: file for file in files}
    for support in supports:
        path, subject = extended_path(support.relative), f"Test support file '{support.relative}'"
        if path == entry:
            raise ProjectError(
                f"{subject} cannot extend the entry module '{path}', which each test file "
                "replaces; move the code to test into another module"
            )
        if path not in by_path or by_path[path].package is not None:
            name = os.path.basename(path)
            raise ProjectError(f"{subject} has no module '{name}' beside it; rename or remove it")
        by_path[path] = extend(by_path[path], support)
    return [*by_path.values()]


def extended_files(files: Iterable[InputFile]) -> Extended:
    """Return the extended files among `files`, which may have been split into parts."""
    return {f.display_path: f for f in map(whole_file, files) if isinstance(f, ExtendedFile)}


def relocated_diagnostic(diagnostic: Diagnostic, files: Extended) -> Diagnostic:
    """Return a diagnostic whose spans in appended text refer to the support files."""
    if not files:
        return diagnostic
    source, span = _place(diagnostic.source, diagnostic.span, files)
    labels = []
    for label in diagnostic.labels:
        other, place = _place(label.source or diagnostic.source, label.span, files)
        labels.append(Label(place, label.text, None if other.path == source.path else other))
    fixes = []
    for fix in diagnostic.fixes:
        edits = [(*_place(diagnostic.source, old, files), new) for old, new in fix.edits]
        # A fix can edit only the file of its diagnostic.
        if all(other.path == source.path for other, _, _ in edits):
            fixes.append(Fix(fix.title, [(place, new) for _, place, new in edits]))
    message = diagnostic.message
    if source is not diagnostic.source:
        # The error for a missing `end` names the line of the block.
        lines = files[diagnostic.source.path].lines
        message = re.sub(r"(?<= at line )\d+$", lambda n: _line(int(n[0]), lines), message)
    return replace(
        diagnostic, message=message, source=source, span=span, labels=labels, fixes=fixes
    )


def _line(number: int, lines: int) -> str:
    """Return a line's number in its own file, if the support file follows `lines` lines."""
    return str(number - lines if number > lines else number)


def _place(source: Source, span: Span, files: Extended) -> tuple[Source, Span]:
    file = files.get(source.path)
    if file is None or span.start < len(file.text):
        return source, span
    return file.support, Span(span.start - len(file.text), span.end - len(file.text))


def relocated_code(code: CodeType, files: Extended) -> CodeType:
    """Return a module's code, in which the appended functions have the support file's lines."""
    file = files.get(code.co_filename)
    if file is None:
        return code

    def moved(value: object) -> object:
        if not isinstance(value, CodeType) or value.co_firstlineno <= file.lines:
            return value
        # The line table is relative to the first line.
        return value.replace(
            co_filename=file.support.path,
            co_firstlineno=value.co_firstlineno - file.lines,
            # The name of a merged loop lists first lines (`meshc.lower.pyast.qualnames`).
            co_qualname=re.sub(
                r"(?<=:)\d+", lambda n: _line(int(n[0]), file.lines), value.co_qualname
            ),
            co_consts=tuple(map(moved, value.co_consts)),
        )

    return code.replace(co_consts=tuple(map(moved, code.co_consts)))
