"""Static files: media types, file responses and the route that serves a directory.

Files are read in threads, so a slow disk delays only the request that needs the file.
"""

import gzip
import mimetypes
import os
import stat
import sys
from collections.abc import Generator
from contextlib import ExitStack
from copy import copy
from io import FileIO
from typing import Any, BinaryIO, Final
from urllib.parse import quote, unquote_to_bytes

from meshrt.library.functions import parks
from meshrt.process.scheduling.thread_offload import in_pool, thread_resources
from meshrt.system.descriptors import is_exhausted
from meshrt.system.offload import OFFLOAD
from meshrt.system.platforms import require_posix
from meshrt.web.http.file_versions import Version, version_of
from meshrt.web.http.preconditions import Validators, evaluate, select_range
from meshrt.web.http.response import Deferred, Fields, Response
from meshrt.web.http.response_writer import GZIP, REVALIDATE, VARY, plain, start_of
from meshrt.web.http.targets import DELIMITERS, canonical_path
lazy from meshrt.process.core.process import Process
lazy from meshrt.web.http.connection import HttpConnection
lazy from meshrt.web.http.request_parser import Request

# The number of bytes to read at a time.
_CHUNK_SIZE: Final = 1 << 18

# Without O_NONBLOCK, opening a named pipe that has no writer would block.
_READ: Final = os.O_RDONLY | getattr(os, "O_NONBLOCK", 0)

# The media types that are compressed.
TEXTS: Final = ("text/", "application/json", "image/svg+xml")

_MAX_COMPRESSED_SIZE: Final = 4 << 20
"""The size of a file that `HTTP.compress` compresses.

Limit (web, bytes): The server sends a larger file uncompressed.
"""

# The header fields that do not apply to a response without the file.
_FILE_FIELDS: Final = ("content-type", "content-disposition", "content-encoding")

# The only public name that starts with a dot (RFC 8615), and its files that must be typed as JSON.
_WELL_KNOWN: Final = ".well-known"
_WELL_KNOWN_JSON: Final = (
    "apple-app-site-association",
    "oauth-authorization-server",
    "openid-configuration",
)

# Media types that browsers need and that some systems do not define.
_TYPES: Final = mimetypes.MimeTypes()
for _type, _extension in (
    ("text/javascript", ".js"),
    ("text/javascript", ".mjs"),
    ("application/wasm", ".wasm"),
    ("image/webp", ".webp"),
    ("image/avif", ".avif"),
    ("font/woff2", ".woff2"),
    ("text/markdown", ".md"),
    ("application/manifest+json", ".webmanifest"),
):
    _TYPES.add_type(_type, _extension)


def content_type(path: str) -> str:
    """Return the `Content-Type` for a file, based on its extension or its well-known name."""
    if os.path.basename(path) in _WELL_KNOWN_JSON:
        path += ".json"
    media_type, coding = _TYPES.guess_type(path)
    if media_type is None or coding is not None:
        return "application/octet-stream"
    return f"{media_type}; charset=utf-8" if media_type.startswith(TEXTS) else media_type


