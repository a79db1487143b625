"""Send GET requests over one connection. The Python version is the synchronous client of httpx2."""

import os

import httpx2

client = httpx2.Client(trust_env=False)


def run(n: int) -> str:
    return str(sum(len(client.get(f"{os.environ['SERVER_URL']}/items/{i}").text) for i in range(n)))
