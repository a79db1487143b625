"""Incremental compilation: the modules that an edit affects, and the safety of their store."""

import os
import pickle
import sys
from pathlib import Path
from types import CodeType

import pytest

from meshc import cache_entries
from meshc.build import cache, incremental, module_store, pipeline
from meshc.build.dependencies import Facts, Recorder
from meshc.build.fingerprints import Uncacheable
from meshc.build.incremental import Build
from meshc.build.module_store import ModuleStore
from meshc.build.summaries import Links, Reader, Writer, without_tables
from meshc.cache_directory import cache_directory
from meshc.discovery import InputFile, discover
from meshc.modules import project
from meshc.optimize.pipeline import ALL_PASSES
from meshc.source import Source
from meshc.source_directories import canonical
from meshc.tools.testing.targets import program_of, project_modules, select
from meshc.tools.testing.watch import depending
from meshc.types.constraints.solver import Context
from meshc.types.typed import TypedModule
from tests.support import forking
from tests.support.builds import inputs_of, outcome, verified_build
from tests.unit.types import entity_sources

SOURCES = {
    "base": """\
pub struct Point do
  x :: Int = 0
end

pub fn scale(n :: Int) -> Int do
  n * 2
end

pub fn unit() = 1
""",
    "left": "import Base\npub fn run() -> Int = Base.scale(1)\n",
    "right": 'import Base\npub fn run() -> String = "${Base.unit()}"\n',
    "main": 'import Left\nimport Right\nfn main() = println("${Left.run()} ${Right.run()}")\n',
}
ALL = "Base Left Right Main"


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / ".cache"))
    return tmp_path / ".cache" / "mesh-py" / "modules"


def work(build: Build) -> tuple[str, str]:
    return " ".join(build.checked), " ".join(build.lowered)


def built(sources: dict[str, str]) -> Build:
    build = Build(inputs_of(sources), ModuleStore())
    build.compile()
    return build


def edited(sources: dict[str, str], name: str, old: str, new: str) -> dict[str, str]:
    assert old in sources[name]
    return sources | {name: sources[name].replace(old, new)}


@pytest.mark.slow
def test_edit_checks_and_lowers_only_the_modules_that_depend_on_it() -> None:
    assert work(built(SOURCES)) == (ALL, ALL)
    assert work(built(SOURCES)) == ("", "")
    for name, old, new, checked, lowered in [
        ("left", "(1)", "(100)", "Left", "Left"),
        ("base", "n * 2", "let m = n + 1\n  m * m", "Base", "Base"),
        ("base", "pub struct", "# A comment.\n\npub struct", "Base", "Base"),
        ("base", "pub fn unit", "pub fn added() = 2\npub fn unit", "Base", "Base"),
        ("base", "unit() = 1", "unit() = 1.5", "Base Right", "Base Right"),
        ("base", "Int = 0", "Int = 1", "Base Left Right", "Base Left Right"),
    ]:
        build = verified_build(inputs_of(edited(SOURCES, name, old, new)))
        assert work(build) == (checked, lowered), new


SHAPES = {
    "base": """\
pub interface Sized do
  fn size(self) -> Int
end
pub type Shape do
  Dot
  Line
end deriving()
pub struct Tag do
  name :: String
end deriving(Debug)
impl Sized for Shape do
  fn size(self) -> Int = 1
end
""",
    "left": """\
import Base
impl Sized for Int do
  fn size(self) -> Int = self
end
pub fn run() -> String = "${Dot.size() + 2.size()} ${[1] == [2]} ${Some(1) == None}"
""",
    "right": 'import Base\npub fn run() -> String = "${Tag { name: "a" }}"\n',
    "main": "import Left\nimport Right\nfn main() = println(Left.run() <> Right.run())\n",
}
SIZED = "impl Sized for {} do\n  fn size(self) -> Int = 2\nend\n"
DISPLAY = 'impl Display for {} do\n  fn to_string(self) -> String = "text"\nend\n'
EQ = "impl Eq for {} do\n  fn eq(self, other) -> Bool = true\nend\n"


def extended(sources: dict[str, str], **additions: str) -> dict[str, str]:
    return sources | {name: sources.get(name, "") + text for name, text in additions.items()}