class FileResponse(Deferred):
    """A response whose body is the file at `path`.

    If `root` is given, `path` is a resolved path inside that directory, and no symbolic link
    below `root` is followed when the file is opened. `version` is the result of `_version_of`, if
    the caller already has it.
    """

    __slots__ = ("_packed", "_path", "_request", "_root", "_version")

    def __init__(
        self, path: str, root: str | None = None, version: Version | int | None = None
    ) -> None:
        super().__init__(200, "", ())
        self._path = path
        self._root = root
        self._version = version
        self._packed = False
        self._request: Request | None = None

    def mesh_contents(self) -> dict[str, Any]:
        """Return the parts that a snapshot shows."""
        return {"path": self._path, "headers": self.fields, "compressed": self._packed}

    def with_compression(self, is_accepted: bool) -> Response:
        """Return a copy that compresses the file, if it is text and the client accepts gzip."""
        if not content_type(self._path).startswith(TEXTS):
            return self
        response = copy(self)
        response.fields = (*self.fields, VARY)
        response._packed = is_accepted
        return response

    @parks
    def for_request(self, request: Request) -> Response:
        response = copy(self)
        if response._request is None and response._version is None:
            response._version = OFFLOAD.wait(_version_of, self._path, self._root)
        response._request = request
        response.status = response.preview().status
        return response

    def preview(self) -> Response:
        if self._request is None or self._version is None:
            return self
        if isinstance(self._version, int):
            return self._failure(self._version)
        return self._select(self._request, self._version)[0]

    def _failure(self, status: int) -> Response:
        # The program's fields may allow caching, which would make a temporary failure last.
        dropped = () if status == 404 else ("cache-control", "expires")
        return plain(status, _without(self.fields, *_FILE_FIELDS, *dropped))

    def follow(
        self, me: Process, connection: HttpConnection, request: Request
    ) -> Generator[Any, Any, object]:
        """Send the requested part of the file, or an error if the file cannot be opened."""
        with thread_resources(me) as opened:
            return (yield from self._respond(me, connection, request, opened))

    def _respond(
        self, me: Process, connection: HttpConnection, request: Request, opened: ExitStack
    ) -> Generator[Any, Any, bool]:
        """Do the work of `follow`, and leave it to `opened` to close the file."""

        def open_file() -> tuple[BinaryIO, Version]:
            file, version = _open(self._path, self._root)
            return opened.enter_context(file), version

        try:
            file, version = yield from in_pool(me, open_file)
        except (OSError, ValueError) as error:
            connection.respond(request, self._failure(_status_of(error)))
            return False
        response, part = self._select(request, version)
        if part is None:
            if response.status == 200:
                response.body = yield from in_pool(me, _pack, file)
            connection.respond(request, response)
            return False
        first, end = part
        connection.send(start_of(response, request, f"Content-Length: {end - first}"))
        if request.head.method != "HEAD":
            yield from self._send(me, connection, file, first, end)
        return connection.closed

    def _select(
        self, request: Request, version: Version
    ) -> tuple[Response, tuple[int, int] | None]:
        """Return the response without its body, and the start and end offsets of the part to send.

        There are no offsets if the response has no body, or if the body is the compressed file.
        """
        size = version.size
        packed = self._packed and size <= _MAX_COMPRESSED_SIZE
        fields = self._with_defaults(version, packed)
        values = {name.lower(): value for name, value in fields}
        validators = Validators(values["etag"], values.get("last-modified", ""))
        status = evaluate(request.head, validators)
        if status == 304:
            return Response(304, "", _without(fields, *_FILE_FIELDS)), None
        if status == 412:
            return self._failure(412), None
        if packed:
            return Response(200, "", (*fields, GZIP)), None
        part = select_range(request.head, size, validators)
        if part is None:
            covered = ("Content-Range", f"bytes */{size}")
            return Response(416, "", (covered, *self._failure(416).fields)), None
        if part == (0, size):
            return Response(200, "", fields), part
        covered = ("Content-Range", f"bytes {part[0]}-{part[1] - 1}/{size}")
        return Response(206, "", (*fields, covered)), part

    def _with_defaults(self, version: Version, packed: bool) -> Fields:
        """Return the program's fields, and the default of each field that it has not set."""
        own = [name.lower() for name, _ in self.fields]
        defaults = (
            ("Content-Type", content_type(self._path)),
            *([("Last-Modified", version.date)] if version.date else []),
            # Byte ranges refer to one representation, so the compressed file needs its own ETag.
            ("ETag", f'"{version.digest}{"-gzip" if packed else ""}"'),
            ("Accept-Ranges", "bytes"),
            *([] if "expires" in own else [REVALIDATE]),
        )
        return (*_without(defaults, *own), *self.fields)

    def _send(
        self, me: Process, connection: HttpConnection, file: BinaryIO, first: int, end: int
    ) -> Generator[Any, Any]:
        while first < end and not connection.closed:
            size = min(_CHUNK_SIZE, end - first)
            data = yield from in_pool(me, _read, file, first, size)
            if not data:
                # The file was truncated. Closing shows the client that the body is incomplete.
                connection.close()
                return
            first += len(data)
            connection.send(data)
            yield from connection.wait_flushed(me)


def _without(fields: Fields, *names: str) -> Fields:
    return tuple(field for field in fields if field[0].lower() not in names)


def _open(path: str, root: str | None) -> tuple[BinaryIO, Version]:
    """Open a regular file, and return it with its version.

    Raises:
        OSError: The file cannot be opened, or `root` is given and the path below it has a link.
        ValueError: The path does not name a regular file.
    """
    descriptor = os.open(path, _READ) if root is None else _open_below(root, path)
    try:
        if not stat.S_ISREG(os.fstat(descriptor).st_mode):
            raise ValueError("not a regular file")
        version = version_of(FileIO(descriptor, closefd=False))
    except OSError, ValueError:
        os.close(descriptor)
        raise
    return FileIO(descriptor), version


