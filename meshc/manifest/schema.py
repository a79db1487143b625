"""Parsing and validation of `mesh.toml`.

A project with dependencies reads its manifest on every start, so the modules that only error
reporting needs are imported lazily.
"""

import re
import tomllib
from collections.abc import Iterable
from functools import lru_cache
from typing import Any, NamedTuple

from meshc import ProjectError
from meshc.source import Source, Span
from meshrt.system.decoding import ENCODING_ADVICE, decode_lines
from meshrt.system.redaction import hide_passwords
lazy from meshc.diagnostics.diagnostic import Diagnostic
lazy from meshc.diagnostics.suggest import suggest
lazy from meshc.manifest.toml_spans import Path, places

PACKAGE = ("name", "version", "description", "authors", "license", "entrypoint")
SECTIONS = ("package", "dependencies", "python", "cluster", "tool")
SOURCES = ("version", "git", "path")
REVISIONS = ("rev", "tag", "branch")
"""The keys that select a git commit, in order of precedence."""

_NAME = re.compile(r"\w[\w.+-]*(/\w[\w.+-]*)?", re.ASCII)
_VERSION = re.compile(r"\w[\w.+-]*", re.ASCII)
_COMMIT = re.compile(r"[0-9a-f]{40}([0-9a-f]{24})?")
_POSITION = re.compile(r" \(at (?:line (\d+), column (\d+)|end of document)\)$")


class ManifestError(ProjectError):
    """An invalid manifest. `diagnostics` holds the errors with their source spans."""

    def __init__(self, message: str, diagnostics: Iterable[Diagnostic] = ()) -> None:
        super().__init__(hide_passwords(message))
        self.diagnostics = list(diagnostics)


class Dependency(NamedTuple):
    """A Mesh package that a project depends on.

    `kind` is one of `SOURCES`, and `source` is the version, URL or path. `revision` selects a git
    commit, as in `("tag", "v1")`.
    """

    name: str
    kind: str
    source: str
    revision: tuple[str, str] | None = None

    @property
    def is_local(self) -> bool:
        """Whether this is a git repository on this machine (see git-clone(1), "Git URLs")."""
        has_host = ":" in self.source.partition("/")[0]
        return self.kind == "git" and (not has_host or self.source.startswith("file://"))


class Manifest(NamedTuple):
    """A validated manifest.

    `entrypoint` is a normalized path, `requires` holds pip requirement specifiers, and `warnings`
    reports unknown keys. `python_path` holds further directories of Python modules. `django` is the
    name of a settings module, and `setup` that of a function. Each may be "". `default_replicas` is
    None unless `[cluster]` sets it.
    """

    text: Source
    name: str
    version: str
    entrypoint: str | None
    dependencies: tuple[Dependency, ...]
    requires: tuple[str, ...]
    python_path: tuple[str, ...]
    django: str
    setup: str
    default_replicas: int | None
    warnings: "tuple[Diagnostic, ...]"

    def dependency_error(self, name: str, message: str, label: str, *helps: str) -> ManifestError:
        """Return the error for the dependency `name`, which is valid but cannot be used."""
        return self.error_at(("dependencies", name), message, label, *helps)

    def error_at(self, path: Path, message: str, label: str, *helps: str) -> ManifestError:
        """Return an error that points at the TOML key `path`."""
        span = _span_of(self.text, path, value=False) or Span(0, 1)
        return ManifestError(message, [_diagnostic(self.text, span, message, label, *helps)])


def is_commit(text: str) -> bool:
    """Return whether this is a full SHA-1 or SHA-256 commit hash."""
    return _COMMIT.fullmatch(text) is not None


def is_name(text: str) -> bool:
    """Return whether this is a valid package name, such as `shapes` or `owner/shapes`."""
    return _NAME.fullmatch(text) is not None


def is_version(text: str) -> bool:
    """Return whether this is an exact version rather than a range."""
    return _VERSION.fullmatch(text) is not None


