"""Package registry: a directory of archives, which any web server can serve.

Each package has a directory with its name. It holds `VERSION.tar.gz` for every version, and their
checksums in `SHA256SUMS`, in the format of `sha256sum`.
"""

import hashlib
import os
from base64 import b64encode
from contextlib import ExitStack
from http.client import HTTPException
from typing import Any
from urllib.error import HTTPError, URLError
from urllib.parse import unquote_to_bytes, urlsplit
from urllib.request import HTTPRedirectHandler, HTTPSHandler, Request, build_opener

from meshc import ProjectError
from meshc.confinement import readable, writable
from meshc.discovery import MANIFEST, discover
from meshc.manifest.graph import Requirement, manifest_in
from meshc.manifest.lock import LOCK, Locked
from meshc.manifest.schema import is_name, is_version
from meshc.tools.packages.archive import MAX_BYTES, pack, unpack
from meshc.tools.packages.contents import InvalidPackage, install, is_intact, scratch_directory
from meshrt.system.atomic_files import replacing
from meshrt.system.decoding import decode_lines
from meshrt.system.redaction import redact_url
from meshrt.system.settings import REGISTRY
lazy from meshrt.web.client.errors import RequestError
lazy from meshrt.web.client.trust import client_context

SUMS = "SHA256SUMS"
ARCHIVE = ".tar.gz"
TIMEOUT_SECONDS = 30.0
"""The wait for a package registry to accept a connection or to send more data.

Limit (tools, seconds): `meshc deps` fails.
"""


def publish(directory: str, registry: str) -> str:
    """Add the project in `directory` to the registry directory, and return the archive's path.

    The archive holds the manifest and the modules, without tests and dependencies. Raises
    ProjectError if others could not use the package, or if the version exists.
    """
    manifest = manifest_in(directory)
    if manifest is None:
        raise ProjectError(f"no {MANIFEST} found in '{directory}'")
    if not is_name(manifest.name) or not is_version(manifest.version):
        raise ProjectError(
            f"'{manifest.name}' {manifest.version} cannot be published: "
            "names look like `shapes` or `owner/shapes`, versions like 1.2.0"
        )
    for dependency in manifest.dependencies:
        if dependency.kind == "path":
            message = f"a published package cannot have the path dependency `{dependency.name}`"
            raise manifest.dependency_error(
                dependency.name, message, "publish it and depend on its version"
            )
        if redact_url(dependency.source) != dependency.source:
            message = f"publishing would reveal the credentials in the URL of `{dependency.name}`"
            raise manifest.dependency_error(
                dependency.name, message, "use a git credential helper instead"
            )
    path = writable(registry, manifest.name, f"{manifest.version}{ARCHIVE}")
    sums_path = writable(registry, manifest.name, SUMS)
    if os.path.exists(path):
        raise ProjectError(f"'{path}' already exists: a published version cannot be replaced")
    inputs = discover(directory, packages=False)
    assert inputs.manifest is not None
    data = pack({file.relative: file.data for file in inputs.files} | {MANIFEST: inputs.manifest})
    try:
        unpack(data)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with ExitStack() as undo:
            with open(path, "xb") as file:
                # An incomplete version could be neither fetched nor published again.
                undo.callback(os.remove, path)
                file.write(data)
            with open(sums_path, "a", encoding="utf-8") as sums:
                sums.write(f"{_checksum(data)}  {os.path.basename(path)}\n")
            undo.pop_all()
    except InvalidPackage as error:
        raise ProjectError(f"the package `{manifest.name}` cannot be published: {error}") from None
    except OSError as error:
        raise ProjectError(f"Failed to write '{path}': {error.strerror or error}") from None
    return path


def fetch_release(
    wish: Requirement, root: str, directory: str, locked: Locked | None, registry: str | None
) -> Locked:
    """Download a published version, install it in `directory` and return its lock entry.

    Args:
        wish: The dependency.
        root: The project's directory.
        directory: The destination, which the caller has checked with `writable`.
        locked: The lock entry for this version, if any. The archive must have its checksum.
        registry: A directory or its URL. The source in `locked` is used only if this is None.

    Raises:
        ProjectError: The archive is unavailable or has the wrong checksum.
        InvalidPackage: The archive is damaged, unsafe or too large.
        OSError: The files cannot be written.
    """
    name, version = wish.dependency.name, wish.dependency.source
    path = f"{name}/{version}{ARCHIVE}"
    if registry:
        checksum = _published_checksum(wish, registry)
        if locked is not None and locked.sha256 != checksum:
            raise wish.dependency_error(
                f"{LOCK} and the registry have different checksums for `{name}` {version}",
                f"the registry is {registry}",
                f"either {LOCK} was edited, or the package was replaced or is in another registry",
                f"to accept this registry's package, delete the entry for `{name}` from {LOCK}",
            )
        if locked is None:
            source = f"{_public_location(registry)}/{path}"
            locked = Locked(name, version, source, version, None, checksum)
    elif locked is not None and locked.source.endswith(f"/{path}"):
        registry = locked.source.removesuffix(path)
    else:
        message = f"no registry is configured for `{name}`"
        help_ = f"run `meshc deps --registry URL` or set {REGISTRY} to a URL or a directory"
        raise wish.dependency_error(message, "this dependency needs a registry", help_)
    data = _read(wish, registry, path)
    if _checksum(data) != locked.sha256:
        message = f"the archive of `{name}` {version} does not match the published checksum"
        raise wish.dependency_error(message, "checksum mismatch", f"it came from {registry}")
    files = unpack(data)
    with scratch_directory(root) as scratch, replacing(directory + ARCHIVE, scratch) as saved:
        with open(saved, "xb") as file:
            file.write(data)
        install(files, directory, scratch)
    return locked


