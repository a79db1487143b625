"""`File`: files and directories. A failure is an `Err` with the operating system's message.

A byte of a name that is not valid UTF-8 appears as a character from U+10FE80 to U+10FEFF. Every
function converts it back, so any name from `File.list` or `File.glob` can be opened."""

from __future__ import annotations

import codecs
import os
from errno import EXDEV
from stat import S_ISDIR

from meshrt.library import mesh
from meshrt.std.blocking_calls import attempt
from meshrt.system.offload import OFFLOAD
from meshrt.system.os_strings import from_os, to_os
from meshrt.values import Err, List, Ok, Variant
from meshrt.values.collections.iter import Iter

__mesh_preemptible__ = True

# A file of more bytes is decoded in so many parts.
_LARGE = 1 << 22
_PARTS = 64


# ---------------------------------------------------------------- what is in files


@mesh("File.read", "(String) -> Result<String, String>", parks=True, reads=True)
def read(path: str) -> Variant:
    """The whole text of a file; Err if it cannot be read or is not UTF-8.

    Example: File.read("/nonexistent") == Err("No such file or directory (os error 2)")
    """
    return attempt(_read, path, "utf-8")


@mesh("File.read/2", "(String, String) -> Result<String, String>", parks=True, reads=True)
def read_encoded(path: str, encoding: str) -> Variant:
    """The whole text of a file in another encoding, such as `"latin-1"` or `"utf-16"`.

    Example: File.read("/nonexistent", "morse") == Err("unknown encoding morse")
    """
    try:
        known = codecs.lookup(encoding)._is_text_encoding
    except (LookupError, ValueError):
        known = False
    return attempt(_read, path, encoding) if known else Err(f"unknown encoding {encoding}")


def _read(path: str, encoding: str) -> str:
    try:
        if encoding == "utf-8":
            return _read_utf8(path)
        text = _read_bytes(path).decode(encoding)
        # Some encodings have forms for what is no scalar value.
        text.encode()
    except UnicodeError:
        raise ValueError(f"stream did not contain valid {encoding.upper()}") from None
    return text


