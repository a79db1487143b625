"""The rules for Windows and macOS that the smoke tests on Linux cannot show."""

import ctypes
import io
import ntpath
import os
import runpy
import socket
import sys
from collections.abc import Callable
from pathlib import Path
from types import ModuleType, SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest
import trio
import trio.testing

from meshc import ProjectError, confinement
from meshc.cli import arguments, main
from meshc.tools.lsp import projects
from meshrt.cluster.wire import cookies
from meshrt.process.sockets import reactor
from meshrt.python.workers import driver
from meshrt.std import command
from meshrt.std import path as std_path
from meshrt.system import os_strings, platforms
from meshrt.values import Err, List

Emulate = Callable[..., None]


@pytest.fixture
def emulate(monkeypatch: pytest.MonkeyPatch) -> Emulate:
    """Return a function that changes `sys.platform` for the given modules only."""

    def patch(*modules: ModuleType, platform: str = "win32") -> None:
        for module in modules:
            monkeypatch.setattr(
                module, "sys", SimpleNamespace(**vars(sys) | {"platform": platform})
            )

    return patch


@pytest.mark.parametrize(
    "line", ["test", "verify", "repl", "deps", "entities list", "run --watch", "run --nodes 2"]
)
def test_command_that_needs_posix_prints_one_sentence(
    line: str, emulate: Emulate, capsys: pytest.CaptureFixture[str]
) -> None:
    emulate(arguments, platforms)
    assert main([*line.split(), "missing"]) == 1
    feature = line.removesuffix(" list").removesuffix(" 2")
    assert capsys.readouterr().err == (
        f"error: `meshc {feature}` needs Linux or macOS, so on Windows run it in WSL "
        "(https://learn.microsoft.com/windows/wsl/install)\n"
    )


@pytest.mark.parametrize("part", ["..\\a", "a\\..\\..\\b", "\\a", "D:a", "D:\\a", "//host/share/a"])
def test_windows_path_cannot_leave_the_project(part: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        confinement, "os", SimpleNamespace(**vars(os) | {"path": ntpath, "sep": "\\"})
    )
    with pytest.raises(ProjectError, match="is outside"):
        confinement.writable("C:\\shop", part)


def test_secret_file_must_be_in_the_user_profile(
    emulate: Emulate, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    emulate(cookies)
    monkeypatch.setenv("HOME", str(tmp_path / "ann"))
    for user in ("ann", "anne"):
        (tmp_path / user).mkdir()
        (tmp_path / user / "cookie").write_text("secret\r\n")
    assert cookies.read_cookie(str(tmp_path / "ann" / "cookie")) == "secret"
    with pytest.raises(cookies.NoCookie, match="may be accessible to other users; move it into"):
        cookies.read_cookie(str(tmp_path / "anne" / "cookie"))


@pytest.mark.parametrize("program", ["a.bat", "A.CMD", "a.bat. "])
def test_batch_file_is_not_run(program: str, emulate: Emulate) -> None:
    emulate(command)
    message = f"`{program}` needs a shell. If its arguments are trusted, run `cmd /c`"
    assert command.run_now(program, List.of("& calc")) == Err(message)


@pytest.mark.parametrize(
    ("uri", "path"),
    [
        ("file:///c%3A/a%20b/m.mpl", "C:\\a b\\m.mpl"),
        ("file:///C:/m.mpl", "C:\\m.mpl"),
        ("file://wsl.localhost/Ubuntu/m.mpl", "\\\\wsl.localhost\\Ubuntu\\m.mpl"),
    ],
)
def test_file_uri_has_a_drive_or_a_host(uri: str, path: str, emulate: Emulate) -> None:
    emulate(projects)
    assert projects.path_of(uri) == path


def test_path_functions_know_drives_and_backslashes(
    emulate: Emulate, monkeypatch: pytest.MonkeyPatch
) -> None:
    emulate(os_strings)
    monkeypatch.setattr(std_path, "splitdrive", ntpath.splitdrive)
    assert std_path.basename("C:\\a\\b.txt") == "b.txt"
    assert [*map(std_path.dirname, ["C:\\a\\b", "C:\\a", "C:/"])] == ["C:/a", "C:/", "C:/"]
    assert std_path.join("C:\\a\\", "b") == "C:/a/b"


def test_memory_limit_of_workers_warns_on_macos(
    emulate: Emulate, monkeypatch: pytest.MonkeyPatch
) -> None:
    emulate(driver, platform="darwin")
    monkeypatch.setenv("MESH_WORKER_MAX_MB", "100")
    monkeypatch.setattr(driver, "log", log := Mock())
    driver._limits()
    assert log.report.call_args.args[2].startswith("MESH_WORKER_MAX_MB has no effect")


def test_socket_without_epoll_may_change_its_events_at_once(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    async def change_events(descriptor: int) -> None:
        async with trio.open_nursery() as nursery:
            monkeypatch.setattr(reactor, "scheduler", SimpleNamespace(nursery=nursery))
            backend = reactor._Tasks(Mock())
            backend.add(descriptor, reactor.READ)
            # Trio runs the new tasks in a random order.
            for _ in range(30):
                backend.change(descriptor, reactor.READ)
                backend.change(descriptor, reactor.READ)
                await trio.testing.wait_all_tasks_blocked()
            backend.remove(descriptor)

    near, far = socket.socketpair()
    with near, far:
        trio.run(change_events, near.fileno())


class Stream(io.TextIOWrapper):
    """A standard stream with a code page of Windows. Only a terminal has a descriptor."""

    def __init__(self, descriptor: int | None) -> None:
        super().__init__(io.BytesIO(), encoding="cp1252", errors="backslashreplace")
        self._descriptor = descriptor

    def isatty(self) -> bool:
        return self._descriptor is not None

    def fileno(self) -> int:
        assert self._descriptor is not None
        return self._descriptor


def prepare_streams(stdout: Stream | None, stderr: Stream | None, modes: dict[int, int]) -> None:
    """Prepare the streams as on Windows. `modes` has the mode of each console by its handle."""

    def get_mode(handle: ctypes.c_void_p, mode: Any) -> bool:
        mode._obj.value = modes.get(handle.value, 0)
        return handle.value in modes

    kernel32 = SimpleNamespace(
        GetConsoleMode=get_mode,
        SetConsoleMode=lambda handle, mode: modes.update({handle.value: mode}),
    )
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(sys, "platform", "win32")
        prepare = runpy.run_module("meshc.cli.windows_streams")["prepare_streams"]
    prepare.__globals__.update(
        sys=SimpleNamespace(stdout=stdout, stderr=stderr),
        ctypes=SimpleNamespace(**vars(ctypes), windll=SimpleNamespace(kernel32=kernel32)),
        msvcrt=SimpleNamespace(get_osfhandle=lambda descriptor: 100 + descriptor),
    )
    prepare()


def test_console_interprets_escape_sequences_and_keeps_its_other_modes() -> None:
    modes = {101: 0b011}
    # The device NUL claims to be a terminal, but has no mode.
    with Stream(1) as console, Stream(2) as null:
        prepare_streams(console, null, modes)
    assert modes == {101: 0b111}


def test_redirected_standard_error_is_utf_8() -> None:
    with Stream(None) as file:
        prepare_streams(None, file, {})
        print("╭─ \udcff", end="", file=file, flush=True)
        assert file.buffer.getvalue() == "╭─ \\udcff".encode()
