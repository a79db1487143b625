"""HTTP requests to the service of the `durable` template."""

from contextlib import closing
from http.client import HTTPConnection

from tests.cluster.mesh_programs import TIMEOUT


def request(host: str, port: int, method: str, path: str) -> tuple[int, str]:
    """Send a request, and repeat it after a 503, which a stalled node can cause."""
    for _ in range(5):
        with closing(HTTPConnection(host, port, timeout=TIMEOUT)) as connection:
            connection.request(method, path)
            response = connection.getresponse()
            body = response.read().decode()
        if response.status != 503:
            break
    return response.status, body