def test_file_that_nothing_imports_affects_no_other_module() -> None:
    built(SHAPES)
    text = "import Base\n" + SIZED.format("Tag")
    for name in ("Aside", "Zone"):
        build = verified_build(inputs_of(SHAPES | {name.lower(): text}))
        assert work(build) == (name, "")
    assert work(built(SHAPES)) == ("", "")


def test_new_file_affects_only_its_importers() -> None:
    built(SHAPES)
    sources = extended(SHAPES, extra="pub fn extra() = 1\n", main="import Extra\n")
    assert work(verified_build(inputs_of(sources))) == ("Extra Main", "Extra Main")


def test_module_does_not_depend_on_an_earlier_user_of_the_same_interface() -> None:
    aside = "import Base\npub fn run() -> Int = Dot.size()\n"
    built(SHAPES | {"aside": aside})
    assert work(built(SHAPES)) == ("", "")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("module", "impl", "affected"),
    [
        ("base", DISPLAY.format("Tag"), "Base Right"),
        ("base", SIZED.format("Tag"), "Base"),
        ("base", DISPLAY.format("Shape"), "Base"),
        ("base", EQ.format("Shape"), "Base"),
        # The entry module imports each module that has impls, so its code changes with the first.
        ("right", SIZED.format("Tag"), "Right Main"),
    ],
)
def test_new_impl_affects_only_the_modules_that_look_it_up(
    module: str, impl: str, affected: str
) -> None:
    built(SHAPES)
    build = verified_build(inputs_of(extended(SHAPES, **{module: impl})))
    assert work(build) == (affected, affected)


def test_cached_module_reports_a_new_conflict_between_its_imports() -> None:
    built(SHAPES)
    inputs = inputs_of(extended(SHAPES, right=SIZED.format("Int")))
    assert verified_build(inputs).checked == ["Right", "Main"]
    assert "E0026" in str(outcome(lambda: incremental.compile_program(inputs)))


def test_workflow_does_not_depend_on_unrelated_files() -> None:
    sources = {
        "base": SOURCES["base"],
        "flow": "import Base\n@workflow pub fn flow(n :: Int) -> Int = Base.scale(n)\n",
        "main": "import Flow\nfn main() = ()\n",
    }
    built(sources)
    # The entry module of a program with processes imports every module.
    build = verified_build(inputs_of(sources | {"aside": "pub fn aside() = 1\n"}))
    assert work(build) == ("Aside Main", "Aside Main")


def test_new_effect_lowers_the_callers_again() -> None:
    sources = extended(SOURCES, idle="pub fn idle() = Timer.sleep(1)\n", main="import Idle\n")
    built(sources)
    build = verified_build(inputs_of(edited(sources, "base", "n * 2", "Timer.sleep(1)\n  n")))
    assert work(build) == ("Base Left Main", "Base Left Main")


@pytest.mark.slow
def test_new_message_type_checks_the_indirect_callers_again() -> None:
    sources = {
        "base": "pub fn wait() = receive do 1 -> () end\n",
        "left": "import Base\npub fn run() = Base.wait()\n",
        "main": "import Left\nfn main() = send(spawn(Left.run), 1)\n",
    }
    built(sources)
    with pytest.raises(pipeline.CompilationFailed) as failure:
        built(edited(sources, "base", "1 ->", "true ->"))
    assert [report.code for report in failure.value.diagnostics] == ["E0014"]


def test_options_select_the_code_but_share_the_check() -> None:
    inputs = inputs_of(SOURCES)
    Build(inputs, ModuleStore()).check()
    again = Build(inputs, ModuleStore())
    again.check()
    assert not again.checked
    assert work(verified_build(inputs))[1] == ALL
    assert work(verified_build(inputs, ALL_PASSES))[1] == ALL
    assert work(verified_build(inputs, measured=True))[1] == "Base Left Right"
    assert work(built(SOURCES)) == ("", "")


def test_errors_label_the_current_position_in_another_module() -> None:
    sources = {
        "base": "pub fn add(a, b) = a + b\n",
        "left": "import Base\npub fn plus(a, b) = Base.add(a, b)\n",
        "main": 'import Left\nfn main() = println("${Left.plus(1, 2)}")\n',
    }
    built(sources)
    sources = edited(edited(sources, "base", "pub", "\n\n\npub"), "main", "1, 2", "true, true")
    assert verified_build(inputs_of(sources)).checked == ["Base", "Main"]


