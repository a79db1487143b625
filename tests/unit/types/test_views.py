"""Compile errors of views, and the code that is generated for them."""

import ast

import pytest

from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.diagnostics import render
from meshc.types.durable.views import relation_name
from tests.support.builds import inputs_of
from tests.support.emitted_code import emitted_module
from tests.unit.types.entity_sources import GET, PUT, entity

ROW = "struct R do\na :: Int\nb :: String?\nend deriving(Row)\n"
VIEW = "fn view(n) = R { a: n, b: None }"


def viewing(code: str, definitions: str = "") -> str:
    """Return a program whose view runs `code`."""
    view = f"fn view(n) do\nlet _ = {code}\nR {{ a: n, b: None }}\nend"
    return f"{definitions}\n{ROW}{entity(GET, PUT, view)}"


def with_row(name: str = "R", *fields: str) -> str:
    """Return a program whose view returns a struct with these fields, which are Ints."""
    lines = "".join(f"{field} :: Int = 0\n" for field in fields)
    return f"struct {name} do\n{lines}end deriving(Row)\n" + entity(f"fn view(_) = {name} {{}}")


def errors_of(**sources: str) -> list[str]:
    with pytest.raises(CompilationFailed) as failed:
        analyse_program(inputs_of(sources), needs_main=False)
    return [render(error) for error in failed.value.diagnostics if error.severity == "error"]


MANY = [f"f{number}" for number in range(251)]
REJECTED = [
    (ROW + entity("fn view() = R { a: 1, b: None }"), "E0086", "one parameter"),
    (ROW + entity("fn view<T>(n) = R { a: n, b: None }"), "E0086", "type parameters"),
    (ROW + entity("fn view(_n :: String) = R { a: 1, b: None }"), "E0001", "entity's state"),
    (entity("fn view(n) = Some(n)"), "E0086", "has type Option<Int>"),
    (entity("fn view(_) = None"), "E0086", "must return a struct"),
    (ROW + entity("fn view(n) = [R { a: n, b: None }]"), "E0086", "has type List<"),
    (ROW.replace(" deriving(Row)", "") + entity(VIEW), "E0086", "must derive `Row`"),
    (ROW.replace("String?", "List<Int>?") + entity(VIEW), "E0039", "not a column type"),
    (ROW.replace("String?", "Option<String?>") + entity(VIEW), "E0086", "would both be NULL"),
    (ROW.replace("a :: Int", "a") + entity(VIEW), "E0039", "not a column type"),
    (with_row("R"), "E0086", "has 0 fields"),
    (with_row("R", *MANY), "E0086", "has 251 fields"),
    (with_row("R", "key"), "E0086", "reserved for the entity's key"),
    (with_row("R", "_mesh_x"), "E0086", "the store reserves"),
    (with_row("R", "xmin"), "E0086", "system column"),
    (with_row("R", "ab", "aB"), "E0086", "cannot distinguish"),
    (with_row("R", "a" * 64), "E0086", "has 64 bytes"),
    (with_row("R" + "r" * 63, "a"), "E0086", "has 64 bytes"),
    (with_row("PgClass", "a"), "E0086", "PostgreSQL reserves"),
    (with_row("SqliteMaster", "a"), "E0086", "SQLite reserves"),
    ('@stored("Main._MeshStore") ' + with_row("R", "a"), "E0086", "in its `@stored`"),
    (ROW + entity(VIEW) + entity(VIEW, name="B"), "E0086", "two views have the name `r`"),
    (ROW + entity("@index(c)", VIEW), "E0086", "the fields are `a`, `b`"),
    (ROW + entity("@index(key)", VIEW), "E0086", "always has an index"),
    (ROW + entity("@index(a, key, key)", VIEW), "E0086", "lists `key` twice"),
    (ROW + entity("@index(a, key)", VIEW, init=""), "E0086", "this entity has no key"),
    (ROW + entity("@index(a, b, a)", VIEW), "E0086", "lists `a` twice"),
    (ROW + entity("@index(a) @index(a)", VIEW), "E0086", "`@index(a)` is repeated"),
    (
        with_row("R", *MANY[:17]).replace("fn view", f"@index({', '.join(MANY[:17])}) fn view"),
        "E0086",
        "at most 16 columns",
    ),
    ("@index(a) fn view(n) = n", "E0086", "not a member of an entity"),
    (ROW + entity(VIEW).removeprefix("@entity "), "P0001", "only an entity has a view"),
    (ROW + entity(VIEW.replace("view", "views")), "P0001", "rename it to `view`"),
    (viewing("DateTime.utc_now()"), "E0087", "reads the clock"),
    (viewing("Random.int(1..7)"), "E0087", "is random"),
    (viewing('File.read("a")'), "E0087", "uses the file system"),
    (viewing("Timer.sleep(1)"), "E0087", "uses a timer"),
    (viewing('Log.info("a")'), "E0087", "writes output"),
    (viewing("List.map([1], f)", 'fn f(n) = println("${n}")'), "E0087", "view -> f -> println"),
    (viewing("f()", '@python("int", :here) fn f() -> Int'), "E0087", "runs Python code"),
    (viewing("f()", "@step fn f() = 1"), "E0087", "`f` is a step"),
    (viewing('Workflow.start("a", f)', "@workflow fn f() = 1"), "E0087", "uses workflows"),
    (viewing("Workflow.now()"), "E0087", "uses workflows"),
    (viewing('A.get("a")'), "E0087", "`A.get` uses an entity"),
    (viewing('A.put("a", 1)'), "E0087", "`A.put` uses an entity"),
    (viewing("Service.attempt(fn -> 1 end)"), "E0087", "handles a failed call"),
    (viewing("f()", "fn f() = Service.delete()"), "E0087", "deletes the key"),
    (viewing("home", 'let home = Env.get("HOME", "")'), "E0087", "reads the environment"),
    (viewing("items", "let items = Iter.from([1])"), "E0087", "iterator that all turns share"),
]


