"""A name with two meanings is an error where it is used (E0071)."""

from collections.abc import Callable

import pytest

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.source import Source
from meshc.tools.repl.session import Session


def definitions(name: str, variants: str) -> str:
    return f"""
pub fn name() = "{name}"
pub fn only_{name}() = "{name}"
pub struct Row do
  id :: Int
end deriving(Json)
pub type State do
  {variants}
end
pub type Id = Int
interface Named do
  fn label(self) -> String
end
"""


PROCESSES = """
actor worker() do
  ()
end
service Till do
  fn init() = 0
end
"""
API = definitions("api", "Open\n  Held(Int)\n  Asked")
DB = definitions("db", "Stored\n  Held(Int)\n  Open")
FILES = f"\n@ api/user.mpl{API}{PROCESSES}@ db/user.mpl{DB}{PROCESSES}"
WITHOUT_PROCESSES = FILES.replace(PROCESSES, "")
BOTH = "import Api.User\nimport Db.User\n"
ALIASED = "import Api.User as Api\nimport Db.User as Db\n"

# In each program, `«` and `»` mark the ambiguous uses.
AMBIGUOUS = {
    "one qualifier": BOTH
    + """
fn a() = «User.name»()
fn b() = 1 |> fn _ -> «User.name» end
fn c(row :: «User.Row») = row.id
fn d() = «User.Till».start()
fn e() = spawn(«User.worker»)
fn f() = «User.Open»
fn g(state) = case state do
  «User.Held(_)» -> 1
  «User.State.Open» -> 2
end
fn h<T>(x :: T) where «T: User.Named» = x
""",
    "implicit imports": ALIASED
    + """
fn a(row :: List<«Row»>) = «Row» { id: 1 }
fn b(«Row { id: id }») = id
fn c() = («State».Open, «Row».from_json(""), «Till».start())
fn d(till :: Pid<«Till»>) = till
fn e() = ("${«Open»}", «Held»(1))
fn f(«Open») = 1
«impl Named for Int do»
  fn label(self) -> String = ""
end
struct Page do
  rows :: «Row»?
end
""",
    "listed twice": """
from Api.User import name, Row, worker, Till
from Db.User import name, Row, worker, Till
fn a(row :: «Row») = («name»(), spawn(«worker»), «Till».start())
fn b(name) = name
""",
    "listed and defined": """
from Api.User import Row, Till
struct Row do
  id :: Int
end
service Till do
  fn init() = 0
end
fn a() = («Row» { id: 1 }, «Till».start())
""",
    "qualifier and service": """
import Db.User as Cache
service Cache do
  fn init() = 0
  call Name() :: Int do |n|
    (n, n)
  end
end
fn a() = «Cache.name»(Cache.start())
""",
}


@pytest.mark.parametrize("text", AMBIGUOUS.values(), ids=AMBIGUOUS)
def test_each_use_of_an_ambiguous_name_is_reported(
    errors_of: Callable[[str], list[Diagnostic]], text: str
) -> None:
    plain = marked = text.replace("«", "").replace("»", "")
    errors = errors_of(f"@ main.mpl\n{plain}{FILES}")
    assert [error.message for error in errors if error.code != "E0071"] == []
    for start, end in reversed([error.span for error in errors]):
        marked = f"{marked[:start]}«{marked[start:end]}»{marked[end:]}"
    assert marked == text


@pytest.mark.parametrize(
    ("text", "advice"),
    [
        (BOTH + "fn f() = User.name()", "write `import Db.User as DbUser`"),
        (ALIASED + "fn f(row :: Row) = 1", "write `Db.Row`"),
        (ALIASED + "fn f() = Open", "annotate the type, or write `Db.Open`"),
    ],
)
def test_help_suggests_an_unambiguous_spelling(
    errors_of: Callable[[str], list[Diagnostic]], text: str, advice: str
) -> None:
    (error,) = errors_of(f"@ main.mpl\n{text}{FILES}")
    assert advice in error.helps[0]


def test_expected_type_selects_a_variant(result_of: Callable[[str], object]) -> None:
    text = """
fn api(state :: Api.State) = case state do
  Open -> 1
  Held(n) -> n
  Asked -> 0
end
fn db(state) = case state do
  Open -> 2
  Held(n) -> n
  Stored -> 0
end
fn wrapped(Some(Open)  :: Api.State?) = 7
fn wrapped(_) = 0
fn returned() -> Api.State = Held(8)
pub fn result() do
  let later = Open
  let held = Held(3)
  let all = List.map([4], Held)
  let piped = 6 |> Held |> api
  let same = Api.Open == Open
  "${[api(later), db(Open), api(held), api(all.head()), db(Held(5)), piped]} ${same}" <>
    " ${wrapped(Some(Open))} ${api(returned())}"
end
"""
    assert (
        result_of(f"@ main.mpl\n{ALIASED}{text}{WITHOUT_PROCESSES}")
        == "[1, 2, 3, 4, 5, 6] true 7 8"
    )


def test_expected_type_selects_a_built_in_variant(result_of: Callable[[str], object]) -> None:
    text = """
@ main.mpl
import Levels
fn size(value :: Int?) = case value do
  Some(n) -> n
  None -> 0
end
pub fn result() = "${size(None)} ${None == Level.None}"
@ levels.mpl
pub type Level do
  None
end
"""
    assert result_of(text) == "0 true"


def test_names_with_one_meaning_of_top_priority_compile(result_of: Callable[[str], object]) -> None:
    text = """
from Api.User import Row
from List import length
from String import length
from Again import Row
type State do
  Open
end
fn first<Named>(id :: Id, x :: Named) = id
pub fn result() do
  let row :: Row = Row { id: first(1, 2) }
  "${User.only_api()} ${User.only_db()} ${row.id} ${Open == State.Open} ${length("ab")}"
end
@ again.mpl
import Api.User
pub type Row = User.Row
"""
    assert result_of(f"@ main.mpl\n{BOTH}{text}{WITHOUT_PROCESSES}") == "api db 1 true 2"


def test_later_input_of_the_repl_shadows_an_earlier_one() -> None:
    session = Session()
    for text in (
        "type Lamp do\nRed\nOff\nend",
        "type Lamp do\nRed\nBlue\nend",
        "fn f(lamp :: Lamp) = (Red, Blue, Off)",
        "type Lamp do\nGreen\nend\nfn g(lamp :: Lamp) = (Off, Green)",
    ):
        source = Source("<repl>", text)
        for part in session.parts(source):
            session.accept(session.prepare(source, part))
