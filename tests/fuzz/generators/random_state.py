"""Generator of random programs that thread a state value through private functions.

The programs test the passes that update values in place. A third of them are linear: they never
read an old version of the state after an update. The others contain one or two *hazards*, which are
such reads. `state_forms` has the grammar, and `state_model` computes the expected output. Odd seeds
produce *blind* programs, which print only Ints (see `blind_forms`).
"""

import contextlib
import itertools
import re
from collections import defaultdict
from dataclasses import dataclass, replace
from random import Random
from string import Template

from tests.fuzz.generators.blind_forms import OF_BLIND
from tests.fuzz.generators.service_forms import OF_SERVICES
from tests.fuzz.generators.state_forms import DEFINITIONS, KEY_DEFINITIONS, OF_ALL, OF_KINDS
from tests.fuzz.generators.state_model import TooLong, output

_MAX_LINES = 110
_HOLE = re.compile(r"@(int|step)|@(\w+)(?:\.([AB]))?\(([\w.]*)(?:, ([\w.]+))?\)")
_LINE_BREAK = re.compile(
    r"; |(?<=\bdo) |(?<=\belse) | (?=(?:end|else)\b)|(?<=->) (?=let|for|println)"
)
_MEMBERS = ("init", "call", "cast", "terminate")
_HAS_N = re.compile(r"fn|(call|cast) [^|]*\bn :: Int")
_RETURNS_EARLY = re.compile(r"\?|\breturn\b")
# In the grammar, the Int variables are named i, j, m and n.
_SHOWS_WHOLE = re.compile(r"""println\(".*\$\{(\$s|old|'[^ijmn])""")
_SHARES_BUFFER = re.compile(r"(\)|_|'v|x) :: ('r|rest|\$s)|\+\+ \$s|List\.(drop|slice)")
_RESULTS = {
    "new": "$T",
    "up": "$T",
    "loop": "$T",
    "other": "$T",
    "read": "Int",
    "test": "Bool",
    "pair": "(Int, $T)",
    "option": "Option<$T>",
    "result": "Result<$T, String>",
    "digest": "Int",
}
_WRAPPERS = {
    "option": {"Ok": "Some", "Err": "None", "Fail": "None", "M": "Option", "W": "?"},
    "result": {
        "Ok": "Ok",
        "Err": "Err(_)",
        "Fail": 'Err("e${@int}")',
        "M": "Result",
        "W": "!String",
    },
}


def random_state(seed: int) -> tuple[str, str]:
    """Return the source of a program with `seed % 3` hazards, and its expected output."""
    random = Random(seed)
    while True:
        text = _with_hazards(random, seed % 3, is_blind=seed % 2 == 1)
        if text is not None and text.count("\n") <= _MAX_LINES:
            with contextlib.suppress(TooLong, RecursionError):
                return text, output(text)


def random_service(seed: int) -> str:
    """Return the source of a program with `seed % 3` hazards, whose state belongs to a service.

    The model has no processes, so the output is unknown, and the program may run for a long time.
    """
    random = Random(seed)
    while True:
        text = _with_hazards(random, seed % 3, is_blind=seed % 2 == 1, is_served=True)
        if text is not None and text.count("\n") <= 2 * _MAX_LINES:
            return text


def _with_hazards(
    random: Random, count: int, *, is_blind: bool, is_served: bool = False
) -> str | None:
    """Return a program with `count` hazards, or None if it has no site for the next hazard.

    The program is regenerated from the same seed for each hazard, so it is identical up to that
    hazard's site.
    """
    seed = random.getrandbits(64)
    hazards: list[int] = []
    while True:
        program = _Program(seed, hazards, is_blind=is_blind)
        text = program.text(is_served=is_served)
        if len(hazards) == count:
            return text
        sites = [site for site in program.sites if site > max(hazards, default=0)]
        if not sites:
            return None
        hazards.append(random.choice(sites))


def _forms(grammar: str) -> dict[str, list[str]]:
    """Parse a grammar into lists of forms by heading. Each form is repeated by its weight."""
    forms: dict[str, list[str]] = defaultdict(list)
    heading = ""
    for entry in re.split(r"\n+(?! )", grammar.strip()):
        if re.fullmatch(r"\[[\w! ]+\]", entry):
            heading = entry[1:-1]
        elif weighted := re.match(r"(\d)x ", entry):
            forms[heading] += [entry[weighted.end() :]] * int(weighted[1])
        else:
            forms[heading].append(entry)
    return forms


def _without(forms: dict[str, list[str]], unwanted: re.Pattern[str]) -> dict[str, list[str]]:
    kept = {heading: [f for f in some if not unwanted.search(f)] for heading, some in forms.items()}
    return defaultdict(list, kept)