@pytest.mark.parametrize(
    ("text", "code"),
    [
        ("fn g() do\ntype Id = Int\nend\nfn f(id :: Id) = id\n", "E0092"),
        ("fn f() = missing(1 +)\n", "P0001"),
    ],
    ids=["definition in a block", "syntax error"],
)
def test_follow_on_errors_are_suppressed_in_an_imported_module(text: str, code: str) -> None:
    inputs = inputs_of({"lib": text, "main": "import Lib\nfn main() = ()\n"})
    with pytest.raises(pipeline.CompilationFailed) as failure:
        Build(inputs, ModuleStore()).check()
    assert [found.code for found in failure.value.diagnostics] == [code]


def test_reading_a_body_or_a_side_table_of_a_summary_is_an_error() -> None:
    facts = Facts()
    links = Links(facts)
    typed = pipeline.analyse_program(inputs_of(SOURCES)).modules[0]
    links.add_source("a.mpl", typed.source)
    facts.roots["base"] = Reader(Writer(links).write(without_tables(typed)), links).load()
    summary = Recorder(facts).view("base", TypedModule)
    with pytest.raises(Uncacheable, match="refs"):
        len(summary.refs)
    with pytest.raises(Uncacheable, match="body"):
        len(summary.functions[0].clauses[0].clause.body.statements)


def test_source_text_of_another_module_is_a_dependency() -> None:
    facts = Facts()
    links, recorder = Links(facts), Recorder(facts)
    for path in ("a.mpl", "b.mpl", "c.mpl"):
        links.add_source(path, Source(path, "x\ny"))
    with links.recording(recorder):
        assert links.sources["a.mpl"].text == "x\ny"
        assert links.sources["b.mpl"].position(2) == (2, 1)
        assert links.sources["c.mpl"].path == "c.mpl"
    assert list(recorder.trace) == [(("text", "a.mpl"),), (("text", "b.mpl"),)]


def test_entity_is_checked_again_if_a_function_that_it_calls_changes() -> None:
    entity = """\
import Base
@entity
service Counter do
  fn init(key :: String) -> Int = Base.unit()
  call Get() :: Int do |n|
    (n, n)
  end
end
"""
    sources = {"base": SOURCES["base"], "main": entity + "fn main() = ()\n"}
    built(sources)
    clock = edited(sources, "base", "= 1\n", "= DateTime.to_unix_ms(DateTime.utc_now())\n")
    assert verified_build(inputs_of(clock)).checked == ["Base", "Main"]


def test_step_is_checked_again_if_a_handler_that_it_calls_changes() -> None:
    sources = {
        "a": entity_sources.entity(entity_sources.GET),
        "helper": 'from A import A\npub fn ask() -> Int = A.get("k")\n',
        "main": "import Helper\n@step fn work() -> Int = Helper.ask()\nfn main() = work()\n",
    }
    changing = edited(sources, "a", "(n, n)", "(n + 1, n)")
    # The third build takes the warning from the cache.
    for version in sources, changing, changing, sources:
        program, _ = Build(inputs_of(version), ModuleStore()).compile()
        assert ("W0011" in "".join(program.warnings)) is (version is changing)


def test_entity_that_calls_an_entity_of_another_module_is_cached() -> None:
    caller = entity_sources.entity(entity_sources.running('A.get("k")'), name="B")
    sources = {
        "a": entity_sources.entity(entity_sources.GET),
        "main": f"from A import A\n{caller}fn main() = ()\n",
    }
    built(sources)
    assert work(built(sources)) == ("", "")


def test_edits_that_affect_a_sharded_service_reach_its_code_and_its_callers() -> None:
    rooms = """\
import Base
let period = 5
@sharded(idle: period) service Room do
  fn init(_key :: String) = Base.Point { x: Base.unit() }
  call Get() :: Int do |point| (point, point.x) end
end
"""
    main = 'import Rooms\nfn main() = Room.get("a", timeout: 5)\n'
    sources = {"base": SOURCES["base"], "rooms": rooms, "main": main}
    built(sources)
    assert work(built(sources)) == ("", "")
    for version in (
        edited(sources, "rooms", "period = 5", "period = 6"),
        edited(sources, "base", "pub struct", '@stored("Old.Spot") pub struct'),
        edited(sources, "rooms", "@sharded(idle: period)", "@entity"),
    ):
        assert "Rooms" in verified_build(inputs_of(version)).lowered


