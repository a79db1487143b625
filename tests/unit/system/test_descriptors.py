"""File descriptor exhaustion is reported as such, and not as a missing file, host or time zone."""

import codecs
import errno
import os
import socket
import tempfile
from importlib import import_module
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import AsyncMock, Mock
from zoneinfo import ZoneInfo

import pytest
import trio

from meshrt.cluster.formation import discovery_task
from meshrt.cluster.wire import dialling
from meshrt.std import datetime, file
from meshrt.system.descriptors import connection_limit
from meshrt.values import Err, Ok, Panic
from meshrt.web.client import errors, streams
from meshrt.web.http.response import Response
from meshrt.web.http.static_files import FileResponse, Folder
from meshrt.web.http.uploads import Upload
from tests.support.descriptors import no_free_descriptors
from tests.support.inline_process import ME, in_place, result_of

TOO_MANY = os.strerror(errno.EMFILE)
OS_ERROR = f"{TOO_MANY} (os error {errno.EMFILE})"
UNKNOWN_HOST = socket.gaierror(socket.EAI_NONAME, "unknown host")


@pytest.mark.parametrize(("files", "limit"), [(256, 192), (1024, 768), (65536, 64512)])
def test_connection_limit_leaves_a_reserve(
    files: int, limit: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(os, "sysconf", lambda _name: files)
    assert connection_limit() == limit


def test_static_file_gets_status_503_that_is_not_cached(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.web.http.static_files.in_pool", in_place)
    (tmp_path / "a.txt").touch()
    request: Any = SimpleNamespace(head=SimpleNamespace(path="/a.txt", fields={}))
    sent: list[Response] = []
    connection: Any = SimpleNamespace(respond=lambda _request, response: sent.append(response))
    single = FileResponse(str(tmp_path / "a.txt"))
    single.fields = (("Cache-Control", "max-age=3600"), ("X-Frame-Options", "DENY"))
    with no_free_descriptors():
        found = result_of(Folder("/", str(tmp_path)).handle_request(ME, request))
        assert found.for_request(request).status == single.for_request(request).status == 503
        result_of(single.follow(ME, connection, request))
    assert [(each.status, each.fields) for each in sent] == [(503, single.fields[1:])]


def test_temporary_files_report_exhaustion(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(tempfile, "tempdir", None)
    monkeypatch.setattr("meshrt.web.http.uploads.in_pool", in_place)
    with no_free_descriptors():
        assert file.temporary_directory() == Err(OS_ERROR)
        assert result_of(Upload(Mock()).handle_request(ME, Mock())).status == 503


def test_glob_panics_instead_of_returning_too_few_paths() -> None:
    import_module("glob")
    with no_free_descriptors(), pytest.raises(Panic, match=f"File.glob: {TOO_MANY}"):
        file.glob("/*")


def test_time_zone_is_not_reported_as_unknown() -> None:
    import_module("meshrt.values.calendar.zones")
    ZoneInfo.clear_cache(only_keys=["Asia/Thimphu"])
    with no_free_descriptors(), pytest.raises(Panic, match=f"Asia/Thimphu.*{TOO_MANY}"):
        datetime.offset(0, "Asia/Thimphu")


def test_codec_that_cannot_be_imported_is_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    response = Mock(headers={"content-type": "text/plain; charset=koi8-r"})
    monkeypatch.setattr(streams, "_open", AsyncMock(return_value=Ok(response)))
    monkeypatch.setattr(streams, "BodyReader", lambda *_: Mock(read=AsyncMock(return_value=b"a")))
    stream = streams.Stream(ME, is_binary=False)

    async def read() -> None:
        with monkeypatch.context() as patch:
            patch.setattr(codecs, "lookup", Mock(side_effect=OSError(errno.EMFILE, TOO_MANY)))
            assert file.read_encoded("/dev/null", "koi8-r") == Err(OS_ERROR)
            await stream.open(Mock())
            await stream.read()

    trio.run(read)
    assert stream.outcome == Err(OS_ERROR)


def test_host_is_not_reported_as_unknown(monkeypatch: pytest.MonkeyPatch) -> None:
    # The first lookup of glibc fails in this way if it cannot read its configuration.
    monkeypatch.setattr(trio.socket, "getaddrinfo", AsyncMock(side_effect=UNKNOWN_HOST))

    async def resolve() -> None:
        with no_free_descriptors():
            assert errors.text_of(UNKNOWN_HOST) == OS_ERROR
            assert dialling._os_text(UNKNOWN_HOST) == TOO_MANY
            with pytest.raises(OSError, match=TOO_MANY):
                await discovery_task._resolve("seed")

    trio.run(resolve)
    assert errors.text_of(UNKNOWN_HOST) == "DNS_FAILURE: unknown host"