@pytest.mark.parametrize(("text", "code", "part"), REJECTED, ids=[row[2] for row in REJECTED])
def test_invalid_view_has_one_error(text: str, code: str, part: str) -> None:
    (error,) = errors_of(main=text)
    assert error.startswith(f"[{code}]") and part in error


def test_views_of_different_modules_need_different_names() -> None:
    (error,) = errors_of(main=with_row("HTTPLog", "a"), audit=with_row("HttpLog", "a"))
    assert "two views have the name `http_log`" in error


def test_relation_is_named_in_snake_case() -> None:
    names = ["Main.OpenOrder", "Shop.Audit.HTTPLog", "Top10List", "Main.OrderV2"]
    assert [*map(relation_name, names)] == ["open_order", "http_log", "top10_list", "order_v2"]


def test_only_a_view_that_cannot_loop_is_inline() -> None:
    text = (
        "fn down(n) = if n > 0 do down(n - 1) else 0 end\nfn view(n) = n + 1\n"
        + ROW
        + entity(
            "call View() :: Int do |n| (n, n) end",
            "@index(b, a) @index(a)",
            "fn view(n) = R { a: view(n), b: Some(Service.key()) }",
        )
        + '@stored("Main.Kept") struct Q do a :: Int end deriving(Row)\n'
        + entity("fn view(n) = Q { a: down(n) }", name="B", init="")
    )
    views = {
        ast.literal_eval(call.args[0]): {k.arg: ast.literal_eval(k.value) for k in call.keywords}
        for call in ast.walk(emitted_module(text + "fn main() = ()"))
        if isinstance(call, ast.Call) and ast.unparse(call.func) == "View"
    }
    assert {name: (view["inline"], view["key_type"]) for name, view in views.items()} == {
        "r": (True, "String"),
        "kept": (False, None),
    }
    columns = tuple(column[:3] for column in views["r"]["columns"])
    assert columns == (("a", "Int", False), ("b", "String", True))
    assert views["r"]["indexes"] == (("a",), ("b", "a"))


def test_every_top_level_value_of_a_view_is_checked() -> None:
    (error,) = errors_of(main=viewing("(a, b, c)", "let a = 1\nlet b = Iter.from([1])\nlet c = 1"))
    assert "iterator that all turns share" in error
