"""`Health`: readiness checks for load balancers and orchestrators."""

lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.library.functions import mesh
lazy from meshrt.process.observe.health import CHECKS, Check


@mesh("Health.check", "(String, () -> Bool) -> ()", process=True)
def check(name: str, function: Callable[..., Any]) -> None:
    """Add a check to `/readyz`, or replace the check that has this name.

    `/readyz` responds with 503 and lists `name` if `function` returns false, panics or takes longer
    than 1 second, in which case it is killed. The checks run concurrently, each in a new process,
    and only when a client requests `/readyz` or the metrics. A result is cached for 1 second. The
    environment variable `MESH_ADMIN` or `HTTP.admin` enables the route.

    Example: Health.check("uploads", fn -> File.is_dir("uploads") end)
    """
    CHECKS[name] = Check(function)
