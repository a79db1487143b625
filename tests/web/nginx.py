"""nginx as a reverse proxy in front of a test's server."""

import os
import re
import shutil
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest

from tests.support.free_ports import reserved_ports

_PAGE = Path(__file__).parents[2] / "docs/topics/web.md"

FORWARDING = "\n".join(re.findall(r"(?m)^proxy_.*;$", _PAGE.read_text()))
"""The documented directives, which forward `Host` with its port, and the upgrade to a WebSocket."""

# The paths that nginx was built with are writable only for root.
_CONFIGURATION = """
daemon off;
master_process off;
pid nginx.pid;
error_log stderr crit;
events {{}}
http {{
  access_log off;
  client_body_temp_path body;
  proxy_temp_path proxy;
  fastcgi_temp_path fastcgi;
  scgi_temp_path scgi;
  uwsgi_temp_path uwsgi;
  upstream mesh {{
    server 127.0.0.1:{target};
    {upstream}
  }}
  server {{
    listen 127.0.0.1:{port};
    {server}
    location / {{
      proxy_pass http://mesh;
      {location}
    }}
  }}
}}
"""


@contextmanager
def running_nginx(
    target: int, location: str = "", upstream: str = "", server: str = ""
) -> Iterator[int]:
    """Run nginx as a proxy for the port `target`, and yield its own port.

    `location`, `upstream` and `server` are further directives for those blocks. Without any, nginx
    has its defaults: it speaks HTTP/1.0, replaces `Host`, and forwards no `Upgrade`.

    Skips the test if nginx is not installed.
    """
    program = shutil.which("nginx", path=f"{os.environ['PATH']}{os.pathsep}/usr/sbin")
    if program is None:
        pytest.skip("nginx is not installed")
    with reserved_ports(1) as (port,), tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "nginx.conf")
        path.write_text(
            _CONFIGURATION.format(
                target=target, port=port, location=location, upstream=upstream, server=server
            )
        )
        with subprocess.Popen([program, "-e", "stderr", "-p", folder, "-c", path]) as process:
            try:
                _wait_until_listening(process, port)
                yield port
            finally:
                process.kill()


def _wait_until_listening(process: subprocess.Popen[bytes], port: int) -> None:
    while process.poll() is None:
        with suppress(ConnectionRefusedError), socket.create_connection(("127.0.0.1", port)):
            return
        time.sleep(0.01)
    pytest.fail("nginx did not start")
