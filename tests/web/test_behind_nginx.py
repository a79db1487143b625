"""Static files and cookies in Chromium, behind nginx with the documented directives and TLS."""

import os
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.docs.code_blocks import BLOCKS, ROOT
from tests.support.certificates import TestAuthority
from tests.support.free_ports import reserved_ports
from tests.support.project_files import write_files
from tests.web.browser import Page, running_browser
from tests.web.http_client import Client, port_of
from tests.web.nginx import running_nginx

pytestmark = pytest.mark.slow

PROGRAM = Path(__file__).parent / "programs" / "proxied.mpl"

LONG_AGO = 1_000_000_000

# Two cookies of each group have 4,096 bytes each. Together, they are all that Chromium keeps.
GROUPS = range(10, 100)

FIRST_MESSAGE = """new Promise(resolve => {
  const socket = new WebSocket("/live")
  socket.onmessage = event => resolve(event.data)
  socket.onclose = () => resolve("closed")
})"""


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    files = {
        "index.html": '<!doctype html><script src="/app.js"></script>',
        "app.js": "",
        ".well-known/acme-challenge/token": "token.key",
    }
    return write_files(tmp_path_factory.mktemp("public"), files)


@pytest.fixture(scope="module")
def ports(folder: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, int]]:
    """Yield the ports of nginx by URL scheme."""
    (block,) = (each for each in BLOCKS[ROOT / "docs/topics/web.md"] if each.language == "nginx")
    certificate, key = TestAuthority(tmp_path_factory.mktemp("authority")).files("localhost")
    with killing_programs(), reserved_ports(1) as (tls_port,):
        server = (
            f"listen 127.0.0.1:{tls_port} ssl;"
            f"ssl_certificate {certificate}; ssl_certificate_key {key}; {block.text}"
        )
        with running_nginx(port_of(Program(PROGRAM, str(folder))), server=server) as port:
            yield {"http": port, "https": tls_port}


@pytest.fixture(scope="module")
def page() -> Iterator[Page]:
    with running_browser() as browser:
        browser.command("Security.setIgnoreCertificateErrors", ignore=True)
        yield browser.open("about:blank")


def visit(page: Page, ports: dict[str, int], scheme: str) -> None:
    page.command("Page.navigate", url=f"{scheme}://127.0.0.1:{ports[scheme]}/")
    page.loaded()


def fetch(page: Page, path: str) -> tuple[int, str]:
    status, body = page.value(f"fetch('{path}').then(async r => [r.status, await r.text()])")
    return status, body


def test_browser_runs_the_script_of_each_deployment(
    page: Page, ports: dict[str, int], folder: Path
) -> None:
    # The second release keeps the size and the time, and the third is a rollback.
    for version, modified in ((1, LONG_AGO), (2, LONG_AGO), (3, LONG_AGO - 3600)):
        (folder / "next.js").write_text(f"const version = {version}")
        os.utime(folder / "next.js", (modified, modified))
        (folder / "next.js").replace(folder / "app.js")
        # Chromium caches nothing from a server whose certificate it does not trust.
        visit(page, ports, "http")
        assert page.value("version") == version
    visit(page, ports, "http")
    # Resource Timing counts 300 bytes for the head of a response, so this one had no body.
    script = "performance.getEntriesByName(`${origin}/app.js`)[0].transferSize"
    assert (page.value("version"), page.value(script)) == (3, 300)


@pytest.mark.parametrize("scheme", ["http", "https"])
def test_cookies_are_secure_only_over_https(page: Page, ports: dict[str, int], scheme: str) -> None:
    page.command("Network.clearBrowserCookies")
    visit(page, ports, scheme)
    assert page.value(FIRST_MESSAGE) == "0"
    assert fetch(page, "/login/10") == (200, "")
    cookies = page.command("Network.getCookies")["cookies"]
    assert {cookie["name"]: cookie["secure"] for cookie in cookies} == dict.fromkeys(
        ("a10", "b10", "live"), scheme == "https"
    )
    assert fetch(page, "/logout/10") == (200, "")
    assert fetch(page, "/size") == (200, str(len("live=1")))


def test_browser_with_all_its_cookies_can_log_out(page: Page, ports: dict[str, int]) -> None:
    page.command("Network.clearBrowserCookies")
    visit(page, ports, "https")
    for group in GROUPS:
        assert fetch(page, f"/login/{group}") == (200, "")
    size = 180 * len(f"a10={'t' * 4093}; ") - len("; ")
    assert fetch(page, "/size") == (200, str(size))
    assert fetch(page, "/logout/10") == (200, "")
    assert page.value(FIRST_MESSAGE) == str(size - 2 * 4099)


def test_well_known_file_is_served(ports: dict[str, int]) -> None:
    with Client(ports["http"]) as client:
        assert client.request("/.well-known/acme-challenge/token").body == "token.key"
