"""Atomic replacement of files: write a temporary file, then rename it.

A reader sees either the old or the new contents. Only `creating_private` flushes the data to the
disk, so a power failure can still lose that of the other functions.

`replacing` and `write_atomically` are for caches and executables. They replace whatever has the
name, and never follow a link. `overwrite` and `overwriting` are for a user's files. They change
only the contents and follow links, so `meshc` first checks the path with `meshc.confinement`.
`creating_private` follows links too.
"""

import errno
import os
import stat
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from io import BufferedWriter, FileIO

from meshrt.system.ownership import is_planted
lazy from meshrt.system.disk_sync import sync_name

_MAX_LINKS = 40  # The limit of Linux for one path.

# These names represent open descriptors, which would still refer to the old file after a rename.
_DESCRIPTORS = ("/dev/stdout", "/dev/stderr", "/dev/fd/", "/proc/")

# The errors for a file that is writable but cannot be replaced. EBUSY is for a mount point.
_CANNOT_REPLACE = (errno.EACCES, errno.EPERM, errno.EROFS, errno.EBUSY)


@contextmanager
def replacing(path: str, scratch: str | None = None) -> Iterator[str]:
    """Yield an unused temporary path, and rename the file there to `path` when the block completes.

    The block creates the file, in mode "x" so that it follows no link. Any exception, including
    KeyboardInterrupt and cancellation, deletes the file and leaves `path` unchanged.

    Args:
        path: The file to create or replace. If it is a link, the link itself is replaced.
        scratch: The directory for the temporary file, on the same file system as `path`. The
            default is the directory of `path`.

    Raises:
        OSError: The file cannot be renamed.
    """
    # A pid would not be unique, because containers that share a directory can have the same one.
    temporary = os.path.join(scratch or os.path.dirname(path), f".mesh-{os.urandom(8).hex()}.tmp")
    try:
        yield temporary
        os.replace(temporary, path)
    except BaseException:
        # A path that contains NUL raises ValueError.
        with suppress(OSError, ValueError):
            os.unlink(temporary)
        raise


def write_atomically(path: str, data: bytes, mode: int = 0o666) -> None:
    """Create or replace a file with `data`, as described for `replacing`.

    Args:
        path: The file. Its directory must exist.
        data: The new contents.
        mode: The permissions of the new file, before the umask.

    Raises:
        OSError: The file cannot be written.
    """
    with replacing(path) as temporary, _create(temporary, mode) as file:
        file.write(data)


@contextmanager
def creating_private(path: str, *, may_replace: bool) -> Iterator[BufferedWriter]:
    """Yield a file that only its owner can read, and store it durably when the block completes.

    An exception leaves `path` unchanged. If it is a symbolic link, its target is replaced. A device
    or a FIFO receives the data directly.

    Raises:
        FileExistsError: `may_replace` is false, and `path` exists before or after the block.
        OSError: The file cannot be written, or `path` is a link that another user has planted.
    """
    if _is_special(path):
        with open(path, "wb") as stream:
            yield stream
        return
    if not may_replace and os.path.lexists(path):
        raise _error(errno.EEXIST, path)
    path, _ = _follow_links(path)
    with replacing(path) as temporary:
        with _create(temporary, 0o600) as file:
            yield file
            file.flush()
            os.fsync(file.fileno())
        if not may_replace:
            # This reserves the name. A hard link would do without the empty file, but not every
            # file system has links.
            _create(path, 0o600).close()
    # The file is already in place, so a failure must not be reported as if it were unchanged.
    with suppress(OSError):
        sync_name(path)


@contextmanager
def overwriting(path: str, mode: int = 0o666) -> Iterator[BufferedWriter]:
    """Yield a new file that takes the place of the regular file `path` when the block completes.

    The new file has the permissions of the old one, and its owner, group and extended attributes
    where permitted. Other hard links keep the old contents. An exception leaves `path` unchanged.

    Args:
        path: The file to create or replace. If it is a symbolic link, its target is replaced.
        mode: The permissions, before the umask, if the file does not exist yet.

    Raises:
        OSError: The file or its directory cannot be written, `path` is not a regular file, or it
            is a link that another user has planted.
    """
    if os.path.isdir(path):
        raise _error(errno.EISDIR, path)
    if _is_special(path):
        raise OSError("not a regular file")
    target, status = _follow_links(path)
    if status is not None and is_planted(target, status):
        # Another user must not gain access to the contents by creating the file first.
        status = None
    with replacing(target) as temporary, _create(temporary, 0o600 if status else mode) as file:
        if status is not None:
            _copy_attributes(target, status, file.fileno())
        yield file


