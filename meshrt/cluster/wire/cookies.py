"""Loading of the cluster cookie from the environment or from a file.

A secret file must be private, as Erlang requires for `.erlang.cookie` and ssh for its keys. A file
that the group or other users can read or write is rejected. There are two exceptions for files of
root. One of this program's groups may read them, which PostgreSQL also allows for its private key.
Every user may read them in a Kubernetes volume, where the default mode is 644: only the pod's
containers can reach that volume.

Windows has no file modes. There it must be in the user's profile, which is private by default.
"""

import os
import stat
import sys
from collections.abc import Callable
from pathlib import Path

from meshrt.cluster.wire.names import NodeName, is_loopback
from meshrt.system.decoding import ENCODING_ADVICE, decode_text
from meshrt.system.settings import CLUSTER_COOKIE, CLUSTER_COOKIE_FILE, TMPDIR, TOKEN, TOKEN_FILE

MAX_BYTES = 4096
"""The size of a cookie file or a token file.

Limit (clusters, bytes): The file is rejected. `meshc token` fails if a token's grants do not fit.
"""

MIN_LENGTH = 16
"""The minimum length of a strong cookie.

Limit (clusters, characters): A node that other machines can reach logs a warning about a shorter
one.
"""

# The cookies of Mesh's documents and samples, past and present, that are not short anyway.
_PUBLISHED = ("a long and random secret",)

_MOUNTS = Path("/proc/self/mountinfo")


class NoCookie(Exception):
    """The cookie cannot be loaded."""


def weakness(cookie: str) -> str | None:
    """Return the reason why `cookie` is easy to guess, or None if there is no obvious one."""
    if cookie.strip() in _PUBLISHED:
        return "is published in Mesh's documentation"
    if len(cookie.strip()) < MIN_LENGTH:
        return f"is shorter than {MIN_LENGTH} characters"
    return None


def read_cookie(path: str, kind: str = "cookie") -> str:
    """Read a cookie or a token from a file and strip surrounding whitespace. Raises `NoCookie`."""
    try:
        # Check the open descriptor rather than the path, to avoid a race between check and read.
        fd = os.open(path, os.O_RDONLY | getattr(os, "O_NONBLOCK", 0))
        with os.fdopen(fd, "rb") as file:
            status = os.fstat(fd)
            if not stat.S_ISREG(status.st_mode):
                raise NoCookie(f"{kind} file {path} is not a file")
            violation = privacy_violation(path, status)
            if violation is not None:
                raise NoCookie(f"{kind} file {path} {violation}")
            data = file.read(MAX_BYTES + 1)
    except (OSError, ValueError) as error:
        text = error.strerror if isinstance(error, OSError) else str(error)
        raise NoCookie(f"cannot read {kind} file {path}: {text}") from None
    if len(data) > MAX_BYTES:
        raise NoCookie(f"{kind} file {path} is longer than {MAX_BYTES} bytes")
    try:
        cookie = decode_text(data).strip()
    except UnicodeDecodeError:
        raise NoCookie(f"{kind} file {path} is not UTF-8; {ENCODING_ADVICE}") from None
    if not cookie:
        raise NoCookie(f"{kind} file {path} is empty")
    return cookie


def privacy_violation(path: str, status: os.stat_result) -> str | None:
    """Return the reason why the secret file `path` is not private, or None if it is."""
    if sys.platform == "win32":
        profile = os.path.realpath(os.path.expanduser("~"))
        if Path(os.path.realpath(path)).is_relative_to(profile):
            return None
        return f"may be accessible to other users; move it into {profile}"
    if status.st_uid not in (os.geteuid(), 0):
        return "belongs to another user"
    of_root = status.st_uid == 0
    for_group = of_root and status.st_gid in (os.getegid(), *os.getgroups())
    if not status.st_mode & (0o037 if for_group else 0o077):
        return None
    if of_root and not status.st_mode & 0o022 and _in_kubernetes_volume(path, status.st_dev):
        return None
    return f"is accessible to other users (mode {stat.S_IMODE(status.st_mode):o}); use chmod 600"


