"""`:data` types with a user's codec. tests/unit/python/test_codecs.py covers the built-in ones."""

import shutil
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any, get_type_hints

import pytest

import meshc.importer
from meshrt.python import Inbox, Mismatch, connect, disconnect, send
from meshrt.python.conversion.marshalling import to_mesh
from meshrt.testing.exact_printer import format_exactly
from meshrt.values.printer import format_value
from tests.clients.bank_nodes import COOKIE, BankNode
from tests.support.project_files import write_files
from tests.support.python_host import python_host
from tests.unit.cli.commands import meshc as command
from tests.unit.diagnostics.examples import reported

PROJECT = Path(__file__).parent / "data"
ARRAY = '@python("numpy.ndarray", :data) type Array\n'
SHARED = '@python("numpy.ndarray", :shared) type Array\n'


@pytest.fixture(scope="module")
def data(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    with python_host(tmp_path_factory.mktemp("host")):
        yield meshc.importer.install(PROJECT)


@pytest.fixture
def project(tmp_path: Path) -> Path:
    return shutil.copytree(PROJECT, tmp_path / "drawings")


def test_python_passes_and_gets_the_real_objects(data: Any) -> None:
    points = data.Points(1, 2)
    copies = data.twice(points)
    assert type(points) is sys.modules["point_codec"].Points
    assert [copy.values for copy in copies] == [[1, 2], [1, 2]]
    assert get_type_hints(data.twice)["points"] is data.Points


def test_object_becomes_data_in_an_untyped_message(data: Any) -> None:
    inbox, points = Inbox(), data.Points(7)
    send(inbox.pid, points)
    points.values.clear()
    assert inbox.get(60_000).values == [7]


def test_values_are_compared_by_their_bytes(data: Any) -> None:
    items = data.distinct([data.Points(2), data.Points(1), data.Points(2)])
    assert [points.values for points in items] == [[1], [2]]


def test_change_of_an_object_in_a_record_is_not_lost(data: Any) -> None:
    shape = data.Shape(data.Points(1), None)
    shape.points.values.append(2)
    assert data.same(shape).points.values == [1, 2]


def test_value_prints_as_its_type_and_size(data: Any) -> None:
    assert data.text(data.Points(1, 2)) == "Points(2 bytes) [Some(Points(2 bytes))]"
    assert format_value(to_mesh(data.Points(1, 2), "Message")) == "Points(2 bytes)"


def test_snapshot_has_a_digest_instead_of_the_bytes(data: Any) -> None:
    texts = {format_exactly(to_mesh(data.Points(*[n] * 1000), "Message")) for n in (1, 2)}
    assert [len(text) < 80 for text in texts] == [True, True]


def test_failure_of_a_codec_is_a_mismatch(data: Any) -> None:
    with pytest.raises(Mismatch, match=r"expected `point_codec.Points`, found list"):
        data.text([1])
    with pytest.raises(Mismatch, match="cannot encode a value of type `Points`: ValueError"):
        data.text(data.Points(256))
    with pytest.raises(Mismatch, match=r"cannot encode .*: its codec returned str"):
        data.text(data.Points("text"))
    with pytest.raises(Exception, match=r"cannot decode .*: its codec returned str"):
        data.from_bytes([254])
    with pytest.raises(Exception, match=r"cannot decode .*: ValueError: malformed points"):
        data.total_of_bytes([255])


@pytest.mark.parametrize(
    ("source", "code", "text"),
    [
        ('@python("a.B", :data) type B', "E0052", "`a.B` has no codec"),
        ('@python("a.B", :data, codec: "a b") type B', "E0052", "is not a module name"),
        ('@python("a.B", codec: "c") type B', "E0052", "only a `:data` type has a codec"),
        ('@python("a.f", codec: "c") fn f()', "E0052", "only a `:data` type has a codec"),
        ('@python("a.f", :data) fn f()', "E0052", "unknown option `:data`"),
        ('@python("a.B", :data) struct B do\nend', "E0052", "unknown option `:data`"),
        (ARRAY.replace(":data", ":data, :shared"), "E0052", "cannot be used together"),
        ('@python("a.B", :data, codec: "c", codec: "d") type B', "P0001", "unexpected option"),
        ('@python("a.B", :data, format: "c") type B', "P0001", "unexpected option `format:`"),
        ('@stored("Main.C") @python("a.B") type B', "P0001", "takes no other decorator"),
        (SHARED + "@step fn f(_a :: Array) = 1", "E0075", ARRAY.strip()),
        (SHARED + '@python("len", :process) fn f(a :: Array) -> Int', "E0089", ARRAY.strip()),
        (
            '@python("a.B") type B\nfn f(pid :: Pid<B>, b :: B) = send(pid, b)',
            "E0014",
            '@python("a.B", :data, codec: "…") type B',
        ),
        (
            SHARED + 'fn g(_a :: Array) = 1\nfn f(a :: Array) = Node.call("n", g, a)',
            "E0014",
            ", :data) type",
        ),
    ],
)
def test_compile_errors(source: str, code: str, text: str) -> None:
    errors = [d for d in reported({"main.mpl": f"{source}\n"}) if d.severity == "error"]
    assert [error.code for error in errors] == [code]
    assert text in " ".join([errors[0].message, *errors[0].helps])


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="workers need fork")
def test_workers_and_the_store_need_no_codec_in_the_node(project: Path) -> None:
    result = command("run", ".", cwd=project, env={"MESH_WORKERS": "always"})
    assert result.stdout.splitlines() == [
        "Ok(3) Ok([Points(3 bytes), Points(2 bytes)])",
        *("true", "true", "false"),
    ], result.stderr


@pytest.mark.slow
def test_client_passes_and_gets_the_real_objects(data: Any, tmp_path: Path) -> None:
    node = BankNode(tmp_path, "drawings", project=PROJECT)
    try:
        connect(node.address, cookie=COOKIE, timeout=60_000)
        data.Drawing.swap("a", data.Points(4, 5))
        assert data.Drawing.swap("a", data.Points()).values == [4, 5]
    finally:
        disconnect()
        node.kill()


@pytest.mark.slow
def test_data_works_in_a_simulation(project: Path) -> None:
    (project / "main.mpl").write_text("fn main() = ()\n")
    test = """\
from Drawings import count, draw
test("draws") do
  Sim.run(fn ->
    let run = Workflow.start("a", draw, count(1))
    assert_eq(Workflow.await(run, 60000), Ok([count(1), count(2)]))
  end)
end
"""
    module = (PROJECT / "main.mpl").read_text().partition("fn work()")[0]
    write_files(project, {"drawings.mpl": module, "draw.test.mpl": test})
    result = command("test", ".", "--sim-seeds", "2", cwd=project)
    assert result.returncode == 0, result.stdout + result.stderr


@pytest.mark.slow
def test_compat_reports_another_codec_but_not_a_stored_rename(project: Path) -> None:
    source = (PROJECT / "main.mpl").read_text()
    renamed = source.replace("Points", "Dots").replace("codec.Dots", "codec.Points")
    (project / "main.mpl").write_text(f'@stored("Main.Points") {renamed}')
    assert command("compat", str(PROJECT), str(project)).returncode == 0
    (project / "main.mpl").write_text(source.replace('codec: "point_codec"', 'codec: "other"'))
    result = command("compat", str(PROJECT), str(project))
    assert result.returncode == 1
    assert "restore the class and the codec" in result.stdout


@pytest.mark.external
def test_generated_declaration_of_an_array_has_the_option() -> None:
    pytest.importorskip("numpy")
    assert '@python("numpy.ndarray", :data)' in command("python", "numpy.ndarray").stdout
