"""Published packages: a directory of archives, which any web server can offer.

Each package has a folder by its name, with `VERSION.tar.gz` for every version and `SHA256SUMS`, a
list of them as `sha256sum` writes and checks it.
"""

from __future__ import annotations

import gzip
import hashlib
import io
import os
import shutil
import tarfile
import zlib
from collections.abc import Iterator
from http.client import HTTPException
from urllib.error import URLError
from urllib.request import urlopen

from meshc import ProjectError
from meshc.discovery import MANIFEST, discover
from meshc.manifest.graph import Requirement, manifest_in
from meshc.manifest.lock import Locked
from meshc.manifest.schema import is_name, is_version

SUMS = "SHA256SUMS"
ARCHIVE = ".tar.gz"
LARGEST = 50_000_000
PATIENCE = 30.0
SETTING = "MESH_REGISTRY"


def publish(directory: str, registry: str) -> str:
    """Put the project in `directory` among the packages of a registry, which is a directory; gives
    the path of the archive. Raises ProjectError for one that others could not use, and for a
    version that is there."""
    manifest = manifest_in(directory)
    if manifest is None:
        raise ProjectError(f"there is no {MANIFEST} in '{directory}'")
    if not is_name(manifest.name) or not is_version(manifest.version):
        raise ProjectError(
            f"'{manifest.name}' {manifest.version} cannot be published: "
            "names look like `shapes` or `owner/shapes`, versions like 1.2.0"
        )
    for dependency in manifest.dependencies:
        if dependency.kind == "path":
            message = f"others do not have the directory of `{dependency.name}`"
            raise manifest.refusal(dependency.name, message, "publish it, and name its version")
    folder = os.path.join(registry, manifest.name)
    path = os.path.join(folder, f"{manifest.version}{ARCHIVE}")
    if os.path.exists(path):
        raise ProjectError(f"'{path}' exists: a version is published once")
    data = archive(directory)
    try:
        os.makedirs(folder, exist_ok=True)
        with open(path, "xb") as file:
            file.write(data)
        with open(os.path.join(folder, SUMS), "a", encoding="utf-8") as sums:
            sums.write(f"{hashlib.sha256(data).hexdigest()}  {os.path.basename(path)}\n")
    except OSError as error:
        raise ProjectError(f"Failed to write '{path}': {error.strerror or error}") from None
    return path


def archive(directory: str) -> bytes:
    """The manifest and all modules of a project, without tests and packages. The same files give
    the same bytes."""
    packed = io.BytesIO()
    files = {file.relative: file.data for file in discover(directory, packages=False).files}
    with open(os.path.join(directory, MANIFEST), "rb") as manifest:
        files[MANIFEST] = manifest.read()
    with (
        gzip.GzipFile("", "wb", fileobj=packed, mtime=0) as compressed,
        tarfile.open(fileobj=compressed, mode="w") as tar,
    ):
        for name in sorted(files):
            member = tarfile.TarInfo(name)
            member.size = len(files[name])
            tar.addfile(member, io.BytesIO(files[name]))
    return packed.getvalue()


def fetch(wish: Requirement, directory: str, locked: Locked | None, registry: str | None) -> Locked:
    """Install the version that a dependency names in `directory`, from where it was locked or else
    from a registry: a directory or the URL of one. Raises ProjectError if it cannot be had, or is
    not what was published."""
    name, version = wish.dependency.name, wish.dependency.source
    if locked is None or locked.revision != version or locked.sha256 is None:
        if not registry:
            message = f"it is not said where `{name}` is published"
            help_ = f"`meshc deps --registry URL` or {SETTING}: a directory, or the URL of one"
            raise wish.refusal(message, "this is a published version", help_)
        sums = _read(wish, f"{registry.rstrip('/')}/{name}/{SUMS}").decode("utf-8", "replace")
        known = {
            file.removesuffix(ARCHIVE): sum_
            for sum_, _, file in (line.partition("  ") for line in sums.splitlines())
        }
        if version not in known:
            message = f"`{name}` has no version {version}"
            raise wish.refusal(message, "not published", f"there are {', '.join(known)}")
        source = f"{registry.rstrip('/')}/{name}/{version}{ARCHIVE}"
        if "://" not in source:
            source = os.path.abspath(source)
        locked = Locked(name, version, source, version, None, known[version])
    data = _kept(directory, locked) or _read(wish, locked.source)
    if hashlib.sha256(data).hexdigest() != locked.sha256:
        message = f"the archive of `{name}` {version} is not what was published"
        raise wish.refusal(message, "its checksum is another one", f"it came from {locked.source}")
    _unpack(wish, data, directory)
    return locked