def _version_of(path: str, root: str | None) -> Version | int:
    """Return the version that `_open` finds, or a status if it fails."""
    try:
        file, version = _open(path, root)
    except (OSError, ValueError) as error:
        return _status_of(error)
    file.close()
    return version


def _status_of(error: Exception) -> int:
    """Return the HTTP status for a file that cannot be opened."""
    return 503 if is_exhausted(error) else 404


def _open_below(root: str, path: str) -> int:
    """Return a file descriptor for `path`, following no symbolic link below `root`.

    The path had no links when it was resolved, but a user who can write to the directory may have
    replaced a component since then.
    """
    if sys.platform == "win32":
        raise AssertionError("`Folder` rejects Windows")
    # O_PATH (Linux) does not need permission to list the directory.
    search = os.O_DIRECTORY | getattr(os, "O_PATH", os.O_RDONLY)
    *directories, name = os.path.relpath(path, root).split(os.sep)
    parent = os.open(root, search)
    try:
        for directory in directories:
            child = os.open(directory, search | os.O_NOFOLLOW, dir_fd=parent)
            os.close(parent)
            parent = child
        return os.open(name, _READ | os.O_NOFOLLOW, dir_fd=parent)
    finally:
        os.close(parent)


def _pack(file: BinaryIO) -> bytes:
    file.seek(0)
    return gzip.compress(file.read(), 5)


def _read(file: BinaryIO, at: int, size: int) -> bytes:
    file.seek(at)
    return file.read(size)


class Folder:
    """The route handler that serves the files in a directory, and `index.html` for directories."""

    def __init__(self, prefix: str, folder: str) -> None:
        # Windows cannot open a path without following links, and has aliases such as `GIT~1`.
        require_posix("`HTTP.static`")
        self._prefix = canonical_path(prefix).rstrip("/")
        self._folder = folder
        self._path = os.path.join(os.getcwd(), folder)

    def mesh_contents(self) -> dict[str, Any]:
        """Return the parts that a snapshot shows."""
        # The resolved path would differ between checkouts.
        return {"path": self._folder}

    def handle_request(self, me: Process, request: Request) -> Generator[Any, Any, Response]:
        """Return the requested file, a redirect that adds the slash of a directory, or 404."""
        below = request.head.path.removeprefix(self._prefix)
        if "%2F" in below:
            # Middleware that guards `/private/` does not recognize `/private%2Fx`.
            return plain(404)
        try:
            name = unquote_to_bytes(below.lstrip("/")).decode()
        except UnicodeDecodeError:
            return plain(404)
        parts = name.split("/")
        # Never serve dotfiles, which often contain configuration or secrets.
        checked = parts[1:] if parts[0] == _WELL_KNOWN else parts
        if "\0" in name or "\\" in name or any(part.startswith(".") for part in checked):
            return plain(404)
        resolved_file = yield from in_pool(me, self._find, parts)
        if resolved_file is None:
            return plain(404)
        response: Response = resolved_file[0]
        is_index = resolved_file[1]
        head = request.head
        if is_index and not head.path.endswith("/"):
            # Relative links in the page must resolve against its directory.
            target = f"{head.path}/?{head.query}" if head.query else f"{head.path}/"
            return Response(301, "", (("Location", quote(target, safe=f"{DELIMITERS}/?%")),))
        return response

    def _find(self, parts: list[str]) -> tuple[Response, bool] | None:
        """Return the response for the requested file, and whether it is a directory's index.

        Return None if there is no such file, or if a symbolic link leads out of the root.
        """
        # A deployment may point a link such as `current` at another release.
        root = os.path.realpath(self._path)
        requested = os.path.join(root, *parts)
        is_index = os.path.isdir(requested)
        if is_index:
            requested = os.path.join(requested, "index.html")
        path = os.path.realpath(requested)
        # `realpath` drops a trailing slash, so `isfile` checks the path as it was requested.
        if os.path.commonpath((path, root)) != root or not os.path.isfile(requested):
            return None
        return FileResponse(path, root, _version_of(path, root)), is_index
