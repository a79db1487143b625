"""Differential check of projects: several modules, services and incremental edits.

A random program is split into files and module blocks. Its optimized, incremental build must behave
as its unoptimized build does. Some projects are then edited. Each edit keeps the signature of a
function, but changes which values it shares, so code that the cache wrongly keeps prints something
else.
"""

import re
from collections.abc import Mapping
from random import Random
from typing import NamedTuple

from meshc.build.incremental import Build
from meshc.build.module_store import ModuleStore
from meshc.build.pipeline import CompilationFailed, compile_program
from meshc.build.program import Program
from meshc.diagnostics import render
from meshc.discovery import module_name
from meshc.optimize.pipeline import ALL_PASSES
from tests.fuzz.differential.compare import Mismatch, Rejected
from tests.fuzz.differential.generator import generate_program
from tests.fuzz.generators.random_grids import random_grid
from tests.fuzz.generators.random_handlers import random_handlers
from tests.fuzz.generators.random_state import random_service, random_state
from tests.fuzz.soundness.execution import Run, execute
from tests.properties import module_layouts as layouts
from tests.support.builds import inputs_of

type Sources = dict[str, str]

_EDITED_SHARE = 0.3
_BLOCKS_SHARE = 0.3
_SUBSET_SHARE = 0.15
_WAITING_SHARE = 0.25
# With this function in place of `println`, every function and closure that prints may suspend.
_WAITING = "fn say(text :: String) do\nTimer.sleep(0)\nprintln(text)\nend\n\n"
# A program that exceeds the first limit without the optimizer is skipped.
_CPU_SECONDS = (0.5, 10.0)

# The functions of `random_state` that take a state, or create one.
_FUNCTION = re.compile(
    r"^(?P<pub>(?:pub )?)fn (?P<name>[a-z]+\d+)\((?P<state>s :: (?P<type>[^:]+), )?n :: Int\)"
    r" -> (?P<result>.+) do$",
    re.MULTILINE,
)


class _Behavior(NamedTuple):
    status: int
    output: str
    panics: list[str]


class _MemoryStore(ModuleStore):
    """A store that leaves the user's cache alone."""

    def __init__(self) -> None:
        super().__init__()
        self._folder = None


