"""The editor's open documents and the projects that they belong to."""

import os
import sys
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import PureWindowsPath
from urllib.parse import quote, unquote, urlsplit

from meshc.confinement import find_files
from meshc.discovery import TEST_SUFFIX, InputFile, Inputs, ProjectError, discover, project_root
from meshc.modules.support_files import support_files
from meshc.source import Source
from meshc.tools.ide.workspace import Analysis, Workspace
from meshc.tools.lsp.positions import UTF_16, Positions
from meshc.tools.lsp.protocol import INVALID_PARAMS, ResponseError
from meshrt.system.decoding import decode_lines
lazy from meshc.tools.lsp.live_node_info import LiveNodeInfo


def path_of(uri: str) -> str:
    """Return the path of a `file:` URI. Any other URI is returned unchanged."""
    parts = urlsplit(uri)
    if parts.scheme != "file":
        return uri
    path = unquote(parts.path)
    if sys.platform == "win32":
        path = f"//{parts.netloc}{path}" if parts.netloc else path.removeprefix("/")
        # Editors differ in the case of the drive letter, and a path identifies a document.
        return str(PureWindowsPath(path[:1].upper() + path[1:]))
    return path


def _uri_of(path: str) -> str:
    return PureWindowsPath(path).as_uri() if sys.platform == "win32" else f"file://{quote(path)}"


def _root(path: str) -> str | None:
    """Return the root of a file's project, or None. A document without a path has no project."""
    return project_root(os.path.dirname(path)) if os.path.isabs(path) else None


@dataclass(slots=True)
class Document:
    """An open document, including unsaved changes."""

    uri: str
    path: str
    version: int | None
    text: str
    changed: int = 0


@dataclass(slots=True, eq=False)
class Project:
    """A workspace, with any error from loading it. `root` is empty for a standalone file."""

    root: str
    workspace: Workspace
    problem: str | None = None
    has_tests: bool = False

    def relative(self, path: str) -> str:
        return os.path.relpath(path, self.root).replace(os.sep, "/") if self.root else path


@dataclass(slots=True, eq=False)
class View:
    """The context of a request: one module with its project, analysis and position converter."""

    projects: Projects
    project: Project
    analysis: Analysis
    positions: Positions

    @property
    def text(self) -> str:
        return self.positions.text

    @property
    def uri(self) -> str:
        return self.projects.uri_of(self.analysis.source)

    def modules(self) -> list[View]:
        """Return this view of a file's own module, and a view of each of its module blocks."""
        blocks = self.project.workspace.blocks(self.analysis)
        return [self, *(replace(self, analysis=block) for block in blocks)]

    def at(self, offset: int) -> View:
        """Return the view of the module block around `offset`, or else this view of its file."""
        for view in self.modules():
            block = view.analysis.module.block
            if block is not None and block.contains(offset):
                return view
        return self