@lru_cache(maxsize=16)
def read(data: bytes, display_path: str) -> Manifest:
    """Parse and validate a manifest. `display_path` is its path in messages.

    Raises ManifestError for invalid TOML, a value of the wrong type, a missing name or version, or
    an invalid entrypoint or dependency.
    """
    try:
        text = Source(display_path, decode_lines(data))
    except UnicodeDecodeError:
        raise ManifestError(
            f"Failed to parse {display_path}: the file is not valid UTF-8; {ENCODING_ADVICE}"
        ) from None
    try:
        document = tomllib.loads(text.text)
    except tomllib.TOMLDecodeError as error:
        raise _bad_toml(text, str(error)) from None
    return _Reader(text, document).manifest()


def _bad_toml(text: Source, message: str) -> ManifestError:
    position = _POSITION.search(message)
    at = len(text.text)
    if position is not None and position[1]:
        at = text.line_starts()[int(position[1]) - 1] + int(position[2]) - 1
    problem = message[: position.start()] if position is not None else message
    return _error(text, Span(at, at + 1), problem, "invalid TOML")


def _error(text: Source, span: Span | None, message: str, label: str, *helps: str) -> ManifestError:
    diagnostics = [] if span is None else [_diagnostic(text, span, message, label, *helps)]
    return ManifestError(f"Failed to parse {text.path}: {message}", diagnostics)


def _diagnostic(text: Source, span: Span, message: str, label: str, *helps: str) -> Diagnostic:
    return Diagnostic("CFG0002", message, text, span, label=label, helps=list(helps))


def _span_of(text: Source, path: Path, *, value: bool) -> Span | None:
    """Return the span of a key or its value, or of the parent table if the key is missing."""
    spans = places(text.text)
    place = spans.get(path)
    if place is not None:
        return place.value if value else place.key
    return spans[path[:-1]].key if path[:-1] in spans else None


