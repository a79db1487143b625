"""Parsing and validation of the manifest, `mesh.toml`."""

import pytest

from meshc.diagnostics import render
from meshc.discovery import ProjectError
from meshc.manifest.schema import Dependency, ManifestError, read

PACKAGE = '[package]\nname = "shop"\nversion = "0.1.0"\n'


def test_entrypoint_is_normalized() -> None:
    text = PACKAGE + 'entrypoint = " ./lib/./start.mpl "\nlicense = "MIT"\n[dependencies]\n'
    assert read(text.encode(), "mesh.toml").entrypoint == "lib/start.mpl"


def test_the_entrypoint_is_optional() -> None:
    assert read(PACKAGE.encode(), "mesh.toml").entrypoint is None


@pytest.mark.parametrize(
    ("path", "rule"),
    [
        ("  ", "must not be blank"),
        ("/abs/main.mpl", "must be project-root-relative"),
        ("C:/main.mpl", "must be project-root-relative"),
        ("a/../../main.mpl", "must stay within the project root"),
        ("main.txt", "must end with .mpl"),
    ],
)
def test_invalid_entrypoint_is_rejected(path: str, rule: str) -> None:
    with pytest.raises(ProjectError) as caught:
        read(f"{PACKAGE}entrypoint = {path!r}".encode(), "p/mesh.toml")
    assert str(caught.value) == f"Failed to parse p/mesh.toml: [package].entrypoint {rule}"


@pytest.mark.parametrize(
    ("data", "reason"),
    [
        (b"", "missing section [package]"),
        (b"package = 3", "missing section [package]"),
        (b"[package]\nname = 'x'", "missing key [package].version"),
        (b"[package]\nversion = '1'", "missing key [package].name"),
        (b"[package]\nname = 3\nversion = '1'", "[package].name must be a string"),
        (PACKAGE.encode() + b"entrypoint = 3", "[package].entrypoint must be a string"),
        (PACKAGE.encode() + b"[python]\npath = '..'", "[python].path must be a list of strings"),
        (PACKAGE.encode() + b"[python]\ndjango = 'a/b.py'", "must be the name of a settings"),
        (PACKAGE.encode() + b"[python]\nsetup = 'tasks'", "name of a Python function"),
        (b"cluster = 1\n" + PACKAGE.encode(), "[cluster] must be a section"),
        (PACKAGE.encode() + b"[cluster]\ndefault_replicas = 0", "must be a positive integer"),
        (PACKAGE.encode() + b"[cluster]\ndefault_replicas = true", "must be a positive integer"),
        (PACKAGE.encode() + b"[cluster]\ndefault_replicas = '3'", "must be a positive integer"),
        (b"[package", "Expected ']'"),
        (b"\xff", "the file is not valid UTF-8"),
    ],
)
def test_invalid_manifest_is_rejected(data: bytes, reason: str) -> None:
    with pytest.raises(ProjectError, match=r"Failed to parse mesh\.toml: ") as caught:
        read(data, "mesh.toml")
    assert reason in str(caught.value)


# ------------------------------------------------------------------------------ diagnostics


def diagnostics_of(text: str) -> list[str]:
    """Return each diagnostic of a manifest: code, marked text, message, label and hints."""
    try:
        found = read(text.encode(), "mesh.toml").warnings
    except ManifestError as error:
        found = tuple(error.diagnostics)
    return [
        f"{d.code} {d.source.text[d.span.start : d.span.end]}: {d.message}; {d.label}; {d.helps}"
        for d in found
    ]


def test_all_errors_are_reported_with_their_spans() -> None:
    text = '[package]\nname = 3\nversio = "1"\n\n[dependencies]\na = { path = "x", git = "y" }\n'
    assert diagnostics_of(text) == [
        "CFG0002 package: missing key [package].version; missing from this section; "
        """['write `version = "0.1.0"`']""",
        "CFG0002 3: [package].name must be a string; this is a number; ['write `name = \"3\"`']",
        "W0008 versio: unknown key `versio` in [package]; this key is ignored; "
        "['did you mean `version`?']",
        'CFG0002 { path = "x", git = "y" }: dependency `a` must have exactly one of '
        "`version`, `git` and `path`; "
        """this has git and path; ['`a = { path = "../a" }`, or with git = "https://…"']""",
    ]


def test_invalid_toml_is_reported_with_its_position() -> None:
    with pytest.raises(ManifestError) as caught:
        read(b'[package]\nname = "shop\n', "shop/mesh.toml")
    assert render(caught.value.diagnostics[0]).startswith(
        "[CFG0002] Error: Illegal character '\\n'\n   ╭─[ shop/mesh.toml:2:13 ]\n"
    )


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("shapes = 1", "dependency `shapes` must have exactly one of `version`, `git` and `path`"),
        ("shapes = {}", "dependency `shapes` must have exactly one of `version`, `git` and `path`"),
        ("shapes = '>=1'", "`>=1` is not a valid version"),
        ("shapes = { path = 1 }", "`path` of dependency `shapes` must be a non-empty string"),
        ("shapes = { git = 'u', rev = 'abc' }", "`abc` is not a full commit hash"),
        ("shapes = { git = 'u', tag = 'v1', branch = 'b' }", "dependency `shapes` has both a tag"),
        ("'../up' = '1'", "`../up` is not a valid package name"),
    ],
)
def test_invalid_dependency_is_rejected(line: str, message: str) -> None:
    with pytest.raises(ManifestError) as caught:
        read(f"{PACKAGE}[dependencies]\n{line}\n".encode(), "mesh.toml")
    (found,) = caught.value.diagnostics
    assert found.message.startswith(message)
    assert found.source.position(found.span.start)[0] == 5


@pytest.mark.parametrize("revision", ["5", "'abc'"])
def test_revision_of_a_path_dependency_is_ignored(revision: str) -> None:
    text = f"{PACKAGE}[dependencies]\nshapes = {{ path = '../shapes', rev = {revision} }}\n"
    manifest = read(text.encode(), "mesh.toml")
    assert [dependency.revision for dependency in manifest.dependencies] == [None]
    assert [warning.code for warning in manifest.warnings] == ["W0008"]


def test_version_path_and_git_dependencies_are_parsed() -> None:
    commit = "ab" * 20
    text = f"""{PACKAGE}[dependencies]
one = "1.2.0"
"owner/two" = {{ version = "2" }}
three = {{ path = "../three" }}
four = {{ git = "u", branch = "b", rev = "{commit}" }}
"""
    assert read(text.encode(), "mesh.toml").dependencies == (
        Dependency("four", "git", "u", ("rev", commit)),
        Dependency("one", "version", "1.2.0"),
        Dependency("owner/two", "version", "2"),
        Dependency("three", "path", "../three"),
    )
