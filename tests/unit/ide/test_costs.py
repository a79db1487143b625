"""Incremental analysis: results that an edit does not affect are reused."""

from tests.unit.ide.analysed_projects import WorkspaceFactory

FUNCTIONS = 12
MAIN = "from Other import one\n\n" + "\n\n".join(
    f"fn f{at}(n) = n + {at} + one()" for at in range(FUNCTIONS)
)
OTHER = "pub fn one() = two()\n\nfn two() = 1\n"


def test_only_the_edited_function_is_inferred_again(workspace: WorkspaceFactory) -> None:
    project = workspace(f'{MAIN}\n\nfn main() = println("${{f1(1)}}")\n', other=OTHER)
    before = project.analyses()
    trees = {item.name: item for item in before["main.mpl"].module.tree.items[1:]}  # type: ignore[union-attr]
    text = project.text("main.mpl")
    assert text is not None
    project.change("main.mpl", "main.mpl", text.replace("n + 5 +", "n + 55 +"))
    after = project.analyses()
    changed = [
        name for name, item in trees.items() if item not in after["main.mpl"].module.tree.items
    ]
    assert changed == ["f5"]
    assert project.reused_groups("main.mpl") == FUNCTIONS
    assert after["other.mpl"].typed is before["other.mpl"].typed


def test_users_of_a_function_are_inferred_again_if_only_its_message_type_changes(
    workspace: WorkspaceFactory,
) -> None:
    other = "pub fn run() = wait()\n\nfn wait() = receive do 1 -> () end\n"
    project = workspace("import Other\n\nfn main() = send(spawn(Other.run), 1)\n", other=other)
    for pattern, codes in [("1", []), ("true", ["E0014"]), ("2", [])]:
        project.change("other.mpl", "other.mpl", other.replace("1", pattern))
        assert [report.code for report in project.analyses()["main.mpl"].diagnostics] == codes


TYPES = """\
struct Price do
  cents :: Int
end

struct Item do
  price :: Price
end

struct Other do
  name :: String
end

fn total(items :: List<Item>) = List.length(items)
fn first(items) = List.head(items)
fn cents(price) = price.cents
fn item() = Item { price: Price { cents: 1 } }
fn shown(other :: Other) = other.name
fn weight() = 3
fn main() = println("${first([item()])} ${weight()}")
"""


def test_editing_a_type_invalidates_only_functions_that_use_it(workspace: WorkspaceFactory) -> None:
    project = workspace(TYPES)
    assert project.analyses()["main.mpl"].diagnostics == []
    project.change(
        "main.mpl", "main.mpl", TYPES.replace("cents :: Int\n", "cents :: Int\n  tax :: Int\n")
    )
    found = project.analyses()["main.mpl"].diagnostics
    assert [each.code for each in found] == ["E0009"]
    # `first`, `shown` and `weight` are reused.
    assert project.reused_groups("main.mpl") == 3


def test_importers_are_checked_again_only_if_the_interface_changes(
    workspace: WorkspaceFactory,
) -> None:
    project = workspace(f'{MAIN}\n\nfn main() = println("")\n', other=OTHER)
    before = project.analyses()
    path = before["other.mpl"].source.path
    project.change("other.mpl", path, OTHER.replace("= 1", "= 2"))
    assert project.analyses()["main.mpl"].typed is before["main.mpl"].typed
    project.change("other.mpl", path, OTHER.replace("= 1", '= "1"'))
    after = project.analyses()["main.mpl"]
    assert after.typed is not before["main.mpl"].typed
    assert {found.code for found in after.diagnostics} == {"E0001"}


def test_file_that_nothing_imports_affects_no_other_module(workspace: WorkspaceFactory) -> None:
    project = workspace(f'{MAIN}\n\nfn main() = println("")\n', other=OTHER)
    before = project.analyses()
    text = "interface Sized do\n  fn size(self) -> Int\nend\n"
    project.change("aside.mpl", "aside.mpl", text)
    assert all(project.analyses()[name].typed is before[name].typed for name in before)
    project.remove("aside.mpl")
    assert all(project.analyses()[name].typed is before[name].typed for name in before)
