"""The `Regex` type: matching, replacing and splitting, and the choice of engine.

A search that may be slow runs in a thread, so that it does not block the node. The Pike VM replaces
RE2 for a pattern that RE2 compiles too slowly, and for word boundaries on input that is not ASCII,
which RE2 does not support. The compiler checks regex literals, and turns them into module-level
constants.
"""

lazy import re
lazy from collections.abc import Callable, Iterator
lazy from typing import Any

from meshrt.library.functions import parks
from meshrt.regex.emit import TooLarge, emit, numbering
from meshrt.regex.re2_binding import EngineError, compile_pattern, search
from meshrt.regex.size_estimate import estimate_size
from meshrt.regex.syntax import parse
from meshrt.regex.template import read_template
from meshrt.system.offload import OFFLOAD
from meshrt.values.collections.chunked import join
lazy from meshrt.regex.nodes import Pattern
lazy from meshrt.regex.pike_vm import PikeVM
lazy from meshrt.regex.re2_types import Compiled, Span
lazy from meshrt.regex.re_fast_path import Simple, for_lines

# The lazy imports of this module, for `meshrt.cluster.node.preload`.
__mesh_preload__ = ("meshrt.regex.pike_vm", "meshrt.regex.re_fast_path", "re2")

__mesh_preemptible__ = True


# A pattern with more positions compiles to over 10 MB, and RE2 would log a warning to stderr.
_MAX_POSITIONS = 400_000

# RE2 holds the GIL while it compiles, for 1 to 2 µs per instruction, so a thread would not help.
# A pattern with more instructions runs on the Pike VM, which can be preempted.
_MAX_RE2_INSTRUCTIONS = 100_000

# A search that may visit more positions than this, at 25 ns each, runs in a thread.
_MAX_INLINE_WORK = 4_000_000

# After `_OFTEN` searches, it pays to load `re` for a pattern of at most `_SHORT` characters. A long
# input counts as one more search for every `_LINE` characters.
_OFTEN = 500
_SHORT = 200
_LINE = 64


class RegexTooLarge(ValueError):
    """A pattern whose compiled form exceeds 10 MB."""

    def __init__(self, source: str) -> None:
        super().__init__(
            f"regex parse error:\n    {source[:60]}\nerror: the compiled pattern exceeds 10 MB"
        )