def test_resume_is_lowered_again_when_its_helper_starts_to_wait() -> None:
    rooms = """\
import Base
@sharded service Room do
  fn init(_key :: String) = 0
  fn upgrade(old :: String) = old.length()
  fn resume(count) = Base.next(count)
end
"""
    base, main = "pub fn next(n :: Int) do\n  n + 1\nend\n", "fn main() = Room.keys()\n"
    sources = {"base": base, "rooms": rooms, "main": f"import Rooms\n{main}"}
    built(sources)
    assert work(built(sources)) == ("", "")
    waiting = edited(sources, "base", "  n + 1", "  Timer.sleep(n)\n  n + 1")
    assert "Rooms" in verified_build(inputs_of(waiting)).lowered


def test_field_default_from_a_module_with_a_conversion_is_cached() -> None:
    base = """\
pub struct Page do
  number :: Int
  size :: Int = 10
  title :: String = "none"
end
pub fn document(text :: String) -> Json do
  let checked :: Json = text
  checked
end
"""
    main = """\
from Base import Page
fn main() do
  let page = Page { number: 1 }
  println("${page.size} ${page.title}")
end
"""
    sources = {"base": base, "main": main}
    assert work(built(sources)) == ("Base Main", "Base Main")
    assert work(built(sources)) == ("", "")


def test_types_that_importers_determine_are_never_cached() -> None:
    service = """\
service Sum do
  fn init() = []
  call Add(n) do |numbers|
    (numbers.append(n + n), numbers.length())
  end
end
"""
    sources = {
        "base": service,
        "left": "pub fn unrelated() = 1\n",
        "main": 'import Base\nfn main() = println("${Sum.add(Sum.start(), 1)}")\n',
    }
    verified_build(inputs_of(sources))
    build = verified_build(inputs_of(edited(sources, "main", "1)", "0.5)")))
    assert work(build) == ("Base Main", "Base Main")
    assert work(built(sources)) == ("Base Main", "Base Main")


