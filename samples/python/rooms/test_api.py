"""Tests of api.py, in the test's process and on real nodes."""

from api import app
from fastapi.testclient import TestClient


def test_joining_twice_counts_once(mesh):
    with TestClient(app) as http:
        assert http.put("/rooms/red/ann").json() == 1
        assert http.put("/rooms/red/ann").json() == 1


def test_rooms_on_real_nodes(mesh_client):
    mesh_client.start("game", 2)
    with TestClient(app) as http:
        assert http.put("/rooms/red/bob").json() == 1