def overwrite(path: str, data: bytes, mode: int = 0o666) -> None:
    """Write `data` to a file as `open(path, "wb")` does, but keep the old contents on failure.

    The file is replaced as described for `overwriting`. If that is not permitted, or would lose
    its owner, group or hard links, it is written in place and restored after an error. That is not
    atomic. A device or a FIFO receives the data directly.

    Args:
        path: The file. Its directory must exist.
        data: The new contents.
        mode: The permissions, before the umask, if the file does not exist yet.

    Raises:
        OSError: The file is read-only or cannot be written, or `path` is a link that another user
            has planted.
    """
    try:
        if _is_special(path):
            with open(path, "wb") as stream:
                stream.write(data)
            return
        target, status = _follow_links(path)
        if status is None:
            write_atomically(target, data, mode)
            return
        # A rename would ignore that the file is read-only, so open the file first. Windows
        # then refuses the rename, and the write in place keeps the file's access control list.
        with open(target, "r+b", buffering=0) as existing:
            if status.st_nlink > 1 or not _try_replace(target, status, data):
                _write_in_place(existing, data)
    except OSError as error:
        # The original error names the temporary file, or no file.
        raise OSError(error.errno, error.strerror or str(error), path) from None


def _try_replace(path: str, status: os.stat_result, data: bytes) -> bool:
    """Replace a file and return True, unless that is not permitted or would change its owner."""
    try:
        with overwriting(path) as file:
            new_status = os.fstat(file.fileno())
            if (new_status.st_uid, new_status.st_gid) != (status.st_uid, status.st_gid):
                raise _error(errno.EPERM, path)
            file.write(data)
    except OSError as error:
        if error.errno not in _CANNOT_REPLACE:
            raise
        return False
    return True


def _write_in_place(file: FileIO, data: bytes) -> None:
    """Overwrite an open file, and restore its contents after any exception."""
    original = file.readall()
    file.seek(0)
    try:
        _write_all(file, data)
    except BaseException:
        # Restoring only the bytes that have changed needs no more space than the file has.
        changed = file.tell()
        file.truncate(len(original))
        file.seek(0)
        _write_all(file, original[:changed])
        raise
    file.truncate()


def _write_all(file: FileIO, data: bytes) -> None:
    while data:
        data = data[file.write(data) :]


def _create(path: str, mode: int) -> BufferedWriter:
    return open(path, "xb", opener=lambda name, flags: os.open(name, flags, mode))


def _is_special(path: str) -> bool:
    """Return whether `path` names an open descriptor, or exists and is not a regular file."""
    return path.startswith(_DESCRIPTORS) or (os.path.exists(path) and not os.path.isfile(path))


def _follow_links(path: str) -> tuple[str, os.stat_result | None]:
    """Return the file that `path` leads to, and its status if it exists."""
    for _ in range(_MAX_LINKS):
        try:
            status = os.lstat(path)
        except FileNotFoundError:
            return path, None
        if not stat.S_ISLNK(status.st_mode):
            return path, status
        # `fs.protected_symlinks` does not apply to a link that is resolved with `readlink`.
        if is_planted(path, status):
            raise _error(errno.EACCES, path)
        path = os.path.join(os.path.dirname(path), os.readlink(path))
    raise _error(errno.ELOOP, path)


def _copy_attributes(path: str, status: os.stat_result, descriptor: int) -> None:
    """Copy the attributes of `path` to an open file, as far as the user and file system can."""
    if sys.platform == "win32":
        return
    for user, group in (-1, status.st_gid), (status.st_uid, -1):
        with suppress(OSError):
            os.fchown(descriptor, user, group)
    # Linux stores access control lists in extended attributes.
    if sys.platform == "linux":
        with suppress(OSError):
            for name in os.listxattr(path):
                with suppress(OSError):
                    os.setxattr(descriptor, name, os.getxattr(path, name))
    # New contents do not inherit set-user-ID, and another group does not inherit access.
    mask = 0o777 if os.fstat(descriptor).st_gid == status.st_gid else 0o707
    with suppress(OSError):
        os.fchmod(descriptor, status.st_mode & mask)


def _error(number: int, path: str) -> OSError:
    return OSError(number, os.strerror(number), path)