def test_program_that_modifies_another_module_compiles_without_the_cache(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def modify_imports(cx: Context) -> None:
        for other in cx.world.others.values():
            other.traits["Named"].undeclared = True

    monkeypatch.setattr(sys.modules["meshc.types.infer"], "check_coherence", modify_imports)
    base = "interface Named do\n  fn name(self) -> Int\nend\n"
    inputs = inputs_of({"base": base, "main": "import Base\nfn main() = ()\n"})
    with pytest.raises(Uncacheable, match="modified"):
        Build(inputs, ModuleStore()).compile()
    assert outcome(lambda: incremental.compile_program(inputs)) == outcome(
        lambda: pipeline.compile_program(inputs)
    )


def test_damaged_entries_are_ignored(folder: Path) -> None:
    built(SOURCES)
    first, second, third, fourth = sorted(folder.iterdir())
    first.write_bytes(first.read_bytes()[:-1])
    second.write_bytes(second.read_bytes()[:-9] + b"corrupted")
    third.write_bytes(fourth.read_bytes())
    fourth.write_bytes(b"")
    assert work(verified_build(inputs_of(SOURCES))) == (ALL, ALL)


def test_build_succeeds_if_no_entry_can_be_written(
    folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def full_disk(source: str, target: str) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(os, "replace", full_disk)
    store = ModuleStore()
    Build(inputs_of(SOURCES), store).compile()
    assert not list(folder.iterdir())
    again = Build(inputs_of(SOURCES), store)
    again.compile()
    assert work(again) == ("", "")


def test_entries_of_another_compiler_are_not_used(monkeypatch: pytest.MonkeyPatch) -> None:
    built(SOURCES)
    (path, size, changed), *others = cache_entries.source_files(cache.COMPILER)
    for delta in (0, 1):
        files = [(path, size, changed + delta), *others]
        monkeypatch.setattr(cache_entries, "source_files", lambda *_, files=files: files)
        assert work(built(SOURCES)) == (ALL, ALL)


def test_program_depends_on_the_compiler_files_of_its_cached_modules(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    built(SOURCES)
    monkeypatch.setattr(cache, "loaded_files", list)
    cache.store("key", incremental.compile_program(inputs_of(SOURCES))[0])
    entry = cache_entries.read_entry(str(cache_directory()), "key")
    assert entry is not None
    assert os.path.join(cache.COMPILER, "lower", "module.py") in entry[0]


def test_store_is_bounded_in_entries_and_bytes(
    folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(module_store, "MAX_ENTRIES", 3)
    built(SOURCES)
    assert len(list(folder.iterdir())) == 1
    monkeypatch.setattr(module_store, "MAX_ENTRIES", 100)
    monkeypatch.setattr(cache_entries, "MAX_BYTES", 10)
    built(SOURCES)
    assert not list(folder.iterdir())


@pytest.mark.parametrize("value", [os.system, Path, ModuleStore, cache_entries.evict])
def test_summary_can_create_only_data_classes_of_the_compiler(value: object) -> None:
    with pytest.raises(Uncacheable, match="cannot contain"):
        Reader(pickle.dumps(value), Links(Facts())).load()


@pytest.mark.slow
def test_commands_share_the_cache_and_print_its_warnings(tmp_path: Path, folder: Path) -> None:
    sources = edited(SOURCES, "left", "pub fn", "1 + 1\npub fn")
    for name, text in sources.items():
        (tmp_path / f"{name}.mpl").write_text(text)
    entries = 4
    for command, output in (("check", ""), ("run", "4 1\n"), ("build", "")):
        done = forking.meshc([command, "."], tmp_path, os.environ)
        assert (done.returncode, done.stdout) == (0, output)
        assert "W0003" in done.stderr
        assert len(list(folder.iterdir())) == entries
        base = tmp_path / "base.mpl"
        base.write_text(base.read_text().replace("n * 2", "n * 2 * 2"))
        entries += 1


def test_importers_of_a_module_with_an_error_are_checked_again() -> None:
    broken = inputs_of(edited(SOURCES, "base", "unit() = 1", "unit() = missing"))
    verified_build(broken)
    assert "Right" in verified_build(broken).checked


def test_handler_of_a_key_that_reads_the_clock_is_not_inline() -> None:
    # The summary of a module has other AST nodes than its effect facts.
    clock = """\
@sharded service Clock do
  call Now() :: Int do |state|
    (state, Timer.now_ms())
  end
end
"""
    inputs = inputs_of({"clock": clock, "main": "import Clock as Time\nfn main() = ()"})
    assert not pipeline.analyse_program(inputs).effects.inline_handlers
    verified_build(inputs)


@pytest.mark.slow
def test_commands_share_modules_however_they_spell_the_path(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    sources = edited(SOURCES, "base", "pub fn unit", 'pub fn odd() = "\\q"\npub fn unit')
    sources["main"] = sources["main"].replace("fn main() = ", "fn main() do\n  Timer.sleep(1)\n  ")
    sources["main"] += "end\n"
    sources["a.test"] = 'import Left\ntest "a" do\n  assert_eq(Left.run(), 2)\nend\n'
    for name, text in sources.items():
        (tmp_path / f"{name}.mpl").write_text(text)
    monkeypatch.chdir(tmp_path)
    assert work(verified_build(discover("."))) == (ALL, ALL)
    assert work(verified_build(discover(f"../{tmp_path.name}"))) == ("", "")
    inputs = program_of(project_modules(select(None).root), "a.test.mpl")
    build = Build(inputs, ModuleStore(), entry_last=True)
    program, (warning,) = build.compile()
    assert work(build) == ("Main", "Main")
    code = program.codes["mesh.base"]
    functions = [constant for constant in code.co_consts if isinstance(constant, CodeType)]
    paths = {warning.source.path, code.co_filename, *(f.co_filename for f in functions)}
    assert paths == {str(tmp_path / "base.mpl")}


def test_watcher_finds_the_affected_tests_without_parsing_cached_modules(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, text in (SOURCES | {"a.test": "import Left\n"}).items():
        (tmp_path / f"{name}.mpl").write_text(text)
    Build(discover(str(tmp_path)), ModuleStore()).check()
    parsed: list[str] = []

    def parse_module(file: InputFile, is_entry: bool, is_single: bool) -> object:
        parsed.append(file.relative)
        return original(file, is_entry, is_single)

    original = project.parse_module
    monkeypatch.setattr(project, "parse_module", parse_module)
    modules, test = project_modules(str(tmp_path)), str(tmp_path / "a.test.mpl")
    for name, is_affected in ("base", True), ("right", False):
        changed = {canonical(str(tmp_path / f"{name}.mpl"))}
        assert depending(modules, changed, ModuleStore())(test) == is_affected
    assert set(parsed) == {"a.test.mpl"}
