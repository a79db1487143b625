"""`File`: files and directories. A failure is an `Err` with the operating system's message.

A byte of a name that is not valid UTF-8 appears as a character from U+10FE80 to U+10FEFF. Every
function converts it back, so any name from `File.list` or `File.glob` can be opened."""

import codecs
import os
from errno import EXDEV
from stat import S_ISDIR
lazy from glob import iglob
lazy from shutil import copyfile, copymode, move, rmtree
lazy from tempfile import mkdtemp

from meshrt.library.functions import mesh
from meshrt.std.blocking_calls import attempt
from meshrt.system.decoding import decode_text, not_utf8
from meshrt.system.descriptors import real_cause
from meshrt.system.offload import OFFLOAD
from meshrt.system.os_errors import system_text
from meshrt.system.os_strings import from_os, to_os, with_slashes
from meshrt.values import Err, List, Panic, Variant
from meshrt.values.byte_order_mark import without_mark
from meshrt.values.collections.iter import Iter
lazy from meshrt.system.disk_sync import sync, sync_name
lazy from meshrt.system.line_reader import LineReader, read_lines

__mesh_preemptible__ = True

# A file of more than `_LARGE` bytes is decoded in `_PARTS` chunks.
_LARGE = 1 << 22
_PARTS = 64


# ---------------------------------------------------------------- reading and writing


@mesh("File.read", "(String) -> Result<String, String>", parks=True, reads=True)
def read(path: str) -> Variant:
    """Read a whole file as a string. Returns `Err` if it cannot be read or is not UTF-8.

    Line endings are kept. Like every function that reads text, it drops a byte order mark at the
    start. `File.read_bytes` returns the exact contents.

    Example: File.read("notes.txt")  # => Ok("tea\\ncake\\n")
    """
    return attempt(_read_utf8, path)


@mesh("File.read/2", "(String, String) -> Result<String, String>", parks=True, reads=True)
def read_encoded(path: str, encoding: str) -> Variant:
    """Read a whole file in the given encoding, such as `"latin-1"` or `"utf-16"`.

    Returns `Err` if the encoding is unknown, or if the file cannot be read or decoded.

    Example: File.read("notes.txt", "latin-1")  # => Ok("tea\\ncake\\n")
    """
    try:
        is_text_encoding = codecs.lookup(encoding)._is_text_encoding
    except LookupError, ValueError:
        is_text_encoding = False
    except OSError as error:
        # Python imports a codec on first use, which needs a file descriptor.
        return Err(system_text(error))
    return (
        attempt(_read, path, encoding) if is_text_encoding else Err(f"unknown encoding {encoding}")
    )


def _read(path: str, encoding: str) -> str:
    try:
        if encoding == "utf-8":
            return _read_utf8(path)
        text = without_mark(_read_bytes(path).decode(encoding))
        # Some encodings can represent surrogates, which are not Unicode scalar values.
        text.encode()
    except UnicodeError:
        raise ValueError(f"stream did not contain valid {encoding.upper()}") from None
    return text


