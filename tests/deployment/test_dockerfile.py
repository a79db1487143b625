"""The `Dockerfile` of the templates, executed step by step for a project with dependencies."""

import json
import os
import shutil
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
import yaml

pytest.importorskip("docker")
pytest.importorskip("dockerfile_parse")

from tests.cluster.retried_requests import request
from tests.deployment.images import TIMEOUT, Builder, Image, StepFailed
from tests.deployment.wheels import SITE_PACKAGES, link_test_environment, write_wheel
from tests.support.free_ports import reserved_ports
from tests.support.namespaces import children, unshare, user_of
from tests.support.project_files import write_files
from tests.unit.cli.commands import meshc, run_commands
from tests.unit.cli.git_packages import PACKAGE, commit, git, package

pytestmark = pytest.mark.external

ROOT = Path(__file__).parents[2]

MANIFEST = """
shapes = {{ git = "file://{}" }}
money = {{ path = "../money" }}
units = {{ path = "vendor/units" }}
"""

FILES = {
    "main.mpl": """
import Api
from Money import currency
from Server.Menu import menu
from Shapes.Area import area
from Units import unit

fn parts(_) do
  HTTP.response(200, "${area(2, 3)} ${currency()} ${unit()} ${menu()}")
end

fn main() do
  Node.start_from_env().unwrap()
  let router = Api.router() |> HTTP.on_get("/parts", parts)
  HTTP.serve(router, Env.get_int("PORT", 8080), Env.get("HOST", "127.0.0.1"))
end
""",
    "server/menu.mpl": '@python("pricing.menu") pub fn menu() -> String\n',
    "pricing.py": """
import rates, taxes
def menu():
    return f"{open('data/menu.txt').read()} {rates.NAME} {taxes.NAME}"
""",
    "data/menu.txt": "sencha",
    "requirements.txt": "taxes\n",
    "vendor/units/mesh.toml": PACKAGE.format("units", "1.0.0"),
    "vendor/units/units.mpl": 'pub fn unit() = "kg"\n',
    ".env": "PASSWORD=secret\n",
    "../money/mesh.toml": PACKAGE.format("money", "1.0.0"),
    "../money/money.mpl": '@python("currencies.NAME") pub fn currency -> String\n',
    "../money/currencies.py": 'NAME = "EUR"\n',
}


def real_project(directory: Path, origin: Path) -> Path:
    """Generate a project, and add every kind of dependency. Create its Git package in `origin`."""
    git(package(origin, "shapes"), "init")
    commit(origin, "pub fn area(w :: Int, h :: Int) = w * h\n")
    run_commands(directory, "init shop --template durable --deploy kubernetes")
    project = write_files(directory / "shop", FILES)
    manifest = (project / "mesh.toml").read_text() + MANIFEST.format(origin)
    (project / "mesh.toml").write_text(manifest)
    assert meshc("deps", cwd=project).returncode == 0
    # The image must not get this commit, because the lock file has the first.
    commit(origin, "pub fn area(w :: Int, h :: Int) = w + h\n")
    (project / "mesh.toml").write_text(f'{manifest}[python]\nrequires = ["rates"]\n')
    (project / "pricing.py").chmod(0o600)
    dockerfile = project / "Dockerfile"
    dockerfile.write_text(
        dockerfile.read_text().replace("# COPY --from=money", "COPY --from=money")
    )
    return project


def tini() -> Path:
    # The build on conda-forge lacks the option `-s`, which the image uses.
    return Path(shutil.which("tini") or pytest.skip("tini is not installed"))


@pytest.fixture(scope="module")
def project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    unshare()
    directory = tmp_path_factory.mktemp("project")
    return real_project(directory, directory / "origin")


def build(project: Path, directory: Path) -> Image:
    wheels = directory / "wheels"
    link_test_environment(wheels)
    for name in "rates", "taxes":
        write_wheel(wheels, name, "1.0", {f"{name}.py": f"NAME = {name!r}\n"})
    debian = {
        "build-essential": [],
        "git": [Path(shutil.which("git") or "git")],
        "tini": [tini()],
    }
    builder = Builder(
        directory / "stages",
        debian,
        contexts={"mesh": ROOT, "money": project.with_name("money")},
        mounts=[SITE_PACKAGES, wheels, project.with_name("origin")],
        # Despite its value, PIP_NO_COMPILE=0 means `--no-compile`.
        env={"PIP_NO_INDEX": "1", "PIP_FIND_LINKS": str(wheels), "PIP_NO_COMPILE": "0"},
    )
    image = builder.build(project)
    image.shared += [SITE_PACKAGES, wheels / "links"]
    return image


@contextmanager
def serving(image: Image, env: dict[str, str], empty_directories: list[str]) -> Iterator[int]:
    """Start the image with a read-only root, yield process 1 once it serves, and stop it."""
    arguments = [*image.entrypoint, *image.cmd]
    command = image.command(arguments, env, read_only=True, empty_directories=empty_directories)
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as process:
        try:
            assert process.stderr is not None
            lines = ""
            while f":{env['PORT']}\n" not in lines:
                lines += (line := process.stderr.readline())
                assert line, lines
            assert f"0.0.0.0:{env['PORT']}" in lines
            (init,) = children(process.pid)
            yield init
            os.kill(init, signal.SIGTERM)
            errors = process.communicate(timeout=TIMEOUT)[1]
            assert process.returncode == 128 + signal.SIGTERM, errors
        finally:
            # `--kill-child` has no effect on a process that has changed its user.
            for init in children(process.pid):
                os.kill(init, signal.SIGKILL)


def fetch(port: int, path: str, method: str = "GET") -> str:
    status, body = request("127.0.0.1", port, method, path)
    assert status == 200, body
    return body


def test_build_without_a_checkout_of_mesh_names_the_option(project: Path, tmp_path: Path) -> None:
    with pytest.raises(StepFailed, match="\nPass --build-context mesh=DIR"):
        Builder(tmp_path, debian={"build-essential": [], "git": []}, contexts={}).build(project)


def test_image_serves_a_project_with_dependencies(
    project: Path, tmp_path: Path, postgres: str
) -> None:
    image = build(project, tmp_path)
    assert not image.path("/srv/app/.env").exists()
    assert image.user == "65534:65534"
    deployment = next(yaml.safe_load_all((project / "deploy" / "kubernetes.yml").read_text()))
    (container,) = deployment["spec"]["template"]["spec"]["containers"]
    with reserved_ports(2) as (port, admin):
        # As under `docker run --read-only`, the store is in the volume.
        with serving(image, {"PORT": str(port)}, []) as init:
            assert Path(f"/proc/{init}/comm").read_text() == "tini\n"
            assert user_of(init) != 0
            assert fetch(port, "/parts") == "6 EUR kg sencha rates taxes"
            fetch(port, "/stock/sencha/orders/first", "PUT")
        assert image.path("/data/store.db").exists()

        # As in Kubernetes, the program needs the extras for PostgreSQL and for metrics.
        env = {"PORT": str(port), "MESH_ADMIN": str(admin), "MESH_STORE": postgres}
        with serving(image, env, [container["volumeMounts"][0]["mountPath"]]):
            fetch(port, "/stock/sencha/orders/second", "PUT")
            assert json.loads(fetch(port, "/stock/sencha"))["available"] == 9
            assert 'shop_order_requests_total{status="200"} 1.0' in fetch(admin, "/metrics")