def check_random_project(rng: Random) -> None:
    """Generate a project, and check it and some edits of it. Raises as `check_project`."""
    versions = [random_project(rng)]
    if rng.random() < _EDITED_SHARE:
        for _ in range(2):
            versions.append(edited(rng.choice([versions[0], versions[-1]]), rng))
    if rng.random() < _BLOCKS_SHARE:
        hosts = {name: rng.choice([*versions[0]]) for name in versions[0]}
        versions = [with_blocks(sources, hosts) for sources in versions]
    disabled: list[str] = []
    if rng.random() < _SUBSET_SHARE:
        disabled = rng.sample(sorted(ALL_PASSES), rng.randint(1, len(ALL_PASSES) // 2))
    check_project(versions, frozenset(disabled))


def random_project(rng: Random) -> Sources:
    """Return the modules of a random program that has at least two, by file name."""
    (kind,) = rng.choices(["state", "service", "typed", "handlers", "grid"], [4, 3, 3, 2, 1])
    while True:
        seed = rng.getrandbits(32)
        if kind == "typed":
            text = generate_program(rng)
        elif kind == "handlers":
            text = random_handlers(rng)
        elif kind == "grid":
            text = random_grid(rng)
        else:
            text = random_state(seed)[0] if kind == "state" else random_service(seed)
        if rng.random() < _WAITING_SHARE:
            text = _WAITING + text.replace("println(", "say(")
        items = layouts.items_of(text)
        if items is None:
            raise Rejected(f"syntax error\n{text}")
        modules = layouts.partition(items, rng)
        sources = layouts.sources_of(modules, layouts.module_names(len(modules) - 1, rng))
        if any(re.search(r"^(pub fn|service) ", sources[n], re.M) for n in sources if n != "main"):
            return _with_private_functions(sources, rng)


def _with_private_functions(sources: Sources, rng: Random) -> Sources:
    """Remove `pub` from most of the functions that no other module imports."""
    imported = set(re.findall(r"\w+", " ".join(re.findall(r"from .*", "".join(sources.values())))))

    def declare(head: re.Match[str]) -> str:
        return head[0] if head[2] in imported or rng.random() < 0.3 else head[1]

    # The clauses of one function have no annotations, and must agree.
    heads = re.compile(r"^pub (fn (\w+)(?=\(\w+ :: ))", re.MULTILINE)
    return {name: heads.sub(declare, text) for name, text in sources.items()}


def with_blocks(sources: Sources, hosts: Mapping[str, str]) -> Sources:
    """Turn each file into a module block in the file `hosts[name]`, unless it is a host itself."""
    files = {name: text for name, text in sources.items() if name in ("main", *hosts.values())}
    for name in (name for name in sources if name not in files):
        files[hosts[name]] += f"\npub module {module_name(name)} do\n{sources[name]}\nend\n"
    return files


def edited(sources: Sources, rng: Random) -> Sources:
    """Return a project in which one function also reads, returns or keeps a value."""
    found = [(name, head) for name, text in sources.items() for head in _FUNCTION.finditer(text)]
    # A second top-level `let` could be read before its initialization.
    found = [(name, head) for name, head in found if head["state"] or "\nlet " not in sources[name]]
    if not found:
        return sources | {"main": f"# A comment.\n{sources['main']}"}
    file, head = rng.choice(found)
    text = sources[file]
    inner = f"{head['name']}_{len(text)}"
    if head["state"] is None:
        bodies = [f"kept_{inner}"]
    else:
        bodies = [f'let t = {inner}(s, n)\nprintln("${{s}}")\nt']
        if head["type"] == head["result"]:
            bodies.append(f"let t = {inner}(s, n)\nif n % 2 == 0 do s else t end")
            bodies.append(f'let t = {inner}(s, n)\nprintln("${{{inner}(t, n + 1)}}")\nt')
    wrapper = f"{head[0]}\n{rng.choice(bodies)}\nend\n"
    if head["state"] is None:
        wrapper += f"let kept_{inner} :: {head['result']} = {inner}(1)\n"
    renamed = f"fn {inner}{text[head.end('name') :]}"
    return sources | {file: text[: head.start()] + wrapper + renamed}


def check_project(versions: list[Sources], disabled: frozenset[str] = frozenset()) -> None:
    """Compare the builds of each version of a project. The optimized builds share one cache.

    Raises:
        Rejected: A version has a syntax or type error.
        Mismatch: The behaviors differ, or a run fails with an internal error.
    """
    store = _MemoryStore()
    for number, sources in enumerate(versions):
        try:
            plain, _ = compile_program(inputs_of(sources), ALL_PASSES)
        except CompilationFailed as failed:
            error = next(each for each in failed.diagnostics if each.severity == "error")
            raise Rejected(f"{render(error)}\n{_listing(sources)}") from None
        label = f"after {number} edits, disabled: {', '.join(sorted(disabled)) or 'none'}"
        try:
            optimized, _ = Build(inputs_of(sources), store).compile(disabled)
        except Exception as error:
            raise Mismatch(f"internal error ({label}): {error!r}\n{_listing(sources)}") from error
        if difference := _difference(plain, optimized):
            raise Mismatch(f"wrong result ({label})\n{_listing(sources)}{difference}")


def _difference(plain: Program, optimized: Program) -> str:
    """Run two builds, and describe how they differ. Return "" if they agree."""
    runs = execute([plain, optimized], _CPU_SECONDS)
    if len(runs) == 1:
        return ""
    expected, actual = map(_behavior, runs)
    errors = "".join(run.errors for run in runs)
    if expected == actual and "internal error" not in errors:
        return ""
    return f"expected: {expected}\nactual:   {actual}\n{errors}"


def _behavior(run: Run) -> _Behavior:
    # The second run continues the process numbers of the first.
    panics = re.findall(r"Mesh panic at .*", re.sub(r"<[\d.]+>", "<pid>", run.errors))
    return _Behavior(run.status, run.output, panics)


def _listing(sources: Mapping[str, str]) -> str:
    return "".join(f"--- {name}.mpl\n{text}" for name, text in sources.items())
