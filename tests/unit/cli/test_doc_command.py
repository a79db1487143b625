"""Standard library documentation with `meshc doc`."""

import pytest

import meshrt.std
from meshc.cli import main
from meshc.tools.library_index import INTERNAL, documented_modules
from meshrt.library.functions import LIBRARY

meshrt.std.load()


def page(capsys: pytest.CaptureFixture[str], *arguments: str) -> str:
    assert main(["doc", *arguments]) == 0
    printed = capsys.readouterr()
    assert printed.err == ""
    return printed.out


def test_function_page_has_signature_description_and_example(
    capsys: pytest.CaptureFixture[str],
) -> None:
    assert page(capsys, "String.split") == (
        "String.split(text :: String, separator :: String) -> List<String>\n"
        "\n"
        "  Split a string at every occurrence of `separator`.\n"
        "\n"
        "  The result includes empty strings. An empty separator matches before every\n"
        "  character and at the end.\n"
        "\n"
        "  Example:\n"
        '    String.split("a,,b", ",")  # => ["a", "", "b"]\n'
    )


def test_pages_show_overloads_constants_and_blocking_functions(
    capsys: pytest.CaptureFixture[str],
) -> None:
    text = page(capsys, "List.sort")
    assert "List.sort(items :: List<T>, comparison :: (T, T) -> C) -> List<T>" in text
    assert "List.sort(items :: List<T>) -> List<T> where T: Ord" in text
    assert page(capsys, "Math.pi").startswith("Math.pi :: Float\n")
    assert "May block the calling process" in page(capsys, "File.read")
    assert "Not allowed in the body of a workflow" in page(capsys, "DateTime.utc_now")
    assert page(capsys, "Node.spawn").startswith("Node.spawn :: (String, F) -> Pid\n")


def test_default_page_lists_every_module(capsys: pytest.CaptureFixture[str]) -> None:
    listing = page(capsys)
    assert listing == page(capsys, "modules")
    owners = {
        name.rpartition(".")[0]
        for name, function in LIBRARY.items()
        if function.python_module.startswith("meshrt.")
        and not function.python_module.endswith("traits")
    }
    shown = [line.split()[0] for line in listing.splitlines()[2:] if line[2:3].strip()]
    assert set(shown) == (owners - {"", "Iterable", "Iterator"}) | {"prelude", "traits"}
    assert "  String      Unicode strings\n" in listing


def test_type_page_lists_the_implemented_traits(capsys: pytest.CaptureFixture[str]) -> None:
    assert "This type implements Debug, Display, Eq, Hash, Ord.\n" in page(capsys, "Bytes")
    assert "This type implements" not in page(capsys, "Math")


def test_pages_declare_the_types_of_the_library(capsys: pytest.CaptureFixture[str]) -> None:
    module = page(capsys, "Workflow")
    assert "  struct RunStatus do\n    state :: RunState\n" in module
    assert "  type RunState do\n    Queued\n" in module
    assert "    Cancelled\n    Blocked(String)\n  end\n" in module
    run = page(capsys, "Run")
    assert run.startswith("type Run<T>\n")
    assert "Workflow.await(" in run
    assert "Workflow.sleep(" not in run
    assert page(capsys, "WorkflowError").startswith("type WorkflowError do\n  Timeout\n")


def test_modules_that_differ_in_case_are_distinguished(capsys: pytest.CaptureFixture[str]) -> None:
    assert page(capsys, "HTTP").startswith("HTTP: the HTTP server")
    assert page(capsys, "Http").startswith("Http: the HTTP client")
    assert page(capsys, "JSON").startswith("JSON: an alias of `Json`")


def test_internal_functions_are_hidden(capsys: pytest.CaptureFixture[str]) -> None:
    text = page(capsys, "Test")
    assert "Test.assert_eq(" in text
    for name in INTERNAL:
        assert LIBRARY[name].heading not in text
        assert main(["doc", name]) == 1


@pytest.mark.parametrize("module", ["String", "List", "prelude", "traits", "Iter"])
def test_module_page_lists_every_function(module: str, capsys: pytest.CaptureFixture[str]) -> None:
    text = page(capsys, module)
    assert text.startswith(f"{module}: ")
    for name, entry in LIBRARY.items():
        if (name.rpartition(".")[0] or "prelude") == module:
            assert entry.heading in text


def test_partial_name_lists_the_matching_functions(capsys: pytest.CaptureFixture[str]) -> None:
    headings = [line for line in page(capsys, "sort").splitlines() if line[2] != " "]
    assert [line.partition("(")[0] for line in headings] == [
        "  List.sort",
        "  List.sort",
        "  List.sort_by",
    ]


@pytest.mark.parametrize(
    ("wrong", "near"),
    [
        ("Strng", "did you mean `String`?"),
        ("string", "did you mean `String`?"),
        ("String.splt", "did you mean `String.split`?"),
        ("Lst.map", "did you mean `List.map`?"),
        ("printn", "did you mean `println`?"),
        ("String.zzzzz", "did you mean `String`?"),
        ("http", "did you mean `HTTP` or `Http`?"),
        ("HTTP.send", "did you mean `Http.send`?"),
        ("Nothing.at_all", "`meshc doc` lists the modules"),
    ],
)
def test_unknown_name_is_an_error_with_a_suggestion(
    wrong: str, near: str, capsys: pytest.CaptureFixture[str]
) -> None:
    assert main(["doc", wrong]) == 1
    printed = capsys.readouterr()
    assert printed.out == ""
    assert printed.err == f"error: the standard library has no `{wrong}`; {near}\n"


def test_every_function_has_a_heading() -> None:
    for name, entry in LIBRARY.items():
        assert entry.heading.startswith(name.partition("/")[0])
        assert entry.heading.count("(") == entry.heading.count(")")
        if not name.startswith("Node.spawn") and not entry.value:
            assert " :: (" not in entry.heading.partition("(")[0]


def test_compatibility_features_are_marked(capsys: pytest.CaptureFixture[str]) -> None:
    modules = documented_modules()
    whole = ("Continuity", "Global", "Orm")
    functions = [function.name for name in whole for function in modules[name]]
    single = ("HTTP.clustered", "Ws.serve", "Ws.broadcast", "List.nth", "IO.puts")
    for name in (*whole, "JSON", *single, *functions):
        assert main(["doc", name]) == 0
        assert "kept for compatibility. " in " ".join(capsys.readouterr().out.lower().split()), name
