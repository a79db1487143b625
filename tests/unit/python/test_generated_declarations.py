"""The declarations that `meshc python` generates, and the syntax of bound structs."""

from pathlib import Path

import pytest

from meshc.tools.python_signatures.inspector_client import InspectionFailed, run_query
from tests.support.project_files import write_files
from tests.unit.cli.commands import meshc
from tests.unit.diagnostics.examples import reported

LLM = r"""
from __future__ import annotations
import enum
from dataclasses import dataclass, field
from datetime import UTC, datetime
from decimal import Decimal
from typing import TYPE_CHECKING, Annotated, ClassVar, Literal, NotRequired, TypedDict
if TYPE_CHECKING:
    from collections.abc import AsyncIterator

class Role(enum.Enum):
    USER = "user"
class Usage(TypedDict):
    at: datetime
    end: NotRequired[int]
    note: NotRequired[str | None]
@dataclass
class Message:
    LIMIT: ClassVar[int] = 1
    type: Literal["a", "b"]
    text: Annotated[str, 1] = '"#{x}\n'
    role: Role = Role.USER
    replies: list[Message] = field(default_factory=list)
    usage: Usage | None = None
    price: Decimal = Decimal(5)
    weight: float | None = 1e-7
class Client:
    def count(self, *, end: int, step: int = 1) -> int:
        return end

async def send(llm: Message, *, role: Role) -> Message:
    assert llm == Message(type="a") and role is Role.USER, llm
    return Message(type="b", replies=[llm], usage={"at": datetime.now(UTC), "end": 3})
async def connect() -> Client:
    return Client()
async def roles() -> AsyncIterator[Role]:
    yield Role.USER
def _private(): ...
globals()["Page[Job]"] = type("Page[Job]", (), {})
"""
DECLARATIONS = r"""@python("llm.Usage")
pub struct Usage do
  at :: DateTime
  end_ :: Int? = None
  note :: Option<String?> = None
end
@python("llm.Message")
pub struct Message do
  type :: String
  text :: String = "\"\u{23}{x}\n"
  role :: String = "user"
  replies :: List<Message> = []
  usage :: Usage? = None
  price :: Decimal = Decimal.from(5)
  weight :: Float? = Some(1e-07)
end
@python("llm.Client") pub type Client
@python("llm.Client") pub fn client() -> Client
# Optional parameters: step
@python("client.count(end=end_)") pub fn client_count(client :: Client, end_ :: Int) -> Int
@python("llm.send(llm_, role=llm.Role(role))") pub fn send_(llm_ :: Message, role :: String) -> Message
@python("llm.connect", :asyncio) pub fn connect() -> Client
@python("llm.roles") pub fn roles() -> Iter<String>
"""  # noqa: E501
MAIN = """import Llm
from Llm import Message
fn main() do
  let reply = Llm.send_(Message { type: "a" }, "user")
  println("#{reply.type} #{reply.role} #{reply.replies == [Message { type: "a" }]}")
  println("#{Llm.client_count(Llm.connect(), 2)} #{List.collect(Llm.roles())}")
end
"""
PYDANTIC = (
    LLM.replace("@dataclass\nclass Message:", "class Message(BaseModel):")
    .replace("dataclasses import dataclass, field", "pydantic import BaseModel, Field as field")
    .replace("from typing import", "from typing_extensions import")
)


@pytest.mark.slow
def test_module_is_declared_from_its_annotations(tmp_path: Path) -> None:
    write_files(tmp_path, {"llm.py": LLM})
    assert run_query("llm", str(tmp_path)) == DECLARATIONS