class _Reader:
    """A validator that converts a TOML document to a `Manifest`, and collects all errors."""

    def __init__(self, text: Source, document: dict[str, Any]) -> None:
        self.text = text
        self.document = document
        self.errors: list[ManifestError] = []
        self.warnings: list[Diagnostic] = []

    def manifest(self) -> Manifest:
        self._unknown((), self.document, SECTIONS)
        package = self.document.get("package")
        if not isinstance(package, dict):
            self._report(("package",), "missing section [package]", "not a section")
            package = dict.fromkeys(("name", "version"), "")
        self._unknown(("package",), package, PACKAGE)
        name, version, *_ = (self._string(package, key) for key in PACKAGE if key != "authors")
        self._strings("package", package, "authors")
        python = self._section("python")
        self._unknown(("python",), python, ("requires", "path", "django", "setup"))
        read = Manifest(
            self.text,
            name or "",
            version or "",
            self._entrypoint(package),
            self._dependencies(),
            tuple(self._strings("python", python, "requires")),
            self._python_path(python),
            self._django(python),
            self._setup(python),
            self._default_replicas(),
            tuple(sorted(self.warnings, key=lambda diagnostic: diagnostic.span)),
        )
        if self.errors:
            diagnostics = [diagnostic for error in self.errors for diagnostic in error.diagnostics]
            diagnostics = sorted(
                diagnostics + self.warnings, key=lambda diagnostic: diagnostic.span
            )
            raise ManifestError(str(self.errors[0]), diagnostics)
        return read

    def _report(
        self, path: Path, message: str, label: str, *helps: str, value: bool = False
    ) -> None:
        span = _span_of(self.text, path, value=value)
        self.errors.append(_error(self.text, span, message, label, *helps))

    def _unknown(self, table: Path, keys: Iterable[str], valid_keys: tuple[str, ...]) -> None:
        """Add a warning (W0008) for each unknown key."""
        for key in keys:
            if key in valid_keys:
                continue
            nearest = suggest(key, valid_keys)
            advice = (
                f"did you mean `{nearest}`?" if nearest else f"valid keys: {', '.join(valid_keys)}"
            )
            where = f"[{'.'.join(table)}]" if table else "the manifest"
            self._ignored("W0008", (*table, key), f"unknown key `{key}` in {where}", advice)

    def _ignored(self, code: str, path: Path, message: str, advice: str) -> None:
        """Add a warning for a key that has no effect."""
        span = _span_of(self.text, path, value=False) or Span(0, 1)
        label = "this key is ignored"
        self.warnings.append(
            Diagnostic(code, message, self.text, span, label, helps=[advice], severity="warning")
        )

    def _section(self, name: str) -> dict[str, Any]:
        section = self.document.get(name, {})
        if isinstance(section, dict):
            return section
        self._report(
            (name,), f"[{name}] must be a section", f"this is {_kind(section)}", value=True
        )
        return {}

    def _string(self, package: dict[str, Any], key: str) -> str | None:
        value = package.get(key)
        path = ("package", key)
        if isinstance(value, str):
            return value
        if value is not None:
            message = f"[package].{key} must be a string"
            self._report(
                path, message, f"this is {_kind(value)}", _quoting_hint(key, value), value=True
            )
        elif key in ("name", "version"):
            example = {"name": "shop", "version": "0.1.0"}[key]
            message = f"missing key [package].{key}"
            self._report(path, message, "missing from this section", f'write `{key} = "{example}"`')
        return None

    def _strings(self, section: str, table: dict[str, Any], key: str) -> list[str]:
        value = table.get(key, [])
        if isinstance(value, list) and all(isinstance(element, str) for element in value):
            return value
        message = f"[{section}].{key} must be a list of strings"
        path: Path = (section, key)
        help_ = f'write `{key} = ["…", "…"]`'
        if isinstance(value, list):
            at = next(at for at, element in enumerate(value) if not isinstance(element, str))
            path, value = (*path, str(at)), value[at]
        self._report(path, message, f"this is {_kind(value)}", help_, value=True)
        return []

    def _python_path(self, python: dict[str, Any]) -> tuple[str, ...]:
        directories = self._strings("python", python, "path")
        if any("\0" in directory for directory in directories):
            message = "[python].path contains a NUL character"
            self._report(("python", "path"), message, "invalid path", value=True)
        return tuple(directories)

    def _django(self, python: dict[str, Any]) -> str:
        module = python.get("django")
        if isinstance(module, str) and all(part.isidentifier() for part in module.split(".")):
            return module
        if module is not None:
            message = "[python].django must be the name of a settings module"
            help_ = 'write `django = "mysite.settings"`'
            self._report(("python", "django"), message, "not a module name", help_, value=True)
        return ""

    def _setup(self, python: dict[str, Any]) -> str:
        name = python.get("setup")
        if isinstance(name, str) and "." in name and all(map(str.isidentifier, name.split("."))):
            return name
        if name is not None:
            message = "[python].setup must be the dotted name of a Python function"
            help_ = 'write `setup = "tasks.set_up"`'
            self._report(("python", "setup"), message, "not a function name", help_, value=True)
        return ""

    def _default_replicas(self) -> int | None:
        """Return the only setting of `[cluster]`, and add a warning (W0024) for each other key."""
        cluster, name = self._section("cluster"), "default_replicas"
        for key in (key for key in cluster if key != name):
            is_typo = suggest(key, (name,)) is not None
            advice = f"did you mean `{name}`?" if is_typo else f"remove it; only `{name}` is read"
            self._ignored("W0024", ("cluster", key), f"`{key}` in [cluster] has no effect", advice)
        count = cluster.get(name)
        if count is None or (type(count) is int and 0 < count < 2**63):
            return count
        message = f"[cluster].{name} must be a positive integer"
        self._report(("cluster", name), message, "invalid count", f"write `{name} = 2`", value=True)
        return None

    def _entrypoint(self, package: dict[str, Any]) -> str | None:
        raw_path = package.get("entrypoint")
        if not isinstance(raw_path, str):
            return None
        problem, path = _normal_entrypoint(raw_path)
        if problem:
            message = f"[package].entrypoint {problem}"
            help_ = 'use a path inside the project, such as "lib/start.mpl"'
            self._report(("package", "entrypoint"), message, "invalid path", help_, value=True)
        return path

    # ------------------------------------------------------------ dependencies

    def _dependencies(self) -> tuple[Dependency, ...]:
        section = self._section("dependencies")
        dependencies = (self._dependency(name, section[name]) for name in sorted(section))
        return tuple(dependency for dependency in dependencies if dependency is not None)

    def _dependency(self, name: str, spec: object) -> Dependency | None:
        path = ("dependencies", name)
        if not is_name(name):
            message = f"`{name}` is not a valid package name"
            self._report(
                path, message, "invalid name", "names look like `shapes` or `owner/shapes`"
            )
            return None
        table = {"version": spec} if isinstance(spec, str) else spec
        kinds = [kind for kind in SOURCES if isinstance(table, dict) and kind in table]
        if not isinstance(table, dict) or len(kinds) != 1:
            message = f"dependency `{name}` must have exactly one of `version`, `git` and `path`"
            label = f"this has {' and '.join(kinds)}" if kinds else "no source specified"
            help_ = f'`{name} = {{ path = "../{name}" }}`, or with git = "https://…"'
            self._report(path, message, label, help_, value=True)
            return None
        kind = kinds[0]
        allowed = (kind, *REVISIONS) if kind == "git" else (kind,)
        self._unknown(path, table, allowed)
        for key in allowed:
            if not isinstance(table.get(key, ""), str) or not table.get(key, "x"):
                message = f"`{key}` of dependency `{name}` must be a non-empty string"
                label = f"this is {_kind(table[key])}"
                self._report((*path, key), message, label, value=True)
                return None
            value = table.get(key, "")
            if "\0" in value or (kind == "git" and value.startswith("-")):
                message = f"`{key}` of dependency `{name}` is invalid"
                label = "it starts with `-` or contains a NUL character"
                self._report((*path, key), message, label, value=True)
                return None
        if {"tag", "branch"} <= table.keys() and kind == "git":
            message = f"dependency `{name}` has both a tag and a branch"
            help_ = "use `tag` to pin a commit, or `branch` to follow new commits"
            self._report(
                (*path, "branch"), message, "`tag` and `branch` cannot be used together", help_
            )
            return None
        return self._validate_dependency(
            name, kind, table, path if isinstance(spec, str) else (*path, kind)
        )

    def _validate_dependency(
        self, name: str, kind: str, table: dict[str, str], path: Path
    ) -> Dependency | None:
        """Return the dependency, or report an invalid version or commit hash and return None."""
        if kind == "version" and not is_version(table[kind]):
            message = f"`{table[kind]}` is not a valid version"
            help_ = 'versions are exact, such as "1.2.0"; ranges are not supported'
            self._report(path, message, "expected an exact version", help_, value=True)
            return None
        keys = REVISIONS if kind == "git" else ()
        revision = next(((key, table[key]) for key in keys if key in table), None)
        if revision is not None and revision[0] == "rev" and not is_commit(revision[1]):
            message = f"`{revision[1]}` is not a full commit hash"
            help_ = "run `git rev-parse HEAD` to get the hash, or use `tag` or `branch`"
            self._report((*path[:-1], "rev"), message, "expected 40 hex digits", help_, value=True)
            return None
        return Dependency(name, kind, table[kind], revision)


def _normal_entrypoint(text: str) -> tuple[str, str]:
    """Return the rule that an entrypoint violates ("" if it is valid), and its normalized path."""
    text = text.strip()
    if not text:
        return "must not be blank", text
    if text.startswith(("/", "\\")) or text[1:2] == ":":
        return "must be project-root-relative", text
    segments = [s for s in text.replace("\\", "/").split("/") if s not in ("", ".")]
    if ".." in segments:
        return "must stay within the project root", text
    if not text.endswith(".mpl"):
        return "must end with .mpl", text
    return "", "/".join(segments)


def _quoting_hint(key: str, value: object) -> str:
    plain = isinstance(value, int | float) and not isinstance(value, bool)
    return f'write `{key} = "{value if plain else "…"}"`'


def _kind(value: object) -> str:
    """Describe the type of a TOML value for a message, as in "a string"."""
    if isinstance(value, str):
        return "a string" if value else "an empty string"
    if isinstance(value, bool):
        return "a boolean"
    if isinstance(value, int | float):
        return "a number"
    if isinstance(value, dict):
        return "a table"
    return "a list" if isinstance(value, list) else "a date or time"
