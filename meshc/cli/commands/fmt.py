"""`meshc fmt`: format source files."""

import gc
import os
import sys
from collections.abc import Sequence
from itertools import takewhile
from typing import NamedTuple
lazy from difflib import diff_bytes, unified_diff

from meshc.cli.commands.fmt_cache import FormattedSources
from meshc.confinement import find_files
from meshc.discovery import TEST_SUFFIX, ProjectError, project_root, read_file
from meshc.reporting.reporter import Reporter
from meshrt.system.atomic_files import overwrite
from meshrt.system.terminal import escape_controls, escape_lines
lazy from meshc.source import SourceError, decode_source
lazy from meshc.syntax import parse
lazy from meshc.syntax.soft_keywords import TEST_WORDS
lazy from meshc.tools.formatter import FormatterBug, Style, format_source

STDIN = "-"


class Options(NamedTuple):
    """The command-line options of `meshc fmt`."""

    check: bool = False
    diff: bool = False
    width: int = 100
    indent: int = 2
    no_color: bool = False


def format_paths(paths: Sequence[str], options: Options, reporter: Reporter | None = None) -> int:
    """Format files, directories or standard input (`["-"]`), and return the exit status."""
    run = _Run(options, reporter or Reporter(no_color=options.no_color))
    try:
        if STDIN in paths:
            return run.standard_input()
        files = list(dict.fromkeys(file for path in paths for file in files_at(path)))
        try:
            run.files(files)
        finally:
            run.texts.save()
    except ProjectError as error:
        return run.reporter.project_error(error)
    return run.finish(len(files))


def files_at(path: str) -> list[str]:
    """Return the `.mpl` files at a path, sorted, without hidden names and `target` directories.

    Raises ProjectError if there are none, or if one is a link that leaves the project.
    """
    if os.path.isdir(path):
        root = project_root(os.path.abspath(path))
        files = [os.path.join(path, *parts) for parts in find_files(path, ".mpl", root=root)]
        if not files:
            raise ProjectError(f"No .mpl files found at '{path}'")
        return files
    if not os.path.exists(path):
        raise ProjectError(f"Path '{path}' does not exist")
    if not path.endswith(".mpl"):
        raise ProjectError(f"'{path}' is not a .mpl file")
    return [path]


class _Run:
    """One invocation of `meshc fmt`, with its counts of changed and invalid files."""

    def __init__(self, options: Options, reporter: Reporter) -> None:
        self.options = options
        self.reporter = reporter
        self.texts = FormattedSources(f"{options.width} {options.indent}")
        self.dry_run = options.check or options.diff
        self.changed = 0
        self.broken = 0

    def format_data(self, display_path: str, data: bytes) -> bytes | None:
        """Return the formatted source of a file, or report its errors and return None."""
        if data in self.texts:
            return data
        # Reference counting frees everything allocated here, and traversing ASTs is slow.
        gc.disable()
        try:
            source = decode_source(data, display_path)
            text = format_source(source, Style(self.options.width, self.options.indent))
        except (SourceError, FormatterBug) as error:
            self.reporter.status(f"error: {error}")
            text = None
        else:
            if text is None:
                self.reporter.diagnostics(parse(source)[1])
        if text is None:
            self.broken += 1
            return None
        result = text.encode()
        self.texts.add(result)
        return result

    def files(self, files: Sequence[str]) -> None:
        """Format files, or only report the changes with `--check` or `--diff`.

        Raises:
            ProjectError: A file cannot be read or written. Earlier files stay formatted.
        """
        for path in files:
            data = read_file(path, path)
            new = self.format_data(path, data)
            if new is not None and new != data:
                self.report_change(path, data, new)
                if not self.dry_run:
                    _write(path, new)

    def report_change(self, path: str, data: bytes, new: bytes) -> None:
        """Count a changed file, and print the output of `--diff` and `--check` for it."""
        self.changed += 1
        if self.options.diff:
            print_difference(path, data, new)
        if self.options.check:
            self.reporter.status(f"  would reformat: {path}")
            message = "this file is not formatted; run `meshc fmt`"
            self.reporter.annotate(path, _first_difference(data, new), message)

    def standard_input(self) -> int:
        """Format standard input to standard output, and return the exit status."""
        data = sys.stdin.buffer.read()
        new = self.format_data(_name_of(data), data)
        self.texts.save()
        if new is not None and new != data:
            self.report_change(_STDIN, data, new)
        if new is None or self.dry_run:
            return self.finish(1)
        _print(new)
        return 0

    def finish(self, count: int) -> int:
        """Print the summary for `count` files, and return the exit status."""
        if self.options.check and self.changed:
            self.reporter.status(f"{self.changed} file(s) would be reformatted")
        if not self.dry_run and count > self.broken:
            self.reporter.status(f"Formatted {count - self.broken} file(s)")
        if self.broken:
            return self.reporter.failure(f"{self.broken} file(s) could not be formatted")
        return int(self.dry_run and self.changed > 0)


_STDIN = "<stdin>"


def _name_of(data: bytes) -> str:
    """Return a file name for standard input: a test file's if the source parses only as tests."""
    if not any(word.encode() in data for word in TEST_WORDS):
        return _STDIN
    names = (_STDIN, f"{_STDIN}{TEST_SUFFIX}")
    try:
        return next((name for name in names if not parse(decode_source(data, name))[1]), _STDIN)
    except SourceError:
        return _STDIN


def _first_difference(old: bytes, new: bytes) -> int:
    """Return the number of the first line that differs."""
    before, after = old.splitlines(keepends=True), new.splitlines(keepends=True)
    same = (ours == theirs for ours, theirs in zip(before, after, strict=False))
    return min(sum(1 for _ in takewhile(bool, same)) + 1, len(before))


def print_difference(path: str, old: bytes, new: bytes) -> None:
    """Print the changes to a file as a unified diff."""
    before, after = old.splitlines(keepends=True), new.splitlines(keepends=True)
    name = os.fsencode(escape_controls(path))
    lines = diff_bytes(unified_diff, before, after, name, name)
    _print(b"".join(line if line.endswith(b"\n") else line + _NO_NEWLINE for line in lines))


_NO_NEWLINE = b"\n\\ No newline at end of file\n"


def _print(data: bytes) -> None:
    """Write source text to standard output. A pipe or a file receives the exact bytes."""
    if sys.stdout.isatty():
        data = escape_lines(data.decode("utf-8", "surrogateescape")).encode()
    try:
        sys.stdout.buffer.write(data)
        sys.stdout.flush()
    except BrokenPipeError:
        # The reader has closed the pipe. Prevent a second error when Python exits.
        os.dup2(os.open(os.devnull, os.O_WRONLY), 1)


def _write(path: str, data: bytes) -> None:
    try:
        overwrite(path, data)
    except OSError as error:
        raise ProjectError(f"Failed to write '{path}': {error.strerror or error}") from None
