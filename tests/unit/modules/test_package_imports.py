"""Imports are resolved within the importer's package and its dependencies."""

from collections.abc import Callable
from pathlib import Path

import pytest

import meshc.importer
from meshc.build.cache import key_of
from meshc.build.pipeline import analyse_program
from meshc.cli.commands.repl import modules_of
from meshc.diagnostics.diagnostic import Diagnostic
from meshc.discovery import discover
from meshc.source import Source
from meshc.tools.ide.workspace import Workspace
from meshc.tools.repl.session import Session
from meshrt.values import TYPES


def manifest(directory: str, **dependencies: str) -> str:
    lines = [f'{name} = {{ path = "{path}" }}' for name, path in dependencies.items()]
    header = f'[package]\nname = "{directory or "shop"}"\nversion = "1.0.0"\n[dependencies]'
    return "\n".join(["", f"@ ./{directory}/mesh.toml", header, *lines])


def utils(directory: str) -> str:
    return f"""
@ ./{directory}/utils.mpl
pub struct Note do
  text :: String
end
interface Shown do
  fn shown(self) -> String
end
impl Shown for Note do
  fn shown(self) -> String = "{directory or "shop"}" <> self.text
end
pub fn note() = Note {{ text: "" }}
"""


PACKAGES = f"""
{manifest("", pricing="pricing", tax="tax")}
{manifest("pricing", base="../base")}{utils("pricing")}
@ pricing/pricing.mpl
import Utils
import Base
pub fn owner() = Utils.note().shown() <> "+" <> Base.owner()
{manifest("tax")}{utils("tax")}
@ tax/tax.mpl
from Utils import note
pub fn owner() = note().shown()
{manifest("base")}{utils("base")}
@ base/base.mpl
import Utils
pub fn owner() = Utils.note().shown()
"""
MAIN = """
@ main.mpl
import Pricing
import Tax
import Utils
import tax.Utils as TaxUtils
import Base
pub fn result() = "${Pricing.owner()} ${Tax.owner()} ${Utils.note().shown()} ${others()}"
fn others() = "${TaxUtils.note().shown()} ${Base.owner()}"
"""


def test_each_package_has_its_own_modules_and_types(result_of: Callable[[str], object]) -> None:
    assert result_of(MAIN + utils("") + PACKAGES) == "pricing+base tax shop tax base"
    assert TYPES["Utils.Note"] is not TYPES["tax.Utils.Note"] is not TYPES["pricing.Utils.Note"]


def test_interface_of_the_project_does_not_change_a_dependency(
    result_of: Callable[[str], object],
) -> None:
    files = """
@ main.mpl
import Text
pub fn result() = Text.size("abc")
@ a.mpl
interface Sized do
  fn length(self) -> Int
end
impl Sized for String do
  fn length(self) = 99
end
@ text/text.mpl
pub fn size(value) = value.length()
"""
    assert result_of(files + manifest("", text="text") + manifest("text")) == 3


@pytest.mark.parametrize(
    ("files", "code", "advice"),
    [
        ("@ main.mpl\nimport Utils", "E0072", "`import pricing.Utils` or `import tax.Utils`"),
        ("@ main.mpl\n@ own.mpl\n@ tax/more.mpl\nimport Own", "E0031", "belongs to the project"),
        ("@ main.mpl\n@ tax/more.mpl\nimport Base", "E0031", "belongs to the package `base`"),
        ("@ main.mpl\n@ tax/more.mpl\nimport base.Utils", "E0031", "to the package `base`"),
    ],
)
def test_ambiguous_or_undeclared_import_is_rejected(
    errors_of: Callable[[str], list[Diagnostic]], files: str, code: str, advice: str
) -> None:
    (error,) = errors_of(files + PACKAGES)
    assert error.code == code
    assert advice in error.helps[0]


def test_entity_keeps_its_stored_name_if_another_module_takes_the_name_of_its_own(
    project: Callable[[str], Path],
) -> None:
    entity = "\n@ tax/rates.mpl\n@entity service Rate do end"
    package = manifest("", tax="tax") + manifest("tax") + entity
    root = project(f"@ main.mpl\n@ rates.mpl{package}")
    modules = analyse_program(discover(str(root)), needs_main=False).modules
    names = [(module.name, s.entity.stored_name) for module in modules for s in module.services]
    assert names == [("tax.Rates", "Rates.Rate")]


def test_package_does_not_see_the_interfaces_of_the_project(
    errors_of: Callable[[str], list[Diagnostic]],
) -> None:
    project = "@ main.mpl\n@ a.mpl\ninterface Display do\n  fn other(self) -> Int\nend"
    package = "\n@ tax/z.mpl\npub fn text<T>(x :: T) -> String where T: Display = x.to_string()"
    assert errors_of(project + package + PACKAGES) == []


def test_single_file_has_the_module_names_of_its_project(project: Callable[[str], Path]) -> None:
    root = project(f"@ tool.mpl\nimport Pricing\nimport tax.Utils{MAIN}{utils('')}{PACKAGES}")
    assert [file.relative for file in discover(str(root / "tool.mpl")).files] == [
        *("base//utils.mpl", "base.mpl", "pricing//utils.mpl", "pricing.mpl"),
        *("tax//utils.mpl", "tool.mpl"),
    ]


def test_cache_key_covers_the_dependencies_of_packages(project: Callable[[str], Path]) -> None:
    before = key_of(discover(str(project(MAIN + PACKAGES))))
    assert key_of(discover(str(project(manifest("tax", base="../base"))))) != before


def test_new_file_in_an_editor_does_not_replace_a_module_of_a_package(
    project: Callable[[str], Path],
) -> None:
    root = project(f"@ main.mpl\n@ tax/more.mpl\nfrom Tax import owner{PACKAGES}")
    workspace = Workspace(discover(str(root)))
    workspace.analyses()
    workspace.change("tax.mpl", str(root / "tax.mpl"), "")
    analyses = workspace.analyses()
    assert analyses["more.mpl"].scope.names == {"owner": "tax.Tax"}
    assert not any(analysis.diagnostics for analysis in analyses.values())


@pytest.mark.slow
def test_repl_and_python_use_packages_with_the_same_modules(project: Callable[[str], Path]) -> None:
    root = project(f"{MAIN}{utils('')}\n@ repl1.mpl{PACKAGES}")
    session = Session(modules_of(str(root)))
    source = Source("<repl>", "(Tax.owner(), Utils.note().text)")
    assert session.prepare(source, session.parts(source)[0]).type == "(String, String)"
    session.check_project()
    shop = meshc.importer.install(root)
    assert shop.utils.Note is not shop.tax_.utils.Note
    assert shop.tax.owner() == "tax"