def is_installed(directory: str, locked: Locked) -> bool:
    """Whether a package is in `directory` as it was published: no file is changed, lacks, or was
    added."""
    data = _kept(directory, locked)
    if data is None:
        return False
    there = {
        os.path.relpath(os.path.join(folder, name), directory).replace(os.sep, "/")
        for folder, _, names in os.walk(directory)
        for name in names
    }
    for name, content in _members(data):
        if name not in there:
            return False
        there.remove(name)
        with open(os.path.join(directory, name), "rb") as file:
            if file.read() != content:
                return False
    return not there


def _kept(directory: str, locked: Locked) -> bytes | None:
    """The archive from which a directory was unpacked, if it is still there."""
    try:
        with open(directory + ARCHIVE, "rb") as file:
            data = file.read()
    except OSError:
        return None
    return data if hashlib.sha256(data).hexdigest() == locked.sha256 else None


def _read(wish: Requirement, place: str) -> bytes:
    """What is at a URL or path."""
    try:
        if place.startswith(("http://", "https://")):
            with urlopen(place, timeout=PATIENCE) as answer:
                data: bytes = answer.read(LARGEST + 1)
        else:
            with open(place, "rb") as file:
                data = file.read(LARGEST + 1)
    except (OSError, ValueError, HTTPException) as error:
        reason = error.reason if isinstance(error, URLError) else getattr(error, "strerror", None)
        message = f"the package `{wish.dependency.name}` cannot be fetched: {reason or error}"
        raise wish.refusal(message, "this one", f"it should be at {place}") from None
    if len(data) > LARGEST:
        raise wish.refusal(f"'{place}' is too large", f"packages have up to {LARGEST} bytes")
    return data


def _unpack(wish: Requirement, data: bytes, directory: str) -> None:
    """Write the files of an archive, and keep it beside them. What is in `directory` is whole."""
    part = f"{directory}.part"
    shutil.rmtree(part, ignore_errors=True)
    try:
        for name, content in _members(data):
            target = os.path.join(part, name)
            os.makedirs(os.path.dirname(target), exist_ok=True)
            with open(target, "wb") as file:
                file.write(content)
        with open(directory + ARCHIVE, "wb") as file:
            file.write(data)
    except _NoFile as error:
        message = f"the archive of `{wish.dependency.name}` has a member that is no file: {error}"
        raise wish.refusal(message, "this package") from None
    except (tarfile.TarError, EOFError, zlib.error, OSError) as error:
        message = f"the archive of `{wish.dependency.name}` cannot be unpacked: {error}"
        raise wish.refusal(message, "this package") from None
    shutil.rmtree(directory, ignore_errors=True)
    os.replace(part, directory)


class _NoFile(Exception):
    """A member of an archive that is a link or a device, or would lie outside of the package; its
    text is the name."""


def _members(data: bytes) -> Iterator[tuple[str, bytes]]:
    """The files of an archive, by their paths. Raises `_NoFile`, and what tarfile does for one that
    is damaged."""
    with tarfile.open(fileobj=io.BytesIO(data), mode="r:gz") as tar:
        for member in tar:
            content = tar.extractfile(member) if member.isreg() else None
            leads_out = os.path.isabs(member.name) or os.pardir in member.name.split("/")
            if content is None or leads_out or "\\" in member.name:
                raise _NoFile(member.name)
            yield member.name, content.read()
