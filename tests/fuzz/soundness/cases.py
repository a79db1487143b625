"""The inputs of the soundness fuzzer: generated programs, test programs, and their mutants.

A seed determines its input. Half of the inputs come from the type-directed generator, and some of
those are split into modules. A few come from the generators of the differential tests, and the rest
are mutants. The mutant of a test program also depends on the contents of `tests/programs`, so its
seed may yield another input after a change there.

In some programs the generator makes a deliberate mistake, such as an impl whose signature differs
slightly from its interface. The compiler may reject such a program or a mutant, but if it accepts
it, the program must not go wrong.
"""

import re
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from random import Random

from meshc.types.environment.builtin_traits import BUILT_IN_TRAITS
from tests.fuzz.differential.generator import generate_program, indent
from tests.fuzz.generators.random_recursion import random_recursion
from tests.fuzz.generators.random_state import random_state
from tests.fuzz.soundness.layout import BOUNDARY
from tests.fuzz.soundness.mailboxes import MailboxGenerator
from tests.fuzz.soundness.mutations import mutate

CORPUS_MUTANT = "corpus mutant"
"""The origin of a mutant of a test program."""

_PROGRAMS = Path(__file__).parents[2] / "programs"
_MAX_CORPUS_BYTES = 1500

# A mutant must be deterministic, and must have no effect outside of its OS process.
_IMPURE = re.compile(
    r"@|\b(File|Path|Env|IO|Node|Global|Name|Group|HTTP|Http|Ws|Tcp|Sqlite|Pg|Pool|Repo|Sql|Job|Random"
    r"|DateTime|Crypto|Log|Metric|Trace|Debug|Continuity|Entity|Lease|Sim|Singleton|Health)\."
    r"|import |now_[mu]s|Process\.(info|list)|hash\("
)

# A program with such a number is likely to loop until it reaches the CPU time limit.
_LARGE_COUNT = re.compile(r"\b[1-9]_?0[0_]{3,8}\b")

_SCENES = {
    "functions": (2, MailboxGenerator.functions_scene),
    "parameters": (1, MailboxGenerator.parameters_scene),
    "dropped result": (1, MailboxGenerator.dropped_result_scene),
    "bool order": (1, MailboxGenerator.bool_order_scene),
    "json": (2, MailboxGenerator.json_scene),
    "deriving": (3, MailboxGenerator.deriving_scene),
    "generics": (4, MailboxGenerator.generics_scene),
    "interface": (6, MailboxGenerator.interface_scene),
    "actor": (4, MailboxGenerator.actor_scene),
    "service": (1, MailboxGenerator.service_scene),
    "generic service": (3, MailboxGenerator.generic_service_scene),
    "state functions": (3, MailboxGenerator.state_functions_scene),
    "mailbox value": (4, MailboxGenerator.mailbox_value_scene),
    "computed spawn": (1, MailboxGenerator.computed_spawn_scene),
    "service ask": (1, MailboxGenerator.service_ask_scene),
    "ask": (1, MailboxGenerator.ask_scene),
    "later reply": (1, MailboxGenerator.later_reply_scene),
}


@dataclass(frozen=True)
class Case:
    """A program, and what the fuzzer knows about it.

    Attributes:
        origin: The name of the generator.
        is_valid: Whether the compiler must accept the program.
        has_laws: Whether the checks that the program makes itself must hold.
        expected: The standard output according to a model, if there is one.
        layout: The seed with which `tests.fuzz.soundness.layout` splits the source, if it does.
    """

    source: str
    origin: str
    is_valid: bool = False
    has_laws: bool = False
    expected: str | None = None
    layout: int | None = None


def case_for(seed: int) -> Case:
    """Return the input for a seed. A mutant of a test program also depends on those programs."""
    rng = Random(seed)
    share = rng.randrange(100)
    if share < 50:
        return _generated(rng, in_modules=share < 14)
    if share < 52:
        return Case(generate_program(rng), "loops", is_valid=True)
    if share < 53:
        source, expected = random_state(rng.getrandbits(32))
        return Case(source, "state", is_valid=True, expected=expected)
    if share < 54:
        source = random_recursion(rng.getrandbits(32))
        return Case(f"{source}fn main() do\n  run()\n  ()\nend\n", "recursion", is_valid=True)
    if share < 72:
        return Case(mutate(_generated(rng, in_modules=False).source, rng), "mutant")
    return Case(mutate(rng.choice(corpus()), rng), CORPUS_MUTANT)


def _generated(rng: Random, *, in_modules: bool) -> Case:
    generator = MailboxGenerator(rng, faults=0 if in_modules else rng.choice([0, 0, 0, 1, 2]))
    weights = [weight for weight, _ in _SCENES.values()]
    names = rng.choices([*_SCENES], weights, k=2 if rng.random() < 0.1 else 1)
    for name in names:
        _SCENES[name][1](generator)
    parts = [indent(declaration) for declaration in generator.declarations]
    if in_modules and parts:
        # Types with the same name need modules of their own.
        biases = [3 if part.startswith(("pub struct", "pub type")) else 1 for part in parts]
        places = rng.choices(range(len(parts)), biases, k=rng.randint(3, 5))
        places = [at for at in places if not _separates_impl(parts, at)]
        parts = [part + BOUNDARY * (at in places) for at, part in enumerate(parts)]
    parts.append(indent("\n".join(["fn main() do", *generator.lines, "()", "end"])))
    return Case(
        "".join(parts),
        "modules" if in_modules else names[0],
        generator.is_valid,
        has_laws=not generator.has_faults,
        layout=rng.getrandbits(32) if in_modules else None,
    )


@cache
def corpus() -> list[str]:
    """Return the short single-file test programs that are safe to mutate."""
    sources = [
        path.read_text(errors="replace")
        for path in sorted(_PROGRAMS.rglob("*.mpl"))
        if path.with_suffix(".out").exists() and path.stat().st_size <= _MAX_CORPUS_BYTES
    ]
    return [text for text in sources if not (_IMPURE.search(text) or _LARGE_COUNT.search(text))]


def _separates_impl(parts: list[str], at: int) -> bool:
    """Return whether a module that ends after `at` lacks a built-in trait's impl for its type."""
    types = re.findall(r"(?m)^(?:pub )?(?:struct|type) (\w+)", "".join(parts[: at + 1]))
    impls = re.findall(r"(?m)^impl (\w+).* for (\w+)", "".join(parts[at + 1 :]))
    return any(trait in BUILT_IN_TRAITS and target in types for trait, target in impls)