_FORMS = _forms(OF_KINDS + OF_ALL + OF_SERVICES)
_BLIND_FORMS = _without(_forms(OF_KINDS + OF_ALL + OF_SERVICES + OF_BLIND), _SHOWS_WHOLE)
# A single form that shares a buffer forces every list that can reach it to be boxed.
_UNSHARED_FORMS = _without(_BLIND_FORMS, _SHARES_BUFFER)


def _indented(definition: str) -> str:
    """Split a one-line definition into indented lines, one per statement."""
    lines, depth = [], 0
    for line in _LINE_BREAK.split(definition):
        lines.append("  " * (depth - line.startswith(("end", "else"))) + line)
        depth += len(re.findall(r"\bdo$|\bfn (?!\w+\()", line)) - line.startswith("end")
    return "\n".join(lines)


def _with_service(definitions: list[str]) -> list[str]:
    """Return the definitions, with the members of a service joined into one."""
    members = [each for each in definitions if each.startswith(_MEMBERS)]
    if not members:
        return definitions
    service = f"service Store do {'; '.join(members)} end".replace(" init(", " fn init(")
    return [*(each for each in definitions if each not in members), service]


@dataclass(frozen=True)
class _Type:
    kind: str
    text: str
    parts: tuple[_Type, ...] = ()

    def filled(self, form: str, **more: str) -> str:
        """Substitute this type for `$T` in `form`, and its component types for `$A` and `$B`."""
        names = {name: part.text for name, part in zip("AB", self.parts, strict=False)}
        return Template(form).safe_substitute(names, T=self.text, **more)

    def needs_annotation(self) -> bool:
        """Return whether the type contains a struct, which field accesses cannot identify."""
        return "Struct" in self.kind or any(part.needs_annotation() for part in self.parts)


_INT = _Type("Int", "Int")
_KEYS = [
    *[_Type("IntKey", "Int")] * 2,
    _Type("String", "String"),
    _Type("PairKey", "(Int, String)"),
    _Type("StructKey", "Spot"),
    _Type("VariantKey", "Side"),
]


@dataclass(frozen=True)
class _Hole:
    """A hole in a form, to be filled with generated code.

    Attributes:
        ints: The Int variables in scope.
        is_block: Whether statements are allowed at this position.
    """

    role: str
    type: _Type
    state: str
    ints: tuple[str, ...]
    depth: int
    is_block: bool


