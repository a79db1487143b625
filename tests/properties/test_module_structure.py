"""The division of a program into files changes neither its acceptance nor its output."""

import re
from collections.abc import Iterator
from pathlib import Path
from random import Random

import pytest

from meshc.build.pipeline import CompilationFailed, analyse_program, compile_program
from meshc.diagnostics import render
from meshc.discovery import ProjectError
from tests.fuzz.soundness.cases import CORPUS_MUTANT, case_for
from tests.fuzz.soundness.execution import execute, fork_server
from tests.properties import module_layouts as layouts
from tests.support import tiers
from tests.support.builds import inputs_of

PROGRAMS = Path(__file__).parents[1] / "programs"
CPU_SECONDS = 5.0
REJECTED = "rejected"

# These programs have imports, or can observe the names of their modules.
UNSUITABLE = re.compile(r"^\s*(import|from) |@|\b(Node|Process\.info|hash)\b", re.MULTILINE)
WRITTEN = sorted(
    str(path.relative_to(PROGRAMS))
    for folder in ("traits", "types")
    for path in (PROGRAMS / folder).glob("*.mpl")
    if not UNSUITABLE.search(path.read_text())
)


@pytest.fixture(scope="module", autouse=True)
def single_threaded_forks() -> Iterator[None]:
    with fork_server():
        yield


def behaviour(sources: dict[str, str]) -> tuple[object, str]:
    """Return `REJECTED` or the exit status and output of a program, and its error messages."""
    try:
        program, _ = compile_program(inputs_of(sources))
    except CompilationFailed as failed:
        return REJECTED, "".join(render(d) for d in failed.diagnostics if d.severity == "error")
    except ProjectError as error:
        return REJECTED, str(error)
    (run,) = execute([program], [CPU_SECONDS])
    return (run.status, run.output), run.errors


def variants(source: str, random: Random) -> Iterator[tuple[str, dict[str, str]]]:
    """Yield equivalent projects for a single-file program, each with a description."""
    items = layouts.items_of(source)
    if items is None:
        return
    modules = layouts.partition(items, random)
    names = layouts.module_names(len(modules) - 1, random)
    yield "split", layouts.sources_of(modules, names)
    names = layouts.module_names(len(modules) - 1, random)
    sources = layouts.sources_of(modules, names)
    yield "renamed", sources
    unused = {random.choice(["aside", "zone"]): layouts.imitation(items, random)}
    text = layouts.rival_impl(modules, names, random)
    if is_valid(sources | {"main": "fn main() = ()\n", "rival": text}):
        # The two copies conflict, but no module imports both.
        unused |= {"another": text, "zzz": text}
    yield "with unused modules", sources | unused


def is_valid(sources: dict[str, str]) -> bool:
    try:
        analyse_program(inputs_of(sources))
    except CompilationFailed:
        return False
    return True


def assert_same_in_every_layout(source: str, random: Random) -> None:
    expected, messages = behaviour({"main": source})
    for change, sources in variants(source, random):
        actual, errors = behaviour(sources)
        files = "".join(f"--- {name}.mpl\n{text}" for name, text in sources.items())
        assert actual == expected, f"{change}:\n{expected}\n{actual}\n{messages}{errors}\n{files}"


@pytest.mark.slow
@pytest.mark.parametrize("path", tiers.sampled(WRITTEN, every=100))
def test_layout_does_not_change_a_test_program(path: str) -> None:
    assert_same_in_every_layout((PROGRAMS / path).read_text(), Random(path))


@pytest.mark.slow
@pytest.mark.parametrize("seed", tiers.sampled_seeds(range(32), every=32))
def test_layout_does_not_change_a_generated_program(seed: int) -> None:
    random = Random(seed)
    for _ in range(tiers.examples(20)):
        case = case_for(random.getrandbits(32))
        # A mutant may never finish.
        if case.origin not in ("mutant", CORPUS_MUTANT) and not UNSUITABLE.search(case.source):
            assert_same_in_every_layout(case.source, random)


@pytest.mark.slow
def test_unused_interface_does_not_capture_a_library_method() -> None:
    source = """\
fn allowed(roles, role) = roles.contains(role)
fn main() = println("${allowed(["admin-readonly"], "admin")}")
"""
    for seed in range(4):
        assert_same_in_every_layout(source, Random(seed))


def test_unused_impl_adds_no_method_to_an_undeclared_interface() -> None:
    sources = {
        "base": "impl Named for Int do\n  fn name(self) = 1\nend\n",
        "main": 'import Base\nfn main() = println("${List.map([1], describe)}")\n',
    }
    unused = "import Base\nimpl Named for Bool do\n  fn describe(self) = 2\nend\n"
    assert behaviour(sources | {"extra": unused}) == behaviour(sources)


@pytest.mark.parametrize("body", ['println("done")', "spawn(fn -> () end)"])
def test_unused_module_imports_no_python_package(body: str) -> None:
    sources = {"main": f"fn main() = {body}\n"}
    unused = '@python("no_such_package.load")\nfn load() -> Int\nlet loaded = load()\n'
    assert behaviour(sources | {"extra": unused}) == behaviour(sources)


def test_node_evaluates_the_lets_of_a_module_that_only_other_nodes_call() -> None:
    main = 'fn join() = Node.start("a@localhost:4370", "cookie")\nfn main() = println("main")\n'
    (_, output), _ = behaviour({"main": main, "extra": 'let ready = println("extra")\n'})
    assert output.split() == ["extra", "main"]


def test_generic_operator_accepts_the_output_of_a_later_impl() -> None:
    main = """\
import Base
struct Day do
  number :: Int
end
impl Sub for Day do
  type Output = Int
  fn sub(self, other) = self.number - other.number
end
fn main() = println("${Base.gap(Day { number: 5 }, Day { number: 2 })} ${Base.gap(1.5, 1.0)}")
"""
    assert behaviour({"base": "pub fn gap(a, b) = a - b\n", "main": main})[0] == (0, "3 0.5\n")


def test_unused_actor_does_not_select_the_process_runtime() -> None:
    idle = "actor idle() do\n  receive do _ -> () end\nend\n"
    program, _ = compile_program(inputs_of({"main": "fn main() = ()\n", "extra": idle}))
    assert not program.uses_processes


@pytest.mark.parametrize("name", ["aside", "zone"])
def test_unused_module_does_not_determine_a_shared_instance(name: str) -> None:
    sources = {
        "base": "service Cell do\n  fn init(v) = v\n  call Get() do |s| (s, s) end\nend\n",
        "main": "import Base\nfn read(cell :: Pid) = Cell.get(cell) + 1\nfn main() = ()\n",
        name: "import Base\npub fn read(cell :: Pid) -> String = Cell.get(cell)\n",
    }
    _, errors = behaviour(sources)
    assert f"{name}.mpl:2" in errors
    assert "main.mpl" not in errors


@pytest.mark.slow
def test_impl_for_an_alias_leaves_other_arguments_their_format() -> None:
    source = """\
struct Box<T> do
  value :: T
end
type Cents = Box<Int>
impl Display for Cents do
  fn to_string(self) = "${self.value}c"
end
fn main() = println("${[Box { value: 1 }]} ${Box { value: "a" }}")
"""
    assert behaviour({"main": source})[0] == (0, "[1c] Box { value: a }\n")
    assert_same_in_every_layout(source, Random(0))


def test_tools_get_the_modules_that_the_program_cannot_call() -> None:
    inputs = inputs_of({"main": "fn main() = ()\n", "extra": "pub fn one() = 1\n"})
    assert "Extra" in analyse_program(inputs, needs_main=False).effects.modules
