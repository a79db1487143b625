"""Check that Mesh installs from wheels on each platform, and beside popular packages.

The check reads the metadata of PyPI with uv, and installs nothing. Its result can change whenever
one of the packages has a new release.
"""

import argparse
import os
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import Executor, Future, ThreadPoolExecutor
from typing import NamedTuple

from scripts.dependencies import read_pyproject

PLATFORMS = {
    "Linux, x86-64": "x86_64-manylinux_2_28",
    "Linux, Arm": "aarch64-manylinux_2_28",
    "macOS 15, Intel": "x86_64-apple-darwin",
    "macOS 15, Arm": "aarch64-apple-darwin",
    "Windows, x86-64": "x86_64-pc-windows-msvc",
}
# google-re2 has no wheel for musl, so a failure there is only reported.
MUSL = "x86_64-unknown-linux-musl"

POPULAR = (
    "anthropic",
    "boto3",
    "celery",
    "dbos",
    "django",
    "fastapi",
    "google-genai",
    "langchain",
    "openai",
    "pandas",
    "streamlit",
    "supabase",
    "temporalio",
)


class Check(NamedTuple):
    """A running check. The result of `failure` is an explanation, or empty if the check passed."""

    title: str
    failure: Future[str]
    is_required: bool = True


class Unresolvable(Exception):
    """The requirements have no solution. The argument is the explanation of uv."""


def resolve(
    requirements: list[str],
    *options: str,
    platform: str = PLATFORMS["Linux, x86-64"],
) -> list[str]:
    """Return the newest versions that fit, as `NAME==VERSION`. Raises `Unresolvable`."""
    command = [sys.executable, "-m", "uv", "pip", "compile", "-", "--quiet", *options]
    command += ["--no-header", "--no-annotate"]
    command += ["--python", sys.executable, "--python-platform", platform]
    done = subprocess.run(
        command,
        input="\n".join(requirements),
        env=os.environ | {"MACOSX_DEPLOYMENT_TARGET": "15.0"},
        capture_output=True,
        text=True,
        timeout=600,
        check=False,
    )
    if done.returncode != 0:
        raise Unresolvable(done.stderr.strip())
    return done.stdout.split()


def mesh_requirements(without_extra: str = "") -> list[str]:
    """Return the dependencies of Mesh and of its extras."""
    project = read_pyproject()["project"]
    extras = project["optional-dependencies"]
    optional = [text for name in extras if name != without_extra for text in extras[name]]
    return [*project["dependencies"], *optional]


def wheel_failure(platform: str) -> str:
    """Return why pip would have to compile a package, or an empty string."""
    try:
        # pip prefers a newer source distribution to an older wheel, so the versions come first.
        versions = resolve(mesh_requirements(), platform=platform)
        resolve(versions, "--no-deps", "--only-binary=:all:", platform=platform)
    except Unresolvable as error:
        return str(error)
    return ""


def conflict(requirements: list[str]) -> str:
    """Return why `requirements` have no solution, or an empty string."""
    try:
        resolve(requirements, "--only-binary=:all:")
    except Unresolvable as error:
        return str(error)
    return ""


def start_checks(pool: Executor) -> Iterator[Check]:
    """Submit all checks to `pool`."""
    for name, platform in PLATFORMS.items():
        yield Check(f"wheels for {name}", pool.submit(wheel_failure, platform))
    failure = pool.submit(wheel_failure, MUSL)
    yield Check("wheels for Linux with musl", failure, is_required=False)

    # Without exact versions, the resolver would avoid a conflict by choosing an old release.
    releases = resolve(list(POPULAR), "--no-deps")
    mesh = mesh_requirements(without_extra="websocket")
    for release in releases:
        yield Check(f"beside {release}", pool.submit(conflict, [*mesh, release]))
    failure = pool.submit(conflict, [*mesh, *releases])
    # The packages may also conflict with each other.
    yield Check("beside all of them", failure, is_required=not conflict(releases))


def main() -> int:
    """Print the result of each check, and return the exit status."""
    argparse.ArgumentParser(prog="./scripts/check resolution", description=__doc__).parse_args()
    status = 0
    # The checks mostly wait for the network.
    with ThreadPoolExecutor(4) as pool:
        try:
            checks = list(start_checks(pool))
        except Unresolvable as error:
            sys.exit(f"cannot find the current releases: {error}")
        for check in checks:
            failure = check.failure.result()
            verdict = "ok" if not failure else "FAILED" if check.is_required else "note"
            print(f"{verdict:8}{check.title}", flush=True)
            for line in filter(None, failure.splitlines()):
                print(f"{'':8}{line}")
            status |= verdict == "FAILED"
    return status


if __name__ == "__main__":
    sys.exit(main())