class _Program:
    def __init__(self, seed: int, hazards: list[int], *, is_blind: bool) -> None:
        self.random = Random(seed)
        self.is_blind = is_blind
        self.forms = _FORMS
        if is_blind:
            self.forms = _UNSHARED_FORMS if self.random.random() < 0.75 else _BLIND_FORMS
        self.numbers = itertools.count(1)
        self.is_tight = self.random.random() < 0.3
        """Whether the program is a single loop with inline updates, which suits the loop passes."""
        self.hazards = hazards
        self.sites: list[int] = []
        """The candidate sites for a hazard, each repeated by its weight."""
        self.of_types: list[str] = []
        self.definitions: list[str] = []
        self.functions: dict[tuple[str, _Type], list[str]] = defaultdict(list)

    def text(self, *, is_served: bool) -> str:
        """Generate the program and return its source."""
        depths = [0, 0, 1] if self.is_tight else [0, 0, 1, 1, 1, 2]
        state = self._type(self.random.choice(depths[1:] + depths[2:] if self.is_blind else depths))
        role, depth = ("tight", 0) if self.is_tight else ("main", self.random.randint(2, 4))
        main = self._code(
            _Hole("served" if is_served else role, state, "", (), depth + is_served, True)
        )
        definitions = [*KEY_DEFINITIONS, *_with_service(self.definitions)]
        definitions.append(f"fn main() do {main} end")
        for definition in reversed(self.of_types):
            name = re.findall(r"\w+", definition)[1]
            if any(name in other for other in definitions):
                definitions.insert(0, definition)
        return re.sub(r"do\s+\|s\|", "do |s|", "\n\n".join(map(_indented, definitions))) + "\n"

    def _type(self, depth: int) -> _Type:
        kinds = ["Map", "Map", "Map", "List", "List", "Tree"]
        kinds += [*["Struct"] * 5, "Tuple", "Option"] if depth else ["Set", "Set", "List", "Queue"]
        keys = _KEYS
        if self.forms is _UNSHARED_FORMS:
            kinds += ["List", "Map"] * 3
            # A map or set with variant keys is always boxed.
            keys = _KEYS[:-1]
        kind = self.random.choice(kinds)
        parts = [self._type(depth - 1) if depth else _INT]
        if kind == "Set":
            parts = [self.random.choice(keys)]
        elif kind == "Map":
            parts.insert(0, self.random.choice(keys))
        elif kind in ("Struct", "Tuple"):
            parts.append(self.random.choice([parts[0], self._type(0), _INT]))
        listed = ", ".join(part.text for part in parts)
        text = f"({listed})" if kind == "Tuple" else f"{kind}<{listed}>"
        if kind in DEFINITIONS:
            text = f"{kind}{next(self.numbers)}"
        made = _Type(kind, text, tuple(parts))
        self.of_types += map(made.filled, DEFINITIONS.get(kind, []))
        return made

    def _int(self, ints: tuple[str, ...]) -> str:
        number = str(self.random.randrange(8))
        if not ints:
            return number
        return self.random.choice([number, ints[-1], ints[-1], f"({ints[0]} + {number})"])

    def _form(self, hole: _Hole) -> str:
        """Choose a form for a hole.

        A site selected for a hazard gets a hazard form. At the depth limit, forms specific to the
        type's kind are preferred.
        """
        role, kind = "try" if hole.role in _WRAPPERS else hole.role, hole.type.kind
        site = next(self.numbers)
        if hole.type.parts and self.forms[f"{role}!"]:
            self.sites += [site] * {"new": 1, "read": 1, "use": 30}.get(role, 6)
            if site in self.hazards:
                own = self.forms[f"{role}! {kind}"]
                return self.random.choice(self.random.choice([own, []]) or self.forms[f"{role}!"])
        own = self.forms[f"{role} {kind}"]
        general = self.forms[role] + (self.forms[hole.role] if role == "try" else [])
        if role in ("new", "read", "up"):
            chance = 0.75 if role == "up" else 0.15
            recurses = hole.type.parts and hole.depth > 0 and self.random.random() < chance
            return self.random.choice(general if recurses else own)
        if self.is_tight and role == "test":
            general = [form for form in general if "fn " not in form]
        if hole.depth < 0:
            general = [form for form in general if not re.search("@(try|pair|option|result)", form)]
        return self.random.choice(general + own * 3)

    def _code(self, hole: _Hole) -> str:
        """Return code for a hole: an inline form, or a call of a new or existing function."""
        known = self.functions[hole.role, hole.type]
        if known and not self.is_tight and self.random.random() < 0.35:
            name = self.random.choice(known)
        else:
            form = self._form(hole)
            body = form.partition("\n")[0]
            fits = hole.is_block or not body.startswith(("let ", "for "))
            stays = self.is_tight or not hole.type.parts or self.random.random() < 0.65
            if hole.role not in _RESULTS or (fits and stays and not _RETURNS_EARLY.search(body)):
                return self._expanded(form, hole)
            name = self._function(form, hole)
        return f"{name}({', '.join(filter(None, [hole.state, self._int(hole.ints)]))})"

    def _function(self, form: str, hole: _Hole) -> str:
        """Define a function with `form` as its body and return its name."""
        name = f"{hole.role}{next(self.numbers)}"
        body = self._expanded(form, replace(hole, state="s", ints=("n",)))
        head = f"({'s :: $T, ' if hole.state else ''}n :: Int) -> {_RESULTS[hole.role]}"
        if hole.role == "up" and not hole.type.needs_annotation() and self.random.random() < 0.3:
            head = "(s, n)"
        self.definitions.append(f"fn {name}{hole.type.filled(head)} do {body} end")
        self.functions[hole.role, hole.type].append(name)
        return name

    def _expanded(self, form: str, hole: _Hole) -> str:
        """Return `form` with its holes filled, and add its definitions to the program."""
        wrapper = hole.role if hole.role in _WRAPPERS else self.random.choice(list(_WRAPPERS))
        form = form.replace("@try", f"@{wrapper}").replace("$R", _RESULTS[wrapper])
        form = hole.type.filled(form, s=hole.state, **_WRAPPERS[wrapper])
        body, *needed = re.sub(r"'(\w+)", rf"\g<1>{next(self.numbers)}", form).split("\n  ")
        # Expand all definitions first, so that a function's clauses stay adjacent and follow their
        # dependencies.
        definitions = [
            self._filled(line, replace(hole, ints=("n",) if _HAS_N.match(line) else ()))
            for line in needed
        ]
        self.definitions += definitions
        return self._filled(body, hole)

    def _filled(self, line: str, outer: _Hole) -> str:
        def fill(found: re.Match[str]) -> str:
            word, role, part, state, number = found.groups()
            if word == "int":
                return self._int(outer.ints)
            if word == "step":
                step = replace(outer, role="up", state="s", depth=outer.depth - 1)
                known = self.functions["up", outer.type]
                if known and self.random.random() < 0.5:
                    return self.random.choice(known)
                return self._function(self._form(step), step)
            begins = line[: found.start()].endswith(("do ", "else ", "; ", "-> "))
            ends = line[found.end() :].startswith((" end", " else", ";"))
            of = outer.type.parts["AB".index(part)] if part else outer.type
            ints = (*outer.ints, number) if number else outer.ints
            return self._code(_Hole(role, of, state, ints, outer.depth - 1, begins and ends))

        return _HOLE.sub(fill, line)