@pytest.mark.slow
@pytest.mark.parametrize(
    "python", [LLM, pytest.param(PYDANTIC, marks=pytest.mark.external)], ids=["dataclass", "model"]
)
def test_generated_module_passes_the_check_and_runs(tmp_path: Path, python: str) -> None:
    write_files(tmp_path, {"llm.py": python, "main.mpl": MAIN})
    (tmp_path / "llm.mpl").write_text(meshc("python", "llm", cwd=tmp_path).stdout)
    assert meshc("check", "--python", ".", cwd=tmp_path).stderr == ""
    done = meshc("run", ".", cwd=tmp_path)
    assert (done.stderr, done.stdout) == ("", "b user true\n2 [user]\n")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("shop.hire", '@python("shop.hire") fn hire(f :: Fun(Int) -> String) -> (Int, Bytes)\n'),
        ("shop.pay", '@python("shop.pay") fn pay(who :: Python) -> Python\n'),
        ("shop.LIMIT", '@python("shop.LIMIT", :here) fn limit -> Int\n'),
    ],
)
def test_name_without_annotations_is_declared(tmp_path: Path, name: str, expected: str) -> None:
    stub = (
        "from typing import Callable\ndef hire(f: Callable[[int], str]) -> tuple[int, bytes]: ..."
    )
    python = "def hire(f): ...\ndef pay(who): ...\nLIMIT = 5"
    write_files(tmp_path, {"shop.py": python, "shop.pyi": stub})
    assert run_query(name, str(tmp_path)) == expected


@pytest.mark.slow
def test_unknown_name_is_an_error() -> None:
    with pytest.raises(InspectionFailed, match="`math` has no `nothing`"):
        run_query("math.nothing", "")


@pytest.mark.parametrize(
    ("decorators", "message"),
    [
        ('@python("a.B()")', "`a.B()` is not a class name"),
        ('@python("a.B", :shared) @stored("Main.C")', "unknown option `:shared` of `@python`"),
        ('@python("a.B") @python("a.C")', "Parse error: `@python` is repeated"),
    ],
)
def test_invalid_binding_of_a_struct_is_rejected(decorators: str, message: str) -> None:
    source = f"{decorators}\npub struct B do\n  x :: Int\nend\nfn main() = ()"
    assert [diagnostic.message for diagnostic in reported({"main.mpl": source})] == [message]


ORDERS = """
import dataclasses, datetime, pathlib, typing, uuid
class Line(typing.NamedTuple):
    file: pathlib.Path
    count: int = 1
@dataclasses.dataclass
class Order:
    id: uuid.UUID
    due: datetime.date | None
    lines: list[Line]
    extra: dict[str, typing.Any]
def load() -> Order:
    return Order(uuid.UUID(int=1), datetime.date(2030, 1, 2), [Line(pathlib.Path("a"))], {"b": [1]})
def is_same(order: Order) -> bool:
    return order == load() and type(order.lines[0]) is Line
"""


@pytest.mark.slow
def test_model_with_common_classes_can_pass_between_steps(tmp_path: Path) -> None:
    main = """import Orders
@step fn load() = Orders.load()
@step fn is_same(order :: Orders.Order) = Orders.is_same(order)
fn main() = println("${load().due} ${is_same(load())}")
"""
    write_files(tmp_path, {"orders.py": ORDERS, "main.mpl": main})
    (tmp_path / "orders.mpl").write_text(meshc("python", "orders", cwd=tmp_path).stdout)
    assert meshc("check", "--python", ".", cwd=tmp_path).stderr == ""
    assert meshc("run", ".", cwd=tmp_path).stdout == "Some(2030-01-02) true\n"


@pytest.mark.slow
def test_parameter_and_result_have_the_type_of_a_field(tmp_path: Path) -> None:
    python = (
        "from datetime import date\nfrom uuid import UUID\n"
        "def find(uuid: UUID, day: date) -> UUID | None: ...\n"
    )
    write_files(tmp_path, {"orders.py": python})
    assert run_query("orders", str(tmp_path)) == (
        '@python("orders.find(uuid.UUID(uuid_), datetime.date.fromisoformat(day))") '
        "pub fn find(uuid_ :: String, day :: String) -> String?\n"
    )
