"""Path manipulation (`Path`) and command-line option parsing (`Env.options`)."""

import getopt
import os
import os.path
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.std import env, path
from meshrt.values import Err, List, Map, Ok, Panic

PATHS = st.text(st.sampled_from("ab./"), max_size=8)


@pytest.mark.parametrize(
    ("whole", "directory", "name", "end"),
    [
        ("a/b.gz", "a", "b.gz", ".gz"),
        ("x/a.tar.gz", "x", "a.tar.gz", ".gz"),
        ("a.csv", ".", "a.csv", ".csv"),
        (".bashrc", ".", ".bashrc", ""),
        ("/home/.config.d/x", "/home/.config.d", "x", ""),
        ("a/b/", "a", "b", ""),
        ("a//b", "a", "b", ""),
        ("/a", "/", "a", ""),
        ("//a", "/", "a", ""),
        ("/", "/", "", ""),
        ("", ".", "", ""),
        ("..", ".", "..", ""),
    ],
)
def test_dirname_basename_and_extension(whole: str, directory: str, name: str, end: str) -> None:
    assert path.dirname(whole) == directory
    assert path.basename(whole) == name
    assert path.extension(whole) == end


@given(PATHS)
def test_dirname_and_basename_rejoin_to_the_path(whole: str) -> None:
    again = path.join(path.dirname(whole), path.basename(whole))
    assert os.path.normpath(again).lstrip("/") == os.path.normpath(whole).lstrip("/")
    stripped = whole.rstrip("/")
    assert path.basename(whole) == os.path.basename(stripped)
    assert path.extension(whole) == os.path.splitext(stripped)[1]


@given(PATHS, PATHS)
def test_join_inserts_exactly_one_slash(before: str, after: str) -> None:
    joined = path.join(before, after)
    assert joined.startswith(before.rstrip("/"))
    assert joined.endswith(after.lstrip("/"))
    if before and after:
        assert joined == before.rstrip("/") + "/" + after.lstrip("/")


def test_absolute(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    directory = tmp_path / "é"
    directory.mkdir()
    monkeypatch.chdir(directory)
    assert path.absolute("a/../b") == f"{directory}/b"
    assert path.absolute("..") == str(tmp_path)
    assert path.absolute("") == str(directory)
    assert path.absolute("//a/../../b/") == "/b"
    directory.rmdir()
    with pytest.raises(Panic, match=r"^Path.absolute: No such file or directory \(os error 2\)$"):
        path.absolute("a")
    assert path.absolute("/a") == "/a"


KNOWN = List.of("port=", "v", "x", "p=", "verbose")


@pytest.mark.parametrize(
    ("arguments", "found", "others"),
    [
        ("--port 80 -v a.txt", {"port": "80", "v": "true"}, "a.txt"),
        ("a --port=80 b --verbose c", {"port": "80", "verbose": "true"}, "a b c"),
        ("--port 1 --port 2", {"port": "2"}, ""),
        ("--port= a", {"port": ""}, "a"),
        ("--port=a=b", {"port": "a=b"}, ""),
        ("--port -v", {"port": "-v"}, ""),
        ("-p80 -p=81", {"p": "81"}, ""),
        ("-vxp 80 a", {"v": "true", "x": "true", "p": "80"}, "a"),
        ("-v -- --port -- a", {"v": "true"}, "--port -- a"),
        ("- a", {}, "- a"),
        ("", {}, ""),
    ],
)
def test_options(arguments: str, found: dict[str, str], others: str) -> None:
    result = env.options(List.of(*arguments.split()), KNOWN)
    assert result == Ok((Map.from_pairs(found.items()), List.of(*others.split())))


@pytest.mark.parametrize(
    ("arguments", "error"),
    [
        ("--x1 a", "unknown option --x1"),
        ("a -vq", "unknown option -q"),
        ("-5", "unknown option -5"),
        ("--=a", "unknown option --"),
        ("--port", "option --port needs a value"),
        ("-vp", "option -p needs a value"),
        ("--verbose=yes", "option --verbose takes no value"),
        ("-v=yes", "option -v takes no value"),
    ],
)
def test_invalid_options_are_rejected(arguments: str, error: str) -> None:
    assert env.options(List.of(*arguments.split()), KNOWN) == Err(error)


@given(
    st.lists(
        st.sampled_from(
            [
                "--port",
                "--port=1",
                "--verbose",
                "-v",
                "-x",
                "-vx",
                "-p",
                "-p1",
                "-vp",
                "-",
                "--",
                "a",
                "b",
                "--q",
            ]
        )
    )
)
def test_options_agree_with_gnu_getopt(arguments: list[str]) -> None:
    """Abbreviated long options are excluded, because only `getopt` accepts them."""
    result = env.options(List.of(*arguments), KNOWN)
    try:
        pairs, others = getopt.gnu_getopt(arguments, "vxp:", ["port=", "verbose"])
    except getopt.GetoptError:
        assert isinstance(result, Err)
    else:
        named = [(name.lstrip("-"), value) for name, value in pairs]
        found = {name: value if name in ("port", "p") else "true" for name, value in named}
        assert result == Ok((Map.from_pairs(found.items()), List.adopt(others)))
