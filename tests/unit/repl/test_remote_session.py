"""A remote session compiles only its inputs, and refuses those that would change the node."""

import sys
from functools import cache
from inspect import CO_GENERATOR
from types import CodeType, ModuleType
from typing import Any

import pytest

from meshc.build.pipeline import compile_program
from meshc.discovery import ProjectError
from meshc.effects import NodeBuild
from meshc.source import Source
from meshc.tools.repl.session import Prepared, Session
from meshrt.cluster.repl.hot_reload import Modules
from meshrt.system.loading.loader import BUILD_ATTRIBUTE, PACKAGE
from meshrt.values import Panic
from tests.support.builds import inputs_of

MODULES = {
    "units": "pub fn one() = 1\n",
    "shapes": """\
import Units

pub interface Shape do
  fn area(self) -> Int
end

pub struct Square do
  side :: Int
end

pub fn side() = Units.one()
""",
}
MAIN = """\
import Shapes

struct Vector do
  x :: Int
end

impl Mul for Vector do
  type Output = Int
  fn mul(self, other :: Vector) -> Int = self.x * other.x
end

fn main() do Node.start("a@b:1", "c") end
"""


@cache
def node_build() -> NodeBuild:
    program, _ = compile_program(inputs_of(MODULES | {"main": MAIN}))
    attributes: dict[str, Any] = {}
    exec(program.codes[PACKAGE], attributes)
    return NodeBuild(*attributes[BUILD_ATTRIBUTE])


def enter(text: str, **edits: str) -> Prepared:
    """Compile `text` in a session whose project has these edits, and return its last part."""
    session = Session(inputs_of(MODULES | edits).files, node_build())
    source = Source("<repl>", text)
    for part in session.parts(source):
        session.accept(prepared := session.prepare(source, part))
    return prepared


def test_job_contains_no_module_of_the_project() -> None:
    job = enter("Shapes.side()").job
    assert [*job.codes] == [job.module]


def test_edited_module_is_refused_also_if_the_input_imports_it_indirectly() -> None:
    with pytest.raises(ProjectError, match="module `Units` differs from the node's"):
        enter("Shapes.side()", units="pub fn one() = 2\n")


def test_module_that_the_node_lacks_is_refused() -> None:
    with pytest.raises(ProjectError, match="module `Draft` is not in the node's program"):
        enter("Draft.two()", draft="pub fn two() = 2\n")


def test_edited_module_does_not_block_an_input_that_does_not_use_it() -> None:
    job = enter("Units.one()", shapes="pub fn side() = 2\n", draft="fn (").job
    assert [*job.codes] == [job.module]


def test_generic_arithmetic_has_the_type_that_it_has_on_the_node() -> None:
    # Only the entry module, which the session lacks, makes a product differ from its factors.
    assert "Output" in enter("fn square(a) = a * a").defines["square"].type


def test_python_call_does_not_block_the_node() -> None:
    (code,) = enter('@python("time.sleep") fn pause(seconds :: Float)').job.codes.values()
    constants = code.co_consts
    assert any(c.co_flags & CO_GENERATOR for c in constants if isinstance(c, CodeType))


@pytest.mark.parametrize(
    "text",
    [
        '@stored("Main.Vector") struct Other do name :: String end',
        "@cluster pub fn work() = 1",
        "@step fn fetch() -> Int = 1",
        'fn approval() -> Signal<Bool> = Signal.of("approval")',
    ],
)
def test_stored_or_clustered_definition_is_refused(text: str) -> None:
    with pytest.raises(ProjectError, match="cannot add stored or clustered definitions"):
        enter(text)


@pytest.mark.parametrize(
    "impl",
    [
        "impl Shape for Own do fn area(self) -> Int = 1 end",
        "impl Sized for Square do fn size(self) -> Int = 1 end",
        "impl Sized for Int do fn size(self) -> Int = 1 end",
    ],
)
def test_impl_that_involves_the_program_of_the_node_is_refused(impl: str) -> None:
    definitions = """\
from Shapes import Shape, Square
struct Own do n :: Int end
interface Sized do fn size(self) -> Int end
let separator = 1
"""
    with pytest.raises(ProjectError, match="would change the node's program"):
        enter(definitions + impl)


def test_impl_that_needs_dictionaries_which_the_node_does_not_pass_is_refused() -> None:
    text = """\
struct Box<T> do item :: T end
type IntBox = Box<Int>
impl Display for IntBox do fn to_string(self) -> String = "box" end
"""
    with pytest.raises(ProjectError, match="generic code is not compiled for the impls"):
        enter(text)


def test_node_refuses_to_replace_a_module_that_the_session_has_not_loaded(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    loaded = ModuleType("mesh.units")
    monkeypatch.setitem(sys.modules, "mesh.units", loaded)
    modules = Modules()
    try:
        with pytest.raises(Panic, match=r"cannot replace the module mesh\.units"):
            modules.load({"mesh.units": compile("", "units.mpl", "exec")})
    finally:
        modules.close()
    assert sys.modules["mesh.units"] is loaded