class Regex:
    """A pattern and its flags, a subset of `ims`. Equality compares the source and the flags.

    The pattern is compiled on first use, so its methods may raise `RegexSyntaxError` or
    `RegexTooLarge` unless `check` has succeeded.
    """

    __slots__ = ("_for_lines", "_forms", "_longest_line", "_simple", "_uses", "flags", "source")

    _for_lines: re.Pattern[str]

    def __init__(self, source: str, flags: str = "") -> None:
        self.source = source
        self.flags = flags
        self._forms: _Forms | None = None
        self._simple: Simple | None = None
        self._longest_line = -1
        self._uses = 0

    def __reduce__(self) -> tuple[Any, ...]:
        return (Regex, (self.source, self.flags))

    def check(self) -> Regex:
        """Validate the pattern and return it. Raises `RegexSyntaxError` or `RegexTooLarge`."""
        try:
            forms = self._compiled_forms()
            if forms.needs_pike_vm:
                forms.pike_vm()
            else:
                forms.for_unicode()
        except EngineError, TooLarge:
            raise RegexTooLarge(self.source) from None
        return self

    def _compiled_forms(self) -> _Forms:
        forms = self._forms
        if forms is None:
            forms = self._forms = _Forms(parse(self.source, self.flags))
        return forms

    def _subject(self, text: str) -> Subject:
        forms = self._compiled_forms()
        if forms.uses_pike_vm(text):
            return TextSubject(forms.pike_vm(), text)
        return AsciiSubject(forms, text) if text.isascii() else BytesSubject(forms, text)

    @parks
    def _count(self, text: str, *, for_all: bool = False) -> bool:
        """Count a search, and return whether the `re` fast path can now handle `text`.

        A search `for_all` matches saves one RE2 call per match, which justifies scanning a long
        input to check whether it is safe for `re`.
        """
        before = self._uses
        self._uses += 1 + len(text) // _LINE
        is_due = before < _OFTEN <= self._uses and len(self.source) <= _SHORT
        if is_due and (simple := for_lines(self._compiled_forms().pattern)):
            # First, because the other two make other threads use it.
            self._for_lines = simple.compiled
            self._simple, self._longest_line = simple, simple.longest
        if len(text) <= self._longest_line:
            return True
        return for_all and self._simple is not None and self._simple.is_quick_for(text)

    @parks
    def _search[T](self, how: Callable[..., T], text: str, *more: str) -> T:
        """Return `how(text, *more)`, computed in a thread if it may be slow.

        RE2's worst-case time is proportional to the input length times the pattern size.
        """
        forms = self._compiled_forms()
        # The Pike VM can be preempted, and needs no thread.
        if forms.positions * len(text) <= _MAX_INLINE_WORK or forms.uses_pike_vm(text):
            return how(text, *more)
        result: T = OFFLOAD.call(how, text, *more)
        return result

    # Operations.

    def is_match(self, text: str) -> bool:
        """Return whether the pattern matches anywhere in `text`."""
        if (len(text) <= self._longest_line or self._count(text)) and text.isascii():
            return self._for_lines.search(text) is not None
        return self._search(self._is_match, text)

    def captures(self, text: str) -> list[str] | None:
        """Return the leftmost match and its groups, or None. Unmatched groups are empty."""
        if (len(text) <= self._longest_line or self._count(text)) and text.isascii():
            match = self._for_lines.search(text)
            return None if match is None else [match[0], *match.groups("")]
        return self._search(self._captures, text)

    def find_all(self, text: str) -> list[str]:
        """Return all non-overlapping matches."""
        if (len(text) <= self._longest_line or self._count(text, for_all=True)) and text.isascii():
            if not self._for_lines.groups:
                return self._for_lines.findall(text)
            return [match[0] for match in self._for_lines.finditer(text)]
        return self._search(self._find_all, text)

    def parts(self, text: str) -> tuple[list[str], list[list[str]]]:
        """Return the substrings around the matches, and each match with its groups."""
        if len(text) > self._longest_line:
            self._count(text)
        # Closer to the length limit, backtracking in `re` may cost more than the RE2 calls.
        if 4 * len(text) <= self._longest_line and text.isascii():
            between, matches, last = [], [], 0
            for match in self._for_lines.finditer(text):
                between.append(text[last : match.start()])
                matches.append([match[0], *match.groups("")])
                last = match.end()
            return [*between, text[last:]], matches
        return self._search(self._parts, text)

    def replace(self, text: str, template: str) -> str:
        """Return `text` with every match replaced by the expansion of `template`."""
        is_plain = "$" not in template and "\\" not in template
        is_line = len(text) <= self._longest_line or self._count(text, for_all=True)
        if is_line and text.isascii() and is_plain:
            return self._for_lines.sub(template, text)
        return self._search(self._replace, text, template)

    def split(self, text: str) -> list[str]:
        """Return the substrings between the matches."""
        if (len(text) <= self._longest_line or self._count(text, for_all=True)) and text.isascii():
            return self._for_lines.split(text)[:: self._for_lines.groups + 1]
        return self._search(self._split, text)

    def _is_match(self, text: str) -> bool:
        return self._subject(text).search(0) is not None

    def _captures(self, text: str) -> list[str] | None:
        subject = self._subject(text)
        spans = subject.search(0)
        return None if spans is None else _texts(subject, spans)

    def _find_all(self, text: str) -> list[str]:
        subject = self._subject(text)
        return [subject.slice(*spans[0]) for spans in _matches(subject)]

    def _parts(self, text: str) -> tuple[list[str], list[list[str]]]:
        subject = self._subject(text)
        between: list[str] = []
        matches: list[list[str]] = []
        last = 0
        for spans in _matches(subject):
            between.append(subject.slice(last, spans[0][0]))
            matches.append(_texts(subject, spans))
            last = spans[0][1]
        between.append(subject.slice(last, subject.size))
        return between, matches

    def _replace(self, text: str, template: str) -> str:
        subject = self._subject(text)
        pattern = self._compiled_forms().pattern
        parts = read_template(template, pattern.names, pattern.groups)
        pieces: list[str] = []
        last = 0
        for spans in _matches(subject):
            pieces.append(subject.slice(last, spans[0][0]))
            for part in parts:
                if part.__class__ is str:
                    pieces.append(part)
                elif spans[part][0] >= 0:
                    pieces.append(subject.slice(*spans[part]))
            last = spans[0][1]
        pieces.append(subject.slice(last, subject.size))
        return join(pieces, "")

    def _split(self, text: str) -> list[str]:
        if not text:
            return [""]
        subject = self._subject(text)
        pieces: list[str] = []
        last = 0
        for spans in _matches(subject):
            pieces.append(subject.slice(last, spans[0][0]))
            last = spans[0][1]
        pieces.append(subject.slice(last, subject.size))
        return pieces

    # Equality and display.

    def __eq__(self, other: object) -> bool:
        return (
            isinstance(other, Regex) and self.source == other.source and self.flags == other.flags
        )

    def __hash__(self) -> int:
        return hash((self.source, self.flags))

    def mesh_hashed_parts(self) -> tuple[str, str]:
        return self.source, self.flags

    def mesh_display(self) -> str:
        return f"~r/{self.source}/{self.flags}"

    __repr__ = mesh_display


