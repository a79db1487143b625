"""The sections of `docs/reference/command-line.md`, from the argument parsers of `meshc`.

A help text is plain text, in which backticks mark code. Environment variables become code without
them. argparse has no public interface that lists the arguments of a parser, so this module reads
its private attributes.
"""

import argparse
import re
from collections.abc import Iterator

from meshc.cli.arguments import COMMANDS, GROUPS, load_command, main_parser
from meshc.tools.repl import commands as repl
from tests.docs.generators import table

_USAGE_WIDTH = 90

_CODE = re.compile(r"(`[^`]+`|\$[A-Z][A-Z_]*|\b[A-Z]+_[A-Z_]+(?:=\w+)?)")
_USAGE_PART = re.compile(r"(?:\[(?:[^][]|\[[^][]*\])*\]|\S)+")
"""A word of a usage line, or a group in brackets, which stays on one line."""


def markdown(text: str) -> str:
    """Convert a help text to one line of Markdown."""
    parts = _CODE.split(" ".join(text.split()))
    parts[::2] = [re.sub(r"[\\*<]", r"\\\g<0>", prose) for prose in parts[::2]]
    parts[1::2] = [f"`{code.strip('`')}`" for code in parts[1::2]]
    return "".join(parts)


def _formatter(parser: argparse.ArgumentParser) -> argparse.HelpFormatter:
    """Return a formatter that ignores the terminal. It neither wraps nor colours its text."""
    return argparse.HelpFormatter(parser.prog, width=1_000_000)


def _fenced(text: str) -> str:
    return f"```text\n{text.rstrip()}\n```\n"


def _usage(parser: argparse.ArgumentParser) -> str:
    usage = parser.format_usage(_formatter(parser)).removeprefix("usage: ").replace(" [-h]", "")
    first, *parts = _USAGE_PART.findall(usage)
    lines = [first]
    for part in parts:
        if len(f"{lines[-1]} {part}") > _USAGE_WIDTH:
            lines.append("   ")
        lines[-1] += f" {part}"
    return _fenced("\n".join(lines))


def _paragraphs(text: str | None) -> Iterator[str]:
    """Yield the paragraphs of a description or an epilog. One with indented lines is a block."""
    for paragraph in text.split("\n\n") if text else ():
        if re.search(r"^ ", paragraph, re.MULTILINE):
            yield _fenced(paragraph)
        else:
            yield markdown(paragraph[0].upper() + paragraph[1:]) + "\n"


def _table(parser: argparse.ArgumentParser, title: str, actions: list[argparse.Action]) -> str:
    """Return the table of those `actions` that `--help` shows, or "" if there are none."""
    formatter = _formatter(parser)
    rows = [
        [
            f"`{formatter._format_action_invocation(action)}`",
            markdown(formatter._expand_help(action)) if action.help else "",
        ]
        for action in actions
        if action.help is not argparse.SUPPRESS
    ]
    return table([title, "Description"], rows) if rows else ""


def section(parser: argparse.ArgumentParser, level: int = 2) -> Iterator[str]:
    """Yield the blocks that describe a command, and then a subsection for each of its actions."""
    yield f"{'#' * level} `{' '.join(parser.prog.split())}`\n"
    yield from _paragraphs(parser.description)
    yield _usage(parser)
    subparsers = [a for a in parser._actions if isinstance(a, argparse._SubParsersAction)]
    for group in parser._action_groups:
        titles = {parser._positionals: "Argument", parser._optionals: "Option"}
        actions = [a for a in group._group_actions if a.dest != "help" and a not in subparsers]
        yield from _paragraphs(group.description)
        yield _table(parser, titles.get(group) or f"Option ({group.title})", actions)
    for each in subparsers:
        yield _table(parser, "Action", each._choices_actions)
    yield from _paragraphs(parser.epilog)
    for each in subparsers:
        for action in dict.fromkeys(each.choices.values()):
            yield from section(action, level + 1)


def _overview() -> Iterator[str]:
    parser = main_parser()
    rows = [
        [
            "" if index else task[0].upper() + task[1:],
            f"[`{name}`](#meshc-{name})",
            markdown(load_command(name)[0].HELP),
        ]
        for task, names in GROUPS.items()
        for index, name in enumerate(names)
    ]
    yield "## Commands\n"
    yield table(["Task", "Command", "Description"], rows)
    yield "## Global options\n"
    yield _usage(parser)
    yield _table(parser, "Option", parser._optionals._group_actions)
    yield from _paragraphs(parser.epilog)


def generate() -> str:
    """Return the list of the commands, the global options, and a section for each command."""
    blocks = [*_overview()]
    for name in COMMANDS:
        blocks += section(load_command(name)[1])
        if name == "repl":
            blocks += ["In a session, `:help` lists these commands:\n", _fenced(repl.HELP)]
    return "\n".join(block for block in blocks if block)
