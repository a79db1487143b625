"""The Python names of compiled modules, and the aliases that Python code imports."""

import sys
from collections.abc import Callable
from importlib import import_module
from pathlib import Path

import pytest

import meshc.importer
from meshc.build.artifact import write_runnable
from meshc.build.pipeline import compile_program
from meshc.discovery import discover
from meshrt.system.loading.loader import install

# `Orders` imports `Web.Auth`, whose parent imports `Orders`. `Web` defines `auth` too.
SHOP = """
@ main.mpl
import Orders
import Web
import Web.Auth.PriceList
import Class
import MyMod
import Mymod
pub fn orders() = "function"
fn others() = "${Class.a()}${MyMod.a()}${Mymod.a()}"
pub fn result() = "${Web.auth()} ${Orders.count()} ${PriceList.size()} ${others()}"
@ orders.mpl
import Web.Auth
let first = 1
pub struct Order do
  user :: User
end
pub fn count() = first + Auth.level()
@ web.mpl
import Orders
pub fn auth() = "parent${Orders.count()}"
pub fn user_of(order :: Order) = order.user
@ web/auth.mpl
let base = 2
pub struct User do
  id :: Int
end
pub fn level() = base
@ web/auth/price_list.mpl
pub fn size() = 4
@ class.mpl
pub fn a() = 5
@ my_mod.mpl
pub fn a() = 6
@ mymod.mpl
pub fn a() = 7
@ aio.mpl
pub fn a() = 8
@ 2fa.mpl
pub fn a() = 9
"""


def test_modules_keep_their_meaning_whatever_their_paths(
    result_of: Callable[[str], object],
) -> None:
    assert result_of(SHOP) == "parent3 3 4 567"


@pytest.mark.parametrize("is_built", [False, True], ids=["from memory", "from a build"])
def test_python_imports_compiled_modules_by_their_paths(
    project: Callable[[str], Path], monkeypatch: pytest.MonkeyPatch, is_built: bool
) -> None:
    root = project(SHOP.replace("pub fn orders", "fn main() = ()\npub fn orders"))
    program, _ = compile_program(discover(str(root)))
    if is_built:
        sys.meta_path.remove(install({}))
        write_runnable(program, str(root / "built"))
        monkeypatch.syspath_prepend(root / "built")
    else:
        install(program.codes)
    assert __import__("mesh.web.auth", fromlist=["price_list"]).price_list.size() == 4
    import_module("mesh.web.auth").__mesh_init__()
    import_module("mesh.orders").__mesh_init__()
    assert import_module("mesh.web").auth() == "parent3"
    assert import_module("mesh.web.auth.pricelist").size() == 4
    assert [import_module(f"mesh.{name}").a() for name in ("class", "my_mod", "mymod")] == [5, 6, 7]


def test_wrapper_modules_keep_their_meaning_whatever_their_paths(
    project: Callable[[str], Path],
) -> None:
    shop = meshc.importer.install(project(SHOP))
    order = import_module("shop.orders").Order(import_module("shop.web.auth").User(1))
    assert shop.web.user_of(order).id == 1
    assert (shop.orders(), shop.web.auth(), shop.class_.a()) == ("function", "parent3", 5)
    assert import_module("shop.aio.web.auth").level() == 2
    assert (import_module("shop.aio").web.auth(), shop.aio_.a()) == ("parent3", 8)


def test_wrapper_package_cannot_replace_the_compiled_modules() -> None:
    with pytest.raises(ImportError, match="`mesh` is a package of Mesh"):
        meshc.importer.install("shop", "mesh")
