"""`Regex`, the values of type Regex: what a program can do with a pattern."""

from __future__ import annotations

from meshrt.library import parks
from meshrt.regex.emit import TooLarge, emit, numbering
from meshrt.regex.re2_binding import EngineError, compile_pattern, search
from meshrt.regex.size_estimate import estimate_size
from meshrt.regex.syntax import parse
from meshrt.regex.template import read_template
from meshrt.system.offload import OFFLOAD
from meshrt.values.collections.chunked import join

TYPE_CHECKING = False
if TYPE_CHECKING:
    import re
    from collections.abc import Callable, Iterator
    from typing import Any, TypeVar

    from meshrt.regex.nodes import Pattern
    from meshrt.regex.pike_vm import PikeVM
    from meshrt.regex.re2_binding import Compiled, Span
    from meshrt.regex.re_fast_path import Simple

    T = TypeVar("T")

__mesh_preemptible__ = True


# More positions than this make a program of more than 10 MB; and RE2 complains of such patterns on
# standard error.
_MOST_POSITIONS = 400_000

# RE2 holds the GIL while it compiles, for 1 to 2 µs per instruction, so a thread would not help.
# A pattern with more instructions runs on the Pike VM, which can be preempted.
_MAX_RE2_INSTRUCTIONS = 100_000

# Searches that may look at more positions, at 25 ns each, are made aside.
_QUICKLY_SEARCHED = 4_000_000

# After so many searches it pays to load `re`, for a pattern of at most so many characters. A long
# text counts once more for each line that it might have.
_OFTEN = 500
_SHORT = 200
_LINE = 64


class RegexTooLarge(ValueError):
    """A pattern whose compiled form is larger than is sensible."""

    def __init__(self, source: str) -> None:
        super().__init__(
            f"regex parse error:\n    {source[:60]}\nerror: the compiled pattern exceeds 10 MB"
        )