def restore_release(root: str, directory: str, locked: Locked) -> bool | None:
    """Undo any changes to an installed package, from the archive that is kept beside it.

    Returns whether files had changed, or None if that archive is not the locked one and the package
    must be fetched. The arguments and errors are those of `fetch_release`.
    """
    path = writable(*os.path.split(directory + ARCHIVE))
    if not os.path.isfile(path):
        return None
    with open(path, "rb") as file:
        data = file.read(MAX_BYTES + 1)
    if _checksum(data) != locked.sha256:
        return None
    files = unpack(data)
    if is_intact(files, directory):
        return False
    with scratch_directory(root) as scratch:
        install(files, directory, scratch)
    return True


def without_credentials(location: str) -> str:
    """Return a URL without its `user:password@`. A path is returned unchanged."""
    scheme, separator, rest = location.partition("://")
    authority, slash, path = rest.partition("/")
    return scheme + separator + authority.rpartition("@")[2] + slash + path


def _public_location(registry: str) -> str:
    """Return the location of a registry as the lock file records it."""
    location = without_credentials(registry) if "://" in registry else os.path.abspath(registry)
    return location.rstrip("/")


def _checksum(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def _published_checksum(wish: Requirement, registry: str) -> str:
    name, version = wish.dependency.name, wish.dependency.source
    sums = decode_lines(_read(wish, registry, f"{name}/{SUMS}"), "replace")
    checksums = {
        file.removesuffix(ARCHIVE): checksum
        for checksum, _, file in (line.partition("  ") for line in sums.splitlines())
    }
    if version not in checksums:
        message = f"`{name}` has no version {version}"
        raise wish.dependency_error(
            message, "not published", f"the available versions are {', '.join(checksums)}"
        )
    return checksums[version]


def _read(wish: Requirement, registry: str, path: str) -> bytes:
    """Return the file at the relative `path` in a registry. Raises ProjectError."""
    place = f"{registry.rstrip('/')}/{path}"
    try:
        if "://" in registry:
            data = _download(place)
        else:
            with open(readable(registry, path), "rb") as file:
                data = file.read(MAX_BYTES + 1)
    except (OSError, ValueError, HTTPException, RequestError) as error:
        reason = error.reason if isinstance(error, URLError) else getattr(error, "strerror", None)
        message = f"the package `{wish.dependency.name}` cannot be fetched: {reason or error}"
        raise wish.dependency_error(message, "this package", f"it should be at {place}") from None
    if len(data) > MAX_BYTES:
        raise wish.dependency_error(f"'{place}' is too large", f"the limit is {MAX_BYTES} bytes")
    return data


def _download(url: str) -> bytes:
    """Return at most `MAX_BYTES + 1` bytes from a URL.

    Credentials in the URL are sent as Basic authentication (RFC 7617), but not after a redirect.
    """
    try:
        parts = urlsplit(url)
        is_valid = parts.scheme in ("http", "https") and parts.port != 0
    except ValueError:
        # The exception may quote a part of the password.
        is_valid = False
    if not is_valid or "?" in url or "#" in url:
        raise ValueError(
            "the registry must be an http or https URL without a query; "
            "percent-encode special characters in a password"
        )
    request = Request(without_credentials(url))
    if parts.username is not None:
        credentials = unquote_to_bytes(f"{parts.username}:{parts.password or ''}")
        request.add_unredirected_header("Authorization", f"Basic {b64encode(credentials).decode()}")
    opener = build_opener(_SafeRedirects, HTTPSHandler(context=client_context()))
    try:
        with opener.open(request, timeout=TIMEOUT_SECONDS) as response:
            data: bytes = response.read(MAX_BYTES + 1)
    except HTTPError as error:
        # The exception is also the response, whose connection is still open.
        error.close()
        raise
    return data


class _SafeRedirects(HTTPRedirectHandler):
    """Redirect handler that never drops TLS and never reads the body of a redirect."""

    def redirect_request(
        self, req: Request, fp: Any, code: int, msg: str, headers: Any, newurl: str
    ) -> Request | None:
        # urllib would read the body, without a size limit.
        fp.close()
        if urlsplit(newurl).scheme not in ("https", req.type):
            raise URLError(f"the registry redirects to the insecure URL {newurl}")
        return super().redirect_request(req, fp, code, msg, headers, newurl)