class _Forms:
    """The compiled forms of a pattern: RE2 for ASCII, RE2 for other text, and the Pike VM.

    `for_ascii` is None if it would be too large. `needs_pike_vm` is True if RE2 cannot search text
    that is not ASCII. The forms for such text are compiled on first use.
    """

    __slots__ = (
        *("_pike_vm", "_unicode", "for_ascii", "needs_pike_vm", "numbers", "pattern", "positions"),
    )

    def __init__(self, pattern: Pattern) -> None:
        self.pattern = pattern
        estimate = estimate_size(pattern)
        self.positions = estimate.positions
        if estimate.positions > _MAX_POSITIONS:
            raise TooLarge
        is_large = estimate.instructions > _MAX_RE2_INSTRUCTIONS
        self.needs_pike_vm = is_large or pattern.unicode_boundary
        self.for_ascii: Compiled | None = None
        if (
            not is_large
            or estimate_size(pattern, unicode=False).instructions <= _MAX_RE2_INSTRUCTIONS
        ):
            self.for_ascii = compile_pattern(emit(pattern, unicode=False))
        self.numbers = numbering(pattern)
        self._unicode: Compiled | None = None
        self._pike_vm: PikeVM | None = None

    def uses_pike_vm(self, text: str) -> bool:
        return self.for_ascii is None if text.isascii() else self.needs_pike_vm

    def for_unicode(self) -> Compiled:
        if self._unicode is None:
            self._unicode = compile_pattern(emit(self.pattern, unicode=True))
        return self._unicode

    def pike_vm(self) -> PikeVM:
        if self._pike_vm is None:
            self._pike_vm = PikeVM(self.pattern)
        return self._pike_vm


# ---------------------------------------------------------------- Search subjects


class AsciiSubject:
    """An ASCII input for RE2, in which character and byte offsets are equal."""

    __slots__ = ("_compiled", "_data", "_numbers", "size", "text")

    def __init__(self, forms: _Forms, text: str) -> None:
        self.text = text
        self.size = len(text)
        assert forms.for_ascii is not None
        self._compiled = forms.for_ascii
        self._data = text.encode()
        self._numbers = forms.numbers

    def search(self, start: int) -> list[Span] | None:
        spans = search(self._compiled, self._data, start)
        return spans if self._numbers is None else _by_number(spans, self._numbers)

    def slice(self, start: int, stop: int) -> str:
        return self.text[start:stop]

    def after(self, at: int) -> int:
        """Return the offset after the character at `at`."""
        return at + 1


class BytesSubject:
    """A non-ASCII input for RE2, with offsets in UTF-8 bytes."""

    __slots__ = ("_compiled", "_data", "_numbers", "size")

    def __init__(self, forms: _Forms, text: str) -> None:
        self._compiled = forms.for_unicode()
        self._data = text.encode("utf-8", "surrogatepass")
        self._numbers = forms.numbers
        self.size = len(self._data)

    def search(self, start: int) -> list[Span] | None:
        spans = search(self._compiled, self._data, start)
        return spans if self._numbers is None else _by_number(spans, self._numbers)

    def slice(self, start: int, stop: int) -> str:
        return self._data[start:stop].decode("utf-8", "surrogatepass")

    def after(self, at: int) -> int:
        at += 1
        while at < self.size and self._data[at] & 0xC0 == 0x80:
            at += 1
        return at


class TextSubject:
    """An input for the Pike VM, with offsets in characters."""

    __slots__ = ("_pike_vm", "_text", "size")

    def __init__(self, pike_vm: PikeVM, text: str) -> None:
        self._pike_vm = pike_vm
        self._text = text
        self.size = len(text)

    def search(self, start: int) -> list[Span] | None:
        return self._pike_vm.search(self._text, start)

    def slice(self, start: int, stop: int) -> str:
        return self._text[start:stop]

    def after(self, at: int) -> int:
        return at + 1


Subject = AsciiSubject | BytesSubject | TextSubject


def _texts(subject: Subject, spans: list[Span]) -> list[str]:
    return [subject.slice(start, stop) if start >= 0 else "" for start, stop in spans]


def _by_number(spans: list[Span] | None, numbers: list[int]) -> list[Span] | None:
    """Map the spans of duplicated groups to the original groups. The last matched copy wins."""
    if spans is None:
        return None
    group_spans = [spans[0], *[(-1, -1)] * max(numbers)]
    for number, span in zip(numbers, spans[1:], strict=True):
        if span[0] >= 0:
            group_spans[number] = span
    return group_spans


def _matches(subject: Subject) -> Iterator[list[Span]]:
    """Yield all matches from left to right, skipping an empty match right after another match."""
    at = 0
    last = -1
    while at <= subject.size:
        spans = subject.search(at)
        if spans is None:
            return
        start, stop = spans[0]
        if start == stop == last:
            at = subject.after(at)
            continue
        yield spans
        at = last = stop