def _read_utf8(path: str) -> str:
    """Read a UTF-8 file without holding all of its bytes in memory next to the string.

    CPython extends the string in place. Under a debugger it copies the string for each chunk
    instead, so the number of chunks is small.
    """
    with open(to_os(path), "rb") as file:
        size = os.fstat(file.fileno()).st_size
        try:
            if size <= _LARGE:
                return decode_text(file.read())
            text, decoder = "", codecs.getincrementaldecoder("utf-8-sig")()
            while True:
                data = file.read(size // _PARTS)
                text += decoder.decode(data, not data)
                if not data:
                    return text
        except UnicodeDecodeError as error:
            raise ValueError(not_utf8(error.object)) from None


@mesh("File.lines", "(String) -> Result<Iter<String>, String>", parks=True)
def lines(path: str) -> Variant:
    """Return an iterator over the lines of a file, without `\\n` or `\\r\\n`.

    It reads lazily, so the file may be larger than memory. Returns `Err` if the file cannot be
    opened. The iterator panics at a line that is not UTF-8.

    Example: File.lines("notes.txt")?.collect()  # => ["tea", "cake"]
    """
    return attempt(_open, path)


def _open(path: str) -> Iter:
    file = open(to_os(path), "rb", buffering=0)  # noqa: SIM115 - the reader closes it
    return Iter(read_lines(LineReader(file.read, file.close), "File.lines"))


@mesh("File.write", "(String, String) -> Result<(), String>", parks=True)
def write(path: str, text: str) -> Variant:
    """Write a string to a file as UTF-8, creating the file or replacing its contents.

    Example: File.write("notes.txt", "tea\\n")?
    """
    return attempt(_put, path, text, "wb")


@mesh("File.append", "(String, String) -> Result<(), String>", parks=True)
def append(path: str, text: str) -> Variant:
    """Append a string to a file, creating the file if necessary.

    Example: File.append("notes.txt", "milk\\n")?
    """
    return attempt(_put, path, text, "ab")


def _put(path: str, content: str | bytes, mode: str) -> None:
    # A string from Python may hold surrogates. That must fail before the file is truncated.
    data = content.encode() if isinstance(content, str) else content
    with open(to_os(path), mode) as file:
        file.write(data)


@mesh("File.read_bytes", "(String) -> Result<Bytes, String>", parks=True, reads=True)
def read_bytes(path: str) -> Variant:
    """Read a whole file as Bytes.

    Example: File.read_bytes("notes.txt")?.length()  # => 9
    """
    return attempt(_read_bytes, path)


def _read_bytes(path: str) -> bytes:
    with open(to_os(path), "rb") as file:
        return file.read()


@mesh("File.write_bytes", "(String, Bytes) -> Result<(), String>", parks=True)
def write_bytes(path: str, data: bytes) -> Variant:
    """Write Bytes to a file, creating the file or replacing its contents.

    Example: File.write_bytes("data.bin", Bytes.from_list([0, 255]))?
    """
    return attempt(_put, path, data, "wb")


# ---------------------------------------------------------------- metadata and listings


@mesh("File.exists", "(String) -> Bool", parks=True, reads=True)
def exists(path: str) -> bool:
    """Return whether a file or directory exists. Symbolic links are followed.

    Example: File.exists("notes.txt")  # => true
    """
    return OFFLOAD.wait(_mode, path) is not None


@mesh("File.is_dir", "(String) -> Bool", parks=True, reads=True)
def is_directory(path: str) -> bool:
    """Return whether the path is a directory or a symbolic link to a directory.

    Example: File.is_dir("notes.txt")  # => false
    """
    return S_ISDIR(OFFLOAD.wait(_mode, path) or 0)


def _mode(path: str) -> int | None:
    try:
        return _stat(path).st_mode
    except OSError, ValueError:
        return None


def _stat(path: str) -> os.stat_result:
    return os.stat(to_os(path))


@mesh("File.size", "(String) -> Result<Int, String>", parks=True, reads=True)
def size(path: str) -> Variant:
    """Return the size of a file in bytes.

    Example: File.size("notes.txt")  # => Ok(9)
    """
    return attempt(lambda: _stat(path).st_size)


@mesh("File.modified", "(String) -> Result<DateTime, String>", parks=True, reads=True)
def modified(path: str) -> Variant:
    """Return the last modification time of a file or directory.

    A directory is modified when its entries change.

    Example: let age = DateTime.diff(DateTime.utc_now(), File.modified("notes.txt")?, :day)
    """
    return attempt(lambda: _stat(path).st_mtime_ns // 1_000_000)


@mesh("File.list", "(String) -> Result<List<String>, String>", parks=True, reads=True)
def list_names(path: str) -> Variant:
    """Return the sorted names of the entries of a directory, including hidden ones.

    Example: File.list("reports")  # => Ok(["june.csv", "may.csv"])
    """
    return attempt(_names, path)


def _names(path: str) -> List:
    return List.adopt(sorted(map(from_os, os.listdir(to_os(path)))))


@mesh("File.glob", "(String) -> List<String>", parks=True, reads=True)
def glob(pattern: str) -> List:
    """Return the sorted paths that match a glob pattern.

    `*` matches any part of a name, `?` one character, `[ab]` one of the listed characters, and `**`
    any number of directories, as in `"src/**/*.mpl"`. A hidden name matches only if the pattern
    includes its leading dot. Panics if no file descriptor is free.

    Example: File.glob("reports/m*.csv")  # => ["reports/may.csv"]
    """
    return OFFLOAD.wait(_matching, pattern)  # type: ignore[no-any-return]


def _matching(pattern: str) -> List:
    try:
        # Without a free descriptor, `glob` would silently treat every directory as empty.
        os.close(os.open(os.devnull, os.O_RDONLY))
        paths = iglob(to_os(pattern), recursive=True)
        return List.adopt(sorted({with_slashes(from_os(path)) for path in paths}))
    except OSError as error:
        raise Panic(f"File.glob: {system_text(error)}") from None
    except ValueError:
        # The pattern contains a NUL, which cannot occur in a name.
        return List.of()


# ---------------------------------------------------------------- file management


@mesh("File.delete", "(String) -> Result<(), String>", parks=True)
def delete(path: str) -> Variant:
    """Delete a file or a symbolic link. Returns `Err` for a directory or a missing path.

    Example: File.delete("notes.txt")?
    """
    return attempt(lambda: os.unlink(to_os(path)))


@mesh("File.delete_all", "(String) -> Result<(), String>", parks=True)
def delete_all(path: str) -> Variant:
    """Delete a file, or a directory with all its contents. A missing path is not an error.

    Example: File.delete_all("reports")?
    """
    return attempt(_delete_all, path)


def _delete_all(path: str) -> None:
    path = to_os(path)
    try:
        if os.path.isdir(path) and not os.path.islink(path):
            rmtree(path)
        else:
            os.unlink(path)
    except FileNotFoundError:
        pass


@mesh("File.rename", "(String, String) -> Result<(), String>", parks=True)
def rename(path: str, target: str) -> Variant:
    """Rename or move a file or directory, replacing any existing file at `target`.

    It then flushes the target's directory to the disk. To make the contents durable too, call
    `File.sync` first.

    Example: File.rename("notes.txt", "notes.old")?
    """
    return attempt(_rename, path, target)


def _rename(path: str, target: str) -> None:
    path, target = to_os(path), to_os(target)
    try:
        os.replace(path, target)
    except OSError as error:
        if error.errno != EXDEV:
            raise
        # The target is on another file system, so the data must be copied.
        move(path, target)
    sync_name(target)


@mesh("File.sync", "(String) -> Result<(), String>", parks=True)
def sync_to_disk(path: str) -> Variant:
    """Flush a file or a directory to the disk, so that its contents survive a power failure.

    Returns `Err` for a missing path.

    Example: File.sync("notes.txt")?
    """
    return attempt(lambda: sync(to_os(path)))


@mesh("File.copy", "(String, String) -> Result<(), String>", parks=True)
def copy(path: str, target: str) -> Variant:
    """Copy the contents and permissions of a file, replacing any existing file at `target`.

    Example: File.copy("notes.txt", "notes.bak")?
    """
    return attempt(_copy, path, target)


def _copy(path: str, target: str) -> None:
    path, target = to_os(path), to_os(target)
    copyfile(path, target)
    copymode(path, target)


@mesh("File.make_dir", "(String) -> Result<(), String>", parks=True)
def make_directory(path: str) -> Variant:
    """Create a directory and any missing parents. An existing directory is not an error.

    Example: File.make_dir("archive/2024")?
    """
    return attempt(lambda: os.makedirs(to_os(path), exist_ok=True))


@mesh("File.temp_dir", "() -> Result<String, String>", parks=True)
def temporary_directory() -> Variant:
    """Create a unique temporary directory and return its path. Remove it with `File.delete_all`.

    Example: let scratch = File.temp_dir()?
    """
    return attempt(_temporary_directory)


def _temporary_directory() -> str:
    try:
        return with_slashes(from_os(mkdtemp(prefix="mesh-")))
    except FileNotFoundError as error:
        raise real_cause(error) from None
