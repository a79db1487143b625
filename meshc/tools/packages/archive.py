"""Archive format of published packages: regular files in a gzip-compressed tar file."""

import gzip
import io
import tarfile
import zlib
from collections.abc import Mapping

from meshc.tools.packages.contents import File, InvalidPackage, Limits

MAX_BYTES = 50_000_000
"""The size of a package in a registry, both compressed and unpacked.

Limit (tools, bytes): `meshc deps` and `meshc publish` reject the package.
"""

_MAX_HEADER_BYTES = 4096
_MAX_GLOBAL_HEADERS = 16


def pack(files: Mapping[str, bytes]) -> bytes:
    """Return the archive of `files`, which maps paths to contents. The result is reproducible."""
    packed = io.BytesIO()
    with (
        gzip.GzipFile("", "wb", fileobj=packed, mtime=0) as compressed,
        tarfile.open(fileobj=compressed, mode="w") as tar,
    ):
        for name in sorted(files):
            member = tarfile.TarInfo(name)
            member.size = len(files[name])
            tar.addfile(member, io.BytesIO(files[name]))
    return packed.getvalue()


def unpack(archive: bytes) -> dict[str, File]:
    """Return the files of an untrusted archive by their paths.

    Raises InvalidPackage if it is damaged, exceeds a limit, or has a member that is not a regular
    file inside the package.
    """
    try:
        with gzip.GzipFile(fileobj=io.BytesIO(archive)) as compressed:
            data = compressed.read(MAX_BYTES + 1)
        if len(data) > MAX_BYTES:
            raise InvalidPackage(f"it unpacks to more than {MAX_BYTES} bytes")
        return _members(data)
    except (
        *(tarfile.TarError, zlib.error, EOFError, OSError),
        # tarfile lets these escape for malformed extended headers.
        *(ValueError, IndexError, OverflowError, RecursionError),
    ) as error:
        raise InvalidPackage(f"it is damaged ({error})") from None


def _members(data: bytes) -> dict[str, File]:
    files = {}
    limits = Limits(MAX_BYTES)
    with tarfile.open(fileobj=_HeaderReader(data), mode="r:") as tar:
        for member in tar:
            name = member.name.removeprefix("./")
            leaves = name.startswith("/") or ".." in name.split("/") or "\\" in name
            if leaves or not member.isreg() or member.issparse():
                raise InvalidPackage(
                    f"it has a member that is not a regular file inside the package: {member.name}"
                )
            if len(tar.pax_headers) > _MAX_GLOBAL_HEADERS:
                # tarfile copies them into every member.
                raise InvalidPackage("it has too many global headers")
            limits.admit(name, member.size)
            files[name] = File(data[member.offset_data : member.offset_data + member.size])
    return files


class _HeaderReader(io.BytesIO):
    """Input for tarfile that rejects large extended headers.

    Some Python versions take quadratic time to parse them (CVE-2024-6232).
    """

    def read(self, size: int | None = -1, /) -> bytes:
        if size is None or not 0 <= size <= _MAX_HEADER_BYTES:
            raise InvalidPackage("it has an oversized header")
        return super().read(size)
