"""A running `meshc observe --web`."""

import subprocess
from collections.abc import Iterator
from contextlib import contextmanager

from tests.cluster.mesh_programs import COOKIE
from tests.support import forking


@contextmanager
def running_dashboard(node: str, *options: str) -> Iterator[tuple[subprocess.Popen[str], str]]:
    """Run the dashboard of a node's cluster. Yield its OS process and its URL."""
    command = [*forking.MESHC, "observe", node, "--web", "--cookie", COOKIE, *options]
    with forking.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout is not None
            url = process.stdout.readline().strip()
            assert url.startswith("http://127.0.0.1:"), url
            yield process, url
        finally:
            process.kill()
