"""Snapshot testing with `assert_snapshot`, which stores snapshots next to the test file."""

from pathlib import Path

import pytest

from tests.unit.cli.commands import meshc_test, output_of

TEXT = """
struct Item do
  name :: String
  tags :: List<String>
end

fn item(n :: Int) = Item {
  name: "A name that is long enough for a line of its own, ${n}",
  tags: ["sweet", "hot"]
}

test("items") do
  assert_snapshot([item(1), item(2)])
  assert_snapshot("two\\n\\n| = lines ")
end

test("other") do
  assert_snapshot(Some(1))
end
"""
SNAPSHOT = """= items
> [
>   Item {
>     name: "A name that is long enough for a line of its own, 1"
>     tags: ["sweet", "hot"]
>   }
>   Item {
>     name: "A name that is long enough for a line of its own, 2"
>     tags: ["sweet", "hot"]
>   }
> ]

= items (2)
| two
|
| | = lines\x20

= other
> Some(1)
"""


@pytest.mark.slow
def test_update_saves_snapshots_and_a_mismatch_shows_a_diff(tmp_path: Path) -> None:
    saved = tmp_path / "x.test.snap"
    out = output_of(tmp_path, TEXT)
    assert (
        "x.test.mpl:18: assert_snapshot: no snapshot yet; run `meshc test --update` to save:\n"
        in out
    )
    assert out.endswith("status 1\n")
    assert not saved.exists()
    assert output_of(tmp_path, TEXT, "--update").endswith("status 0\n")
    assert saved.read_text() == SNAPSHOT
    assert output_of(tmp_path, TEXT).endswith("status 0\n")
    out = output_of(tmp_path, TEXT.replace('"hot"', '"cold"').replace("Some(1)", "Some(2)"))
    assert (
        "assert_snapshot failed: - snapshot, + actual\n"
        "        [\n"
        "          Item {\n"
        '            name: "A name that is long enough for a line of its own, 1"\n'
        '      -     tags: ["sweet", "hot"]\n'
        '      +     tags: ["sweet", "cold"]\n'
    ) in out
    assert "      - Some(1)\n      + Some(2)\n" in out
    assert saved.read_text() == SNAPSHOT


@pytest.mark.slow
def test_snapshot_fails_when_only_the_content_of_a_value_changes(tmp_path: Path) -> None:
    changes = [
        ('String.to_bytes("abc")', 'String.to_bytes("xyz")'),
        ("1", "1.0"),
        ("1", '"1"'),
        ('"1"', "1"),
        ("[:ok]", '["ok"]'),
        ('["a, b"]', '["a", "b"]'),
        ('HTTP.response(200, "abc")', 'HTTP.response(200, "xyz")'),
    ]
    before, after = (
        "".join(f'test("{n}") do\n  assert_snapshot({v})\nend\n' for n, v in enumerate(values))
        for values in zip(*changes, strict=True)
    )
    assert output_of(tmp_path, before, "--update").endswith("status 0\n")
    out = output_of(tmp_path, after)
    assert out.count("assert_snapshot failed") == len(changes)
    assert "      - Bytes(616263)\n      + Bytes(78797a)\n" in out
    assert out.count("the snapshot is not of a String") == 1
    assert out.count("the snapshot is of a String") == 1


@pytest.mark.slow
def test_filtered_update_preserves_the_other_snapshots(tmp_path: Path) -> None:
    output_of(tmp_path, TEXT, "--update")
    output_of(tmp_path, TEXT.replace("Some(1)", "Some(2)"), "--update", "-k", "other")
    assert (tmp_path / "x.test.snap").read_text() == SNAPSHOT.replace("Some(1)", "Some(2)")


def test_update_removes_unused_snapshots(tmp_path: Path) -> None:
    output_of(tmp_path, TEXT, "--update")
    without = TEXT[: TEXT.index('test("other")')]
    output_of(tmp_path, without, "--update")
    assert (tmp_path / "x.test.snap").read_text() == SNAPSHOT[: SNAPSHOT.index("\n= other")]


NAMES = """
test("x") do
  assert_snapshot("first")
  assert_snapshot("second")
end

test("x (2)") do
  assert_snapshot("other test")
end

for letter in ["a", "b"] do
  test("case") do
    assert_snapshot("${letter}1")
    assert_snapshot("${letter}2")
  end
end

test("case  (2.1)") do
  assert_snapshot("last")
end
"""


@pytest.mark.slow
def test_snapshot_names_are_unique_and_independent_of_test_order(tmp_path: Path) -> None:
    output_of(tmp_path, NAMES, "--update")
    saved = (tmp_path / "x.test.snap").read_text()
    assert saved.replace("\n| ", ": ").strip().split("\n\n") == [
        *("= case: a1", "= case (2): a2", "= case (2.1): b1", "= case (2.1) (1): last"),
        *("= case (2.2): b2", "= x: first", "= x (2): second", "= x (2) (1): other test"),
    ]
    for seed in "1", "2", "3":
        assert output_of(tmp_path, NAMES, "--shuffle", seed).endswith("status 0\n")
    assert output_of(tmp_path, NAMES.replace("b1", "a1"), "-k", "x").endswith("status 0\n")


@pytest.mark.slow
def test_update_removes_a_snapshot_file_that_becomes_empty(tmp_path: Path) -> None:
    saved = tmp_path / "x.test.snap"
    for without in ('test("plain") do\nend\n', "fn main() = ()\n"):
        output_of(tmp_path, TEXT, "--update")
        # Only a complete run with `--update` removes snapshots.
        output_of(tmp_path, without, "--update", "--list")
        output_of(tmp_path, without)
        assert saved.exists()
        assert output_of(tmp_path, without, "--update").endswith("status 0\n")
        assert not saved.exists()


@pytest.mark.slow
def test_update_removes_the_snapshots_of_a_deleted_test_file(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() = ()\n")
    (tmp_path / "deep").mkdir()
    gone = tmp_path / "deep" / "gone.test.snap"
    other = tmp_path / "deep" / "other.snap"
    for path in gone, other:
        path.write_text("= x\n| 1\n")
    output_of(tmp_path, TEXT, "--update", "-k", "other")
    assert meshc_test(tmp_path, "x.test.mpl", "--update").returncode == 0
    assert gone.exists()
    removed = "  Removed: deep/gone.test.snap, whose test file no longer exists\n"
    assert meshc_test(tmp_path, "--update").stderr == removed
    assert not gone.exists()
    assert other.exists()
    # This also works when no test file remains.
    (tmp_path / "x.test.mpl").unlink()
    meshc_test(tmp_path, "--update")
    assert [path.name for path in tmp_path.rglob("*.snap")] == ["other.snap"]


@pytest.mark.slow
def test_unreadable_snapshot_file_fails_the_tests(tmp_path: Path) -> None:
    (tmp_path / "x.test.snap").mkdir()
    out = output_of(tmp_path, TEXT)
    assert "x.test.snap" in out
    assert out.count("✗") == 2