class Regex:
    """A pattern with its flags (of `ims`); equal to every other one that has the same. It is
    compiled when it is first used: its methods raise RegexSyntaxError or RegexTooLarge unless
    `check` has found it valid."""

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
        """This pattern, if it is valid. Raises RegexSyntaxError, RegexTooLarge."""
        try:
            forms = self._compiled()
            if forms.needs_pike_vm:
                forms.pike_vm()
            else:
                forms.for_unicode()
        except (EngineError, TooLarge):
            raise RegexTooLarge(self.source) from None
        return self

    def _compiled(self) -> _Forms:
        forms = self._forms
        if forms is None:
            forms = self._forms = _Forms(parse(self.source, self.flags))
        return forms

    def _subject(self, text: str) -> Subject:
        forms = self._compiled()
        if forms.uses_pike_vm(text):
            return TextSubject(forms.pike_vm(), text)
        return AsciiSubject(forms, text) if text.isascii() else BytesSubject(forms, text)

    @parks
    def _count(self, text: str, *, for_all: bool = False) -> bool:
        """Note a search that `re` was not ready for: whether it is now, for this text. One
        `for_all` matches saves a call of RE2 for each, and so is worth a look at the text."""
        before = self._uses
        self._uses += 1 + len(text) // _LINE
        if before < _OFTEN <= self._uses and len(self.source) <= _SHORT:
            from meshrt.regex.re_fast_path import for_lines

            if simple := for_lines(self._compiled().pattern):
                self._simple, self._for_lines, self._longest_line = (
                    simple,
                    simple.compiled,
                    simple.longest,
                )
        if len(text) <= self._longest_line:
            return True
        return for_all and self._simple is not None and self._simple.is_quick_for(text)

    @parks
    def _search(self, how: Callable[..., T], text: str, *more: str) -> T:
        """What `how(text, *more)` finds in the text. RE2 takes time in proportion to the text and,
        at the worst, to the size of the pattern too; when both are large that is long."""
        forms = self._compiled()
        # The Pike VM can be preempted, and needs no thread.
        if forms.positions * len(text) <= _QUICKLY_SEARCHED or forms.uses_pike_vm(text):
            return how(text, *more)
        result: T = OFFLOAD.call(how, text, *more)
        return result

    # -- what programs do

    def is_match(self, text: str) -> bool:
        """Whether the pattern matches anywhere in the text."""
        if (len(text) <= self._longest_line or self._count(text)) and text.isascii():
            return self._for_lines.search(text) is not None
        return self._search(self._is_match, text)

    def captures(self, text: str) -> list[str] | None:
        """The leftmost match and its groups, empty where a group took no part."""
        if (len(text) <= self._longest_line or self._count(text)) and text.isascii():
            found = self._for_lines.search(text)
            return None if found is None else [found[0], *found.groups("")]
        return self._search(self._captures, text)

    def find_all(self, text: str) -> list[str]:
        """Every match."""
        if (len(text) <= self._longest_line or self._count(text, for_all=True)) and text.isascii():
            if not self._for_lines.groups:
                return self._for_lines.findall(text)
            return [found[0] for found in self._for_lines.finditer(text)]
        return self._search(self._find_all, text)

    def parts(self, text: str) -> tuple[list[str], list[list[str]]]:
        """What stands before, between and behind the matches, and every match with its groups."""
        if len(text) > self._longest_line:
            self._count(text)
        # Nearer to that length `re` may backtrack for longer than the calls of RE2 take.
        if 4 * len(text) <= self._longest_line and text.isascii():
            between, found, last = [], [], 0
            for each in self._for_lines.finditer(text):
                between.append(text[last : each.start()])
                found.append([each[0], *each.groups("")])
                last = each.end()
            return [*between, text[last:]], found
        return self._search(self._parts, text)

    def replace(self, text: str, template: str) -> str:
        """The text with every match replaced by the template's value."""
        is_plain = "$" not in template and "\\" not in template
        is_line = len(text) <= self._longest_line or self._count(text, for_all=True)
        if is_line and text.isascii() and is_plain:
            return self._for_lines.sub(template, text)
        return self._search(self._replace, text, template)

    def split(self, text: str) -> list[str]:
        """The pieces between the matches."""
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
        found: list[list[str]] = []
        last = 0
        for spans in _matches(subject):
            between.append(subject.slice(last, spans[0][0]))
            found.append(_texts(subject, spans))
            last = spans[0][1]
        between.append(subject.slice(last, subject.size))
        return between, found

    def _replace(self, text: str, template: str) -> str:
        subject = self._subject(text)
        parts = read_template(template, self._compiled().pattern.names)
        pieces: list[str] = []
        last = 0
        for spans in _matches(subject):
            pieces.append(subject.slice(last, spans[0][0]))
            for part in parts:
                if part.__class__ is str:
                    pieces.append(part)
                elif part < len(spans) and spans[part][0] >= 0:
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

    # -- as a value

    def __eq__(self, other: object) -> bool:
        return (
            isinstance(other, Regex) and self.source == other.source and self.flags == other.flags
        )

    def __hash__(self) -> int:
        return hash((self.source, self.flags))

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
        if estimate.positions > _MOST_POSITIONS:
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
            from meshrt.regex.pike_vm import PikeVM

            self._pike_vm = PikeVM(self.pattern)
        return self._pike_vm


# ---------------------------------------------------------------- texts being searched


class AsciiSubject:
    """A text of ASCII: a position is the same in characters and in bytes."""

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
        """The position behind the character at `at`."""
        return at + 1


class BytesSubject:
    """A text whose positions count bytes."""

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
    """A text whose positions count characters, searched by a machine."""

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
    """The spans of a pattern in which groups are written several times: of each group, the
    last that took part."""
    if spans is None:
        return None
    found = [spans[0], *[(-1, -1)] * max(numbers)]
    for number, span in zip(numbers, spans[1:], strict=True):
        if span[0] >= 0:
            found[number] = span
    return found


def _matches(subject: Subject) -> Iterator[list[Span]]:
    """All matches from left to right. An empty one directly behind another does not count."""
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
