"""Tests of web.py and of a service."""

from fastapi.testclient import TestClient
from web import app

# isort: split
from shop import Till


def test_double():
    response = TestClient(app).post("/double", json={"name": "tea", "price": 4})
    assert response.json() == {"name": "tea", "price": 8}


def test_till(mesh):
    assert Till.start(1).add_coins(2) == 3