def _in_kubernetes_volume(path: str, device: int) -> bool:
    """Return whether `path` is on a read-only mount that has the layout of a Kubernetes volume.

    The kubelet stores the files in a directory `..TIMESTAMP`, and links `..data` to it. A read-only
    mount alone proves nothing: systemd makes `/etc` read-only for a service, but not private.
    """
    try:
        if sys.platform != "linux" or not os.statvfs(path).f_flag & os.ST_RDONLY:
            return False
        for directory in Path(os.path.realpath(path)).parents:
            if directory.name.startswith("..") and directory.with_name("..data").is_symlink():
                return True
        # A `subPath` mount shows that directory only as the root of the mount. See proc(5).
        number = b"%d:%d" % (os.major(device), os.minor(device))
        mounts = (line.split(b" ")[2:4] for line in _MOUNTS.read_bytes().splitlines())
        return any(
            mount_device == number and root.startswith(b"/..") for mount_device, root in mounts
        )
    except OSError:
        return False


def configured_cookie() -> str | None:
    """Return the cookie that the environment provides directly or in a file, or None if unset.

    Raises `NoCookie`.
    """
    text, path = CLUSTER_COOKIE.get(), CLUSTER_COOKIE_FILE.get()
    if text and path:
        raise NoCookie(f"{CLUSTER_COOKIE} and {CLUSTER_COOKIE_FILE} are both set")
    return read_cookie(path) if path else text or None


def configured_token() -> str | None:
    """Return the token that the environment provides, like `configured_cookie`."""
    text, path = TOKEN.get(), TOKEN_FILE.get()
    if text and path:
        raise NoCookie(f"{TOKEN} and {TOKEN_FILE} are both set")
    return read_cookie(path, "token") if path else text or None


def local_cookie_path(port: int) -> str:
    """Return the file in which the launcher saves the private cookie of its node on `port`."""
    if sys.platform == "win32":
        # The launcher does not run there, and no such file exists.
        return ""
    directory = TMPDIR.get() or "/tmp"
    return os.path.join(directory, f"mesh-nodes-{os.geteuid()}", f"{port}.cookie")


def launcher_ports() -> list[int]:
    """Return the ports for which a launcher of this user has saved a cookie, in ascending order."""
    try:
        files = os.listdir(os.path.dirname(local_cookie_path(0)))
    except OSError:
        return []
    return sorted(int(stem) for file in files if (stem := file.removesuffix(".cookie")).isdecimal())


def launcher_cookie_file(node: NodeName) -> str:
    """Return the cookie file of `node` if `meshc run --nodes` has started it here, or else ""."""
    path = local_cookie_path(node.port)
    return path if is_loopback(node.host) and os.path.exists(path) else ""


class CookieFiles:
    """The cookie file `path` and the optional file `path.also`, which allow cookie rotation.

    `cookie` is the content of `path` at startup, and `report` logs one line. `on_new` is called
    with each cookie that appears later.
    """

    def __init__(
        self,
        path: str,
        cookie: str,
        report: Callable[[str], object],
        on_new: Callable[[str], object] = lambda _cookie: None,
    ) -> None:
        self._path = path
        self._cookies = cookie, ""
        self._report = report
        self._on_new = on_new
        self._problem = ""

    def read(self) -> tuple[str, str]:
        """Return the cookie to dial with, and a second cookie to accept or "" if there is none.

        A file that is unreadable, empty or half-written removes no cookie, and is logged once.
        """
        first, second = self._cookies
        problem = ""
        try:
            cookie = self._read_complete(self._path)
            # In the middle of a swap, the previous first cookie is on its way to the second file.
            first, second = cookie, first if cookie == second else second
            also = f"{self._path}.also"
            second = "" if _is_deleted(also) else self._read_complete(also)
        except NoCookie as error:
            problem = str(error)
            if problem != self._problem:
                self._report(f"keeping the previous cookie: {problem}")
        self._cookies, self._problem = (first, second), problem
        return self._cookies

    def _read_complete(self, path: str) -> str:
        cookie = read_cookie(path)
        if cookie not in self._cookies:
            if any(each.startswith(cookie) for each in self._cookies):
                raise NoCookie(f"cookie file {path} has only the beginning of a current cookie")
            self._on_new(cookie)
        return cookie


def _is_deleted(path: str) -> bool:
    """Return whether `path` certainly does not exist. `os.path.exists` hides all other errors."""
    try:
        os.lstat(path)
    except OSError as error:
        return isinstance(error, FileNotFoundError)
    return False
