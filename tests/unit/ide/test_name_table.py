"""The name table, which maps each occurrence of a name to its symbol."""

from tests.unit.ide.analysed_projects import WorkspaceFactory

PROGRAM = """from Shop import total, Item

type Order do
  Single(Item)
  Several(List<Item>)
end

interface Priced do
  fn price(self) -> Int
end

impl Priced for Order do
  fn price(self) do
    case self do
      Single(item) -> item.cents
      Several(items) -> total(items)
    end
  end
end

service Till do
  fn init(start :: Int) = start
  call PayOut(cents :: Int) :: Int do |state|
    (state - cents, cents)
  end
end

fn main() do
  let tea = Item { name: "tea", cents: 3 }
  let till = Till.start(10)
  println("${Till.pay_out(till, Single(tea).price())}")
end
"""
SHOP = """pub struct Item do
  name :: String
  cents :: Int
end

pub fn total(items :: List<Item>) -> Int do
  List.reduce(items, 0, fn sum, item -> sum + item.cents end)
end
"""


def occurrences_at(workspace: WorkspaceFactory, file: str, line: int, column: int) -> list[str]:
    """Return all occurrences of the name at a position, as `file:line:column`."""
    files = workspace(PROGRAM, shop=SHOP)
    analysis = files.analysis(file)
    assert analysis is not None
    starts = [0]
    for text in analysis.source.text.splitlines(keepends=True):
        starts.append(starts[-1] + len(text))
    name = analysis.names.at(starts[line - 1] + column - 1)
    assert name is not None
    return [
        "{}:{}:{}".format(found.module.relative, *found.source.position(other.span.start))
        for found, other in files.occurrences(name.symbol)
    ]


def test_field_is_found_in_all_files(workspace: WorkspaceFactory) -> None:
    assert occurrences_at(workspace, "shop.mpl", 3, 3) == [
        "shop.mpl:3:3",
        "shop.mpl:7:52",
        "main.mpl:15:28",
        "main.mpl:29:33",
    ]


def test_function_is_found_in_imports_and_calls(workspace: WorkspaceFactory) -> None:
    assert occurrences_at(workspace, "main.mpl", 1, 19) == [
        "shop.mpl:6:8",
        "main.mpl:1:18",
        "main.mpl:16:25",
    ]


def test_variant_is_found_in_patterns_and_expressions(workspace: WorkspaceFactory) -> None:
    assert occurrences_at(workspace, "main.mpl", 4, 3) == [
        "main.mpl:4:3",
        "main.mpl:15:7",
        "main.mpl:31:33",
    ]


def test_interface_method_is_found_in_implementations_and_calls(
    workspace: WorkspaceFactory,
) -> None:
    assert occurrences_at(workspace, "main.mpl", 9, 6) == [
        "main.mpl:9:6",
        "main.mpl:13:6",
        "main.mpl:31:45",
    ]


def test_handler_and_its_client_function_are_one_symbol(workspace: WorkspaceFactory) -> None:
    assert occurrences_at(workspace, "main.mpl", 23, 8) == ["main.mpl:23:8", "main.mpl:31:19"]


def test_local_names_are_resolved_by_scope(workspace: WorkspaceFactory) -> None:
    main = 'fn main() do\n  let x = 1\n  let f = fn x -> x end\n  println("${f(x)}")\nend\n'
    analysis = workspace(main).analysis("main.mpl")
    assert analysis is not None
    symbols = [name.symbol.place for name in analysis.names.occurrences if name.symbol.name == "x"]
    assert symbols == [19, 38, 38, 19]


def test_names_are_found_despite_a_syntax_error(workspace: WorkspaceFactory) -> None:
    analysis = workspace("fn half(n) = n / 2\n\nfn main() do\n  let x = half(4)\n  x.\nend\n")
    found = analysis.analysis("main.mpl")
    assert found is not None
    names = [found.source.text[slice(*name.span)] for name in found.names.occurrences]
    assert names == ["half", "n", "n", "main", "x", "half", "x"]