class Projects:
    """The open documents and their projects, which are loaded once and cached by root directory.

    `encoding` is the negotiated position encoding. Each workspace gets `checkpoint`.
    """

    def __init__(
        self, encoding: str = UTF_16, checkpoint: Callable[[], None] = lambda: None
    ) -> None:
        self._checkpoint = checkpoint
        self.encoding = encoding
        self.open: dict[str, Document] = {}
        self.node_info: LiveNodeInfo | None = None
        self._projects: dict[str, Project] = {}
        self._changes = 0
        self._positions: dict[str, Positions] = {}

    # ------------------------------------------------------------ documents

    def open_document(self, uri: str, version: int | None, text: str) -> None:
        """Add a document that the editor has opened, or replace it after a change."""
        path = path_of(uri)
        self._changes += 1
        self.open[path] = Document(uri, path, version, text, self._changes)
        self._put(path, text)

    def close_document(self, uri: str) -> None:
        """Close a document, and revert to the file's contents on disk."""
        path = path_of(uri)
        self.open.pop(path, None)
        project = self.project(path)
        try:
            with open(path, "rb") as file:
                self._put(path, decode_lines(file.read(), "replace"))
        except OSError:
            project.workspace.remove(project.relative(path))
            if not project.root:
                self._projects.pop(path, None)

    def reload(self) -> None:
        """Discard the cached projects after a change on disk. They are reloaded on demand."""
        self._projects = {}
        for document in self.open.values():
            self._put(document.path, document.text)

    def _put(self, path: str, text: str) -> None:
        project = self.project(path)
        project.workspace.change(project.relative(path), path, text)

    # ------------------------------------------------------------ a running node

    def configure_node(self, node: object, cookie_file: object) -> None:
        """Apply the editor's settings for the node to query and its cookie file. Both are
        optional.
        """
        if self.node_info is not None:
            self.node_info.close()
            self.node_info = None
        if isinstance(node, str) and node:
            self.node_info = LiveNodeInfo(node, cookie_file if isinstance(cookie_file, str) else "")

    # ------------------------------------------------------------ projects

    def project(self, path: str) -> Project:
        """Return the project of a file, which need not exist on disk yet.

        A file outside any project gets a standalone project.
        """
        root = _root(path)
        key = root or path
        project = self._projects.get(key)
        if project is None:
            project = self._projects[key] = (
                self._read(root) if root else self._standalone_project(path)
            )
            project.workspace.checkpoint = self._checkpoint
            for document in self.open.values():
                if document.path != path and self._key(document.path) == key:
                    relative = project.relative(document.path)
                    project.workspace.change(relative, document.path, document.text)
        return project

    def _key(self, path: str) -> str:
        return _root(path) or path

    def _standalone_project(self, path: str) -> Project:
        return Project("", Workspace(Inputs(path, True, None, [InputFile(path, path, b"")])))

    def _read(self, root: str) -> Project:
        try:
            inputs = discover(root)
            inputs.files += support_files(root)
            return Project(root, Workspace(inputs))
        except ProjectError as problem:
            error_message = str(problem)
        try:
            return Project(root, Workspace(discover(root, packages=False)), error_message)
        except ProjectError:
            return Project(root, Workspace(Inputs(root, False, None, [])), error_message)

    def with_tests(self, project: Project) -> None:
        """Add the project's test files, which requests such as a rename must cover too.

        Raises ResponseError if they cannot be listed.
        """
        if project.has_tests or not project.root:
            return
        try:
            test_files = find_files(project.root, TEST_SUFFIX)
        except ProjectError as problem:
            raise ResponseError(str(problem), INVALID_PARAMS) from None
        project.has_tests = True
        loaded_files = set(project.workspace.files)
        for relative in map("/".join, test_files):
            if relative not in loaded_files:
                path = os.path.join(project.root, *relative.split("/"))
                with open(path, "rb") as file:
                    text = decode_lines(file.read(), "replace")
                project.workspace.change(relative, path, text)

    def all(self) -> list[Project]:
        """Return all loaded projects."""
        return list(self._projects.values())

    # ------------------------------------------------------------ views

    def view(self, uri: str) -> View:
        """Return the view of a file. Raises ResponseError if it is missing or in no program."""
        path = path_of(uri)
        if path not in self.open and not os.path.isfile(path):
            raise ResponseError(f"file not found: {path}", INVALID_PARAMS)
        project = self.project(path)
        relative = project.relative(path)
        if project.workspace.text(relative) is None:
            with open(path, "rb") as file:
                self._put(path, decode_lines(file.read(), "replace"))
        analysis = project.workspace.analysis(relative)
        if analysis is None:
            raise ResponseError(f"{path} is not part of any program", INVALID_PARAMS)
        return View(self, project, analysis, self.positions(analysis.source))

    def positions(self, source: Source) -> Positions:
        """Return the cached position converter for a source file."""
        converter = self._positions.get(source.path)
        if converter is None or converter.text is not source.text:
            converter = self._positions[source.path] = Positions(source.text, self.encoding)
        return converter

    def uri_of(self, source: Source) -> str:
        """Return the URI of a file, using the editor's spelling if the file is open."""
        document = self.open.get(source.path)
        return document.uri if document is not None else _uri_of(source.path)

    def location(self, source: Source, span: tuple[int, int]) -> dict[str, object]:
        """Convert a span to an LSP location."""
        return {"uri": self.uri_of(source), "range": self.positions(source).range(span)}