def _read_utf8(path: str) -> str:
    """The bytes of a large file are never all there beside its text, which CPython extends in
    place. Where it does not, as under a debugger, the text is copied for each part, and so there
    are not many."""
    with open(to_os(path), "rb") as file:
        size = os.fstat(file.fileno()).st_size
        if size <= _LARGE:
            return file.read().decode()
        text, decoder = "", codecs.getincrementaldecoder("utf-8")()
        while True:
            data = file.read(size // _PARTS)
            text += decoder.decode(data, not data)
            if not data:
                return text


@mesh("File.lines", "(String) -> Result<Iter<String>, String>", parks=True)
def lines(path: str) -> Variant:
    """Returns the lines of a file, without `\\n` or `\\r\\n`. It reads lazily, so the file may be
    larger than memory. The iterator panics at a line that is not UTF-8.

    Example: File.lines("/dev/null")?.count() == 0
    """
    return attempt(_open, path)


def _open(path: str) -> Iter:
    from meshrt.line_reader import LineReader, texts_of

    file = open(to_os(path), "rb", buffering=0)  # noqa: SIM115 - the reader closes it
    return Iter(texts_of(LineReader(file.read, file.close), "File.lines"))


@mesh("File.write", "(String, String) -> Result<(), String>", parks=True)
def write(path: str, text: str) -> Variant:
    """Makes a file of the text, in place of one that is there.

    Example: File.write("/nonexistent/a", "") == Err("No such file or directory (os error 2)")
    """
    return attempt(_put, path, text, "wb")


@mesh("File.append", "(String, String) -> Result<(), String>", parks=True)
def append(path: str, text: str) -> Variant:
    """Writes the text at the end of a file, which is made if it is missing.

    Example: File.append("/", "") == Err("Is a directory (os error 21)")
    """
    return attempt(_put, path, text, "ab")


def _put(path: str, content: str | bytes, mode: str) -> None:
    # A string from Python may hold surrogates. That must fail before the file is truncated.
    data = content.encode() if isinstance(content, str) else content
    with open(to_os(path), mode) as file:
        file.write(data)


@mesh("File.read_bytes", "(String) -> Result<Bytes, String>", parks=True, reads=True)
def read_bytes(path: str) -> Variant:
    """All of a file that need not be text.

    Example: File.read_bytes("/dev/null") == Ok(Bytes.from_list([]))
    """
    return attempt(_read_bytes, path)


def _read_bytes(path: str) -> bytes:
    with open(to_os(path), "rb") as file:
        return file.read()


@mesh("File.write_bytes", "(String, Bytes) -> Result<(), String>", parks=True)
def write_bytes(path: str, data: bytes) -> Variant:
    """Makes a file of bytes, in place of one that is there.

    Example: File.write_bytes("/dev/null", Bytes.from_list([0, 255])) == Ok(())
    """
    return attempt(_put, path, data, "wb")


# ---------------------------------------------------------------- what is where


@mesh("File.exists", "(String) -> Bool", parks=True, reads=True)
def exists(path: str) -> bool:
    """Whether there is a file or directory; a link counts if what it leads to is there.

    Example: File.exists("/nonexistent") == false
    """
    return attempt(_stat, path).__class__ is Ok


@mesh("File.is_dir", "(String) -> Bool", parks=True, reads=True)
def is_directory(path: str) -> bool:
    """Whether there is a directory, or a link to one.

    Example: File.is_dir("/") and not File.is_dir("/dev/null")
    """
    found = attempt(_stat, path)
    return found.__class__ is Ok and S_ISDIR(found._0.st_mode)


def _stat(path: str) -> os.stat_result:
    return os.stat(to_os(path))


@mesh("File.size", "(String) -> Result<Int, String>", parks=True, reads=True)
def size(path: str) -> Variant:
    """The number of bytes in a file.

    Example: File.size("/nonexistent") == Err("No such file or directory (os error 2)")
    """
    return attempt(lambda: _stat(path).st_size)


@mesh("File.modified", "(String) -> Result<DateTime, String>", parks=True, reads=True)
def modified(path: str) -> Variant:
    """When a file was last written to, or a name in a directory changed.

    Example: File.modified("/")?.is_before(DateTime.utc_now().add(1, :day))
    """
    return attempt(_modified, path)


def _modified(path: str) -> int:
    return _stat(path).st_mtime_ns // 1_000_000


@mesh("File.list", "(String) -> Result<List<String>, String>", parks=True, reads=True)
def list_names(path: str) -> Variant:
    """The names of all that is in a directory, hidden ones too, sorted.

    Example: File.list("/")?.contains("dev")
    """
    return attempt(_names, path)


def _names(path: str) -> List:
    return List.adopt(sorted(map(from_os, os.listdir(to_os(path)))))


@mesh("File.glob", "(String) -> List<String>", parks=True, reads=True)
def glob(pattern: str) -> List:
    """The paths that match a pattern, sorted. `*` stands for any text in a name, `?` for a
    character, `[ab]` for one of these, and `**` for any directories, as in `"src/**/*.mpl"`. A
    hidden name matches only where the pattern has its dot.

    Example: File.glob("/de[uv]/nul?") == ["/dev/null"]
    """
    return OFFLOAD.wait(_matching, pattern)  # type: ignore[no-any-return]


def _matching(pattern: str) -> List:
    from glob import iglob

    try:
        return List.adopt(sorted({*map(from_os, iglob(to_os(pattern), recursive=True))}))
    except ValueError:
        # A NUL in it: no name has one.
        return List.of()


# ---------------------------------------------------------------- changes


@mesh("File.delete", "(String) -> Result<(), String>", parks=True)
def delete(path: str) -> Variant:
    """Deletes a file or a link, but no directory.

    Example: File.delete("/nonexistent") == Err("No such file or directory (os error 2)")
    """
    return attempt(lambda: os.unlink(to_os(path)))


@mesh("File.delete_all", "(String) -> Result<(), String>", parks=True)
def delete_all(path: str) -> Variant:
    """Deletes a directory with all that is in it, or a file. It is no error if there is none.

    Example: File.delete_all("/nonexistent") == Ok(())
    """
    return attempt(_delete_all, path)


def _delete_all(path: str) -> None:
    from shutil import rmtree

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
    """Gives a file or directory another name, or moves it; a file that has that name is replaced.

    Example: File.rename("/nonexistent", "/tmp/x") == Err("No such file or directory (os error 2)")
    """
    return attempt(_rename, path, target)


def _rename(path: str, target: str) -> None:
    path, target = to_os(path), to_os(target)
    try:
        os.rename(path, target)
    except OSError as error:
        if error.errno != EXDEV:
            raise
        # On another disk, where a name alone does not lead.
        from shutil import move

        move(path, target)


@mesh("File.copy", "(String, String) -> Result<(), String>", parks=True)
def copy(path: str, target: str) -> Variant:
    """Makes a file with the same text and permissions, in place of one that is there.

    Example: File.copy("/nonexistent", "/tmp/x") == Err("No such file or directory (os error 2)")
    """
    return attempt(_copy, path, target)


def _copy(path: str, target: str) -> None:
    from shutil import copyfile, copymode

    path, target = to_os(path), to_os(target)
    copyfile(path, target)
    copymode(path, target)


@mesh("File.make_dir", "(String) -> Result<(), String>", parks=True)
def make_directory(path: str) -> Variant:
    """Makes a directory, and those it is in if they are missing. It is no error if it is there.

    Example: File.make_dir("/dev/null") == Err("File exists (os error 17)")
    """
    return attempt(_make_directory, path)


def _make_directory(path: str) -> None:
    os.makedirs(to_os(path), exist_ok=True)


@mesh("File.temp_dir", "() -> Result<String, String>", parks=True)
def temporary_directory() -> Variant:
    """Makes a directory of a new name, where the system has files that are soon done with: its
    path. `File.delete_all` deletes it.

    Example: File.delete_all(File.temp_dir()?) == Ok(())
    """
    return attempt(_temporary_directory)


def _temporary_directory() -> str:
    from tempfile import mkdtemp

    return from_os(mkdtemp(prefix="mesh-"))
