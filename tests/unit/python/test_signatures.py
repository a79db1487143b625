"""The comparison of declarations with Python's annotations, by `meshc check --python`."""

import json
import re
import sys
from pathlib import Path

import pytest

from meshc.build.pipeline import analyse_program
from meshc.diagnostics import Diagnostic
from meshc.discovery import discover
from meshc.tools.python_signatures import inspector_client
from meshc.tools.python_signatures.checking import check_signatures
from meshc.tools.python_signatures.inspector_client import InspectionFailed
from tests.support.project_files import write_files
from tests.unit.cli.commands import meshc

SHOP = """
from __future__ import annotations
import enum, functools, threading
from dataclasses import dataclass
from typing import *
lazy from datetime import datetime
lazy from absent import LazilyAbsent
if TYPE_CHECKING:
    from decimal import Decimal
    from absent import Absent

T = TypeVar("T")
Tree = Union[int, List["Tree"]]
client = None

class Size(enum.Enum):
    SMALL = "s"
class Named(Protocol):
    def upper(self): ...
@dataclass
class Item:
    name: str
    parts: list[Item]
    note: str | None = None
    weight: float = 0
class Row(TypedDict):
    id: int
    end: NotRequired[str]
class Till:
    def __init__(self, number: int): ...
    def add(self, coins: int, *, note: str = None) -> Till | None: ...
    def owner(self) -> str | None: ...
    @property
    def items(self) -> list[Item]: ...
class OwnedTill(Till):
    def owner(self) -> str: ...

def injected(function):
    return functools.wraps(function)(lambda: str(function(1)))

def find(id: int) -> str | None: ...
def prices(names: Sequence[str], *taxes: float, **flags: bool) -> dict[str, list[float]]: ...
async def total(count: Annotated[int, "*"], mode: Literal["a"]) -> Decimal: ...
async def stream() -> AsyncIterator[tuple[int, str]]: yield
def each(visit: Callable[[int], float]) -> Iterable[int]: ...
def loose(a: Any, b: Named, c: T, d: Absent, e: Tree, f) -> int | str: ...
def lazily(value: LazilyAbsent) -> datetime: ...
def size(size: Size) -> Size: ...
def put(item: Item) -> None: ...
def get() -> Item: ...
def row(row: Row) -> Row: ...
@overload
def read(key: int) -> int: ...
@overload
def read(key: str) -> str | None: ...
def read(key): ...
@injected
def wrapped(session: int) -> int: ...
@functools.cache
def cached(key: int) -> int: ...
def local_time() -> NaiveDatetime: ...
NaiveDatetime = type("NaiveDatetime", (), {"__module__": "pydantic.types"})
print("discarded")
threading.Thread(target=threading.Event().wait).start()
"""
# Each line ends with the source texts at which errors are expected. A `;` between fields stands
# for a newline.
DECLARATIONS = """
@python("shop.find") fn a1(id :: Int) -> String? ! String
@python("shop.find") fn a2(id :: Float) -> Int? ! String # Float; Int
@python("shop.find") fn a3(id :: Int?) -> String # Int?; String
@python("shop.find") fn a4() # "shop.find"
@python("shop.fnd") fn a5() # "shop.fnd"
@python("shop.find(id=key)") fn a6(key :: String) # String
@python("shop.find(int(id)) or ''") fn a7(id :: String) -> String
@python("typing.cast(object, shop.find)(id)") fn a8(id :: String) -> Int
@python("shop.find(*ids)") fn a9(ids :: List<Int>) -> Json
@python("shop.prices") fn b1(names :: List<Atom>, tax :: Int) -> Map<String, Set<Float>>
@python("shop.prices") fn b2(n :: List<Bool>, t :: Bytes) -> Map<Atom, Set<Int>> # Bool; Bytes; Int
@python("shop.prices([], net=net)") fn b3(net :: Int) -> List<String> # Int; List<String>
@python("shop.total") fn c1(count :: Int, mode :: String) -> Decimal
@python("shop.total") fn c2(count :: Float, mode :: Mode) -> String # Float; Mode; String
type Mode do A end
@python("shop.stream") fn d1() -> Iter<(Float, String)>
@python("shop.stream") fn d2() -> Iter<(Int, Bool)> # Bool
@python("shop.stream") fn d3() -> List<Python> # List<Python>
@python("shop.stream") fn d4() # "shop.stream"
@python("shop.each") fn e1(visit :: Fun(Float) -> Int) -> List<Int>
@python("shop.each") fn e2(visit :: Fun(Bool) -> String) # Bool; String
@python("shop.each") fn e3(visit :: Fun() -> Int) # Fun() -> Int
@python("shop.loose") fn f1(a :: Int, b :: Atom, c :: Int?, d :: Int, e :: Int, f :: Int) -> Int
@python("shop.size") fn f2(size :: Atom) -> String # Atom
@python("shop.lazily") fn f3(value :: Int) -> Bool # Bool
@python("shop.read") fn g1(key :: Int) -> Int
@python("shop.read") fn g2(key :: String) -> String # String
@python("shop.read") fn g3(key :: Float) # Float
@python("shop.read") fn g4(key :: Python) -> String
@python("shop.wrapped") fn h1() -> String
@python("shop.cached") fn h2(key :: Int) -> String # String
@python("shop.client.get") fn h3()
@python("shop.local_time") fn h4() -> DateTime # DateTime
@python("shop.Till") type Till
@python("shop.find") type Found # "shop.find"
@python("shop.Till") fn i1(number :: String) -> Till # String
@python("till.add(coins, note=note)") fn i2(till :: Till, coins :: Int, note :: String?) -> Till?
@python("till.add(1, note=note).items[0].name") fn i3(till :: Till, note :: Int) -> Bool # Int; Bool
@python("till.owner()") fn i4(till :: Till) -> String
@python("shop.put") fn i5(till :: Till) # Till
@python("shop.Item") struct Sent do name :: String; parts :: List<Sent>; weight :: Int end
@python("shop.put") fn j1(item :: Sent)
@python("shop.Item") struct Got do name :: String?; note :: String; weight :: Int end # String; Int
@python("shop.get") fn j2() -> Got
@python("shop.Item") struct Unused do name :: Int; colour :: Atom end # Int; Atom
@python("shop.Item") struct Short do name :: String end
@python("shop.put") fn j3(item :: Short) # Short
struct Plain do name :: Bool; other :: Int = 1 end # Bool
@python("shop.get") fn j4() -> Plain
@python("shop.Row") struct Row do id :: Int; end_ :: String? end
@python("shop.row") fn k1(row :: Row) -> Row
@python("shop.Row") struct Edit do id :: Int; end_ :: Option<String?> end
@python("shop.row") fn k4(row :: Edit) -> Edit
@python("shop.row") fn k2(row :: Plain) # Plain
@python("shop.put") fn k3(row :: Row) # Row
"""
MODELS = """
import datetime, typing, pydantic
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column
class Event(pydantic.BaseModel):
    at: pydantic.AwareDatetime
    count: pydantic.PositiveInt = pydantic.Field(alias="n")
    day: datetime.date | None = None
class Tagged(pydantic.BaseModel):
    tags: typing.Annotated[list[str], pydantic.BeforeValidator(str.split)]
class Base(DeclarativeBase): ...
class User(Base):
    __tablename__ = "users"
    id: Mapped[int] = mapped_column(primary_key=True)
def record(event: Event, tagged: Tagged) -> User: ...
"""
LIBRARIES = """
@python("shop.Event") struct Event do at :: DateTime; count :: Int; day :: String end
@python("shop.Event") struct Wrong do at :: DateTime; count :: Bytes end # Bytes
@python("shop.Tagged") struct Tagged do tags :: String end
struct User do id :: Int end
@python("shop.record") fn record(event :: Event, tagged :: Tagged) -> User
@python("shop.Event(at=at, n=n).at") fn at(at :: String, n :: Int) -> DateTime
@python("pandas.DataFrame") type Frame
@python("pandas.read_csv") fn a1(path :: String) -> Frame
@python("pandas.DataFrame") fn a2(rows :: List<Map<String, Int>>) -> Frame
@python("frame.to_csv(index=False)") fn a3(frame :: Frame) -> String
@python("frame.to_json(orient='records')") fn a4(frame :: Frame) -> String # String
@python("frame.to_dict('records')") fn a5(frame :: Frame) -> List<User>
@python("frame.dropna().sort_values(by)") fn a6(frame :: Frame, by :: List<String>) -> Frame
@python("frame.columns") fn a7(frame :: Frame) -> List<String>
@python("frame.shape") fn a8(frame :: Frame) -> (Int, String) # String
@python("PIL.Image.Image") type Image
@python("PIL.Image.open") fn b1(path :: String) -> Image
@python("image.resize(size).tobytes()") fn b2(image :: Image, size :: (Int, Int)) -> Bytes
@python("PIL.Image.new") fn b3(mode :: String, size :: Int) -> Frame # Int; Frame
@python("sqlalchemy.Engine") type Engine
@python("sqlalchemy.create_engine") fn c1(url :: String) -> Engine
@python("db.connect().execute(sqlalchemy.text(s)).scalar()") fn c2(db :: Engine, s :: String) -> Int
@python("db.connect().exec_driver_sql(s).all()") fn c3(db :: Engine, s :: String) -> List<User>
@python("httpx.get(url, params=p).text") fn d1(url :: String, p :: Map<String, Int>) -> String
@python("httpx.get(url).headers") fn d2(url :: Int) -> Map<String, String> # Int
@python("requests.get(url, timeout=t).status_code") fn d3(url :: String, t :: Int) -> Int
@python("openai.OpenAI().chat.completions.create(model=m, messages=all).choices[0].message.content")
fn e1(m :: String, all :: List<Map<String, String>>) -> String?
@python("openai.AsyncOpenAI().embeddings.create(model=m, input=text)")
fn e2(m :: Int, text :: String) -> Bytes # Int; Bytes
"""
MANIFEST = '[package]\nname = "shop"\nversion = "0.1.0"\n'
PAY = '@python("shop.pay") pub fn pay(cents :: Int)'


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return a project directory, with an empty cache."""
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    # A project file must not shadow the standard library module of the same name.
    write_files(tmp_path, {"project/types.py": "raise AssertionError"})
    return tmp_path / "project"


def findings(project: Path, declarations: str, python: str | None = None) -> list[Diagnostic]:
    """Check a program that consists of `declarations`. `python` is the source of `shop.py`."""
    if python is not None:
        (project / "shop.py").write_text(python)
    (project / "main.mpl").write_text(f"{declarations}\nfn main() = ()\n")
    inputs = discover(str(project))
    return check_signatures(analyse_program(inputs).modules, inputs)


def assert_marked_errors(project: Path, declarations: str, python: str) -> None:
    lines = declarations.splitlines()
    source = re.sub(r";(?= \w+ ::)", "\n", declarations)
    assert {
        (lines[declarations.count("\n", 0, d.span.start)], d.source.text[slice(*d.span)], d.code)
        for d in findings(project, source, python)
    } == {
        (line, text, "W0006" if "to_json" in line else "E0090")
        for line in lines
        for text in line.partition(" # ")[2].split("; ")
        if text
    }


def test_only_certain_mismatches_are_reported(project: Path) -> None:
    assert_marked_errors(project, DECLARATIONS, SHOP)


@pytest.mark.slow
@pytest.mark.external
def test_only_certain_mismatches_with_real_libraries_are_reported(project: Path) -> None:
    assert_marked_errors(project, LIBRARIES, MODELS)


@pytest.mark.slow
@pytest.mark.external
def test_datetime_does_not_match_a_model_field_that_rejects_it(project: Path) -> None:
    python = """
