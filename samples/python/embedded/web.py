"""A FastAPI application with a Mesh struct as its request and response."""

import meshc.importer

meshc.importer.install("shop")

from fastapi import FastAPI  # noqa: E402
from shop import Item  # noqa: E402

app = FastAPI()


@app.post("/double")
def double(item: Item) -> Item:
    return Item(item.name, 2 * item.price)
