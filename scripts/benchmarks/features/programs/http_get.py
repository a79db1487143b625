"""Send GET requests, each on a new connection. The Python version is urllib."""

import os
from urllib.request import urlopen


def fetch(url: str) -> str:
    with urlopen(url) as response:
        body: bytes = response.read()
    return body.decode()


def run(n: int) -> str:
    return str(sum(len(fetch(f"{os.environ['SERVER_URL']}/items/{i}")) for i in range(n)))