import datetime, pydantic
class Event(pydantic.BaseModel):
    at: pydantic.NaiveDatetime
class Delay(pydantic.BaseModel):
    at: datetime.timedelta | datetime.time
def put(event: Event, delay: Delay) -> None: ...
def now() -> pydantic.NaiveDatetime: ...
"""
    declarations = """
@python("shop.Event") struct Event do at :: DateTime end # DateTime
@python("shop.Delay") struct Delay do at :: DateTime end # DateTime
@python("shop.put") fn put(event :: Event, delay :: Delay)
@python("shop.now") fn a1() -> DateTime # DateTime
@python("datetime.datetime") type Naive
@python("shop.now") fn a2() -> Naive
"""
    assert_marked_errors(project, declarations, python)


def test_clean_result_is_cached_until_an_imported_file_changes(project: Path) -> None:
    log = project / "imports"
    (project / "bank.py").write_text("def pay(cents: int): ...")
    assert findings(project, PAY, f"from bank import pay\nopen({str(log)!r}, 'w').close()") == []
    log.unlink()
    assert findings(project, PAY) == []
    assert not log.exists()
    (project / "bank.py").write_text("\ndef pay(cents: str): ...")
    (error,) = findings(project, PAY)
    assert error.message == "`Int` does not match `str`, which Python expects"
    assert error.notes == [f"Python declares `cents: str` in `pay` at {project}/bank.py:2"]


@pytest.mark.slow
def test_setup_function_is_checked_without_a_call(project: Path) -> None:
    (project / "mesh.toml").write_text(MANIFEST + '[python]\nsetup = "shop.start"\n')
    assert findings(project, "", "def start(): raise SystemExit") == []
    (error,) = findings(project, "", "def start(port): ...")
    assert (error.code, error.source.text[slice(*error.span)]) == ("E0090", "shop.start")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("python", "message"),
    [
        ("raise SystemExit(3)", "cannot import `shop`: SystemExit: 3"),
        ("input()", "cannot import `shop`: EOFError: EOF when reading a line"),
        ("import absent", f"the Python package `absent` is not installed in {sys.prefix}"),
    ],
    ids=["exit", "input", "missing"],
)
def test_failed_import_is_one_warning(project: Path, python: str, message: str) -> None:
    (warning,) = findings(project, f'{PAY}\n@python("shop.Till") type Till', python)
    assert (warning.code, warning.message) == ("W0006", message)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("call", "cause"),
    [("_exit(3)", "exited with status 3"), ("kill(os.getpid(), 9)", "was killed by signal 9")],
)
def test_crash_during_import_names_the_module(project: Path, call: str, cause: str) -> None:
    with pytest.raises(InspectionFailed, match=f"Python {cause} while it imported `shop`"):
        findings(project, PAY, f"import os; os.{call}")


def test_endless_import_times_out(project: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(inspector_client, "TIMEOUT_SECONDS", 0.01)
    with pytest.raises(InspectionFailed, match="Python timed out after"):
        findings(project, PAY, "import signal; signal.pause()")


def write_tested_project(project: Path, python: str) -> None:
    test = 'test("passes") do\n  assert(true)\nend\n'
    write_files(
        project, {"main.mpl": f"{PAY}\nfn main() = ()", "shop.py": python, "a.test.mpl": test}
    )


def test_meshc_test_fails_for_a_mismatch_and_still_runs_the_tests(project: Path) -> None:
    write_tested_project(project, "def pay(cents: str): ...")
    done = meshc("test", "--json", "--junit", "report.xml", cwd=project)
    _, failed, *_, last = map(json.loads, done.stdout.splitlines())
    assert (done.returncode, failed["action"], last["action"]) == (1, "fail", "pass")
    assert (failed["file"], failed["diagnostics"][0]["code"]) == ("main.mpl", "E0090")
    assert "E0090" in (project / "report.xml").read_text()


@pytest.mark.slow
def test_meshc_test_checks_the_declarations_of_test_files(project: Path) -> None:
    write_tested_project(project, "def pay(cents: int): ...")
    (project / "b.test.mpl").write_text(PAY.replace("Int", "Bytes") + "\nfn main() = ()")
    done = meshc("test", cwd=project)
    assert done.returncode == 1
    assert "b.test.mpl:1" in done.stderr


@pytest.mark.slow
def test_meshc_test_passes_if_the_step_of_a_missing_package_is_stubbed(project: Path) -> None:
    steps = '@step @python("absent.f") pub fn f(n :: Int) -> Int\n'
    steps += "@workflow pub fn flow(n :: Int) -> Int = f(n)\n"
    test = """import Steps
test("stubbed") do
  Test.stub(Steps.f, fn(n) -> n + 1 end)
  assert_eq(Workflow.await(Workflow.start("a", Steps.flow, 1), 60000), Ok(2))
end
"""
    write_files(project, {"mesh.toml": MANIFEST, "steps.mpl": steps, "a.test.mpl": test})
    done = meshc("test", cwd=project)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "`absent` is not installed" in done.stderr


@pytest.mark.slow
@pytest.mark.external
def test_check_of_meshc_test_cannot_reach_the_real_django_database(project: Path) -> None:
    write_tested_project(project, "from django.db import connection\nconnection.cursor()")
    settings = 'DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "db"}}'
    write_files(project, {"mesh.toml": MANIFEST + '[python]\ndjango = "cfg"\n', "cfg.py": settings})
    assert "is not a test database" in meshc("test", cwd=project).stderr
