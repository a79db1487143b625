"""The images of the builds, which Buildah creates from the template's `Dockerfile`.

Buildah's layers and the finished images stay in `CACHE`. An unchanged checkout builds nothing, and
the further builds share all layers up to the project's files with the first.
"""

import hashlib
import re
import shutil
import ssl
import subprocess
import tempfile
from pathlib import Path
from typing import Final

from tests.cluster.acceptance import say
from tests.deployment.images import copy_context
from tests.kubernetes import builds
from tests.support.conda_forge import INSTALL_DIR, programs, python_package
from tests.support.isolation import Untested, require

CACHE: Final = INSTALL_DIR / "kubernetes-images"

LAYOUT: Final = CACHE / "layout"
"""The finished images, in the layout of the Open Container Initiative."""

SANDBOX: Final = "localhost/sandbox:1"
"""The image that holds the namespaces of each pod, in place of Kubernetes' `pause`."""

DEBOOTSTRAP: Final = "debootstrap"

_ROOT = Path(__file__).parents[2]
_TIMEOUT = 3600


def _run(*command: str | Path) -> str:
    # The mounts of an interrupted command disappear with the namespace.
    isolated = ["unshare", "--mount", *command]
    done = subprocess.run(isolated, capture_output=True, text=True, timeout=_TIMEOUT, check=False)
    assert not done.returncode, f"{command[0]} failed:\n{done.stdout[-3000:]}{done.stderr[-3000:]}"
    return done.stdout.strip()


def _buildah(*arguments: str | Path) -> str:
    storage = ["--root", CACHE / "storage", "--runroot", CACHE / "run", "--storage-driver=overlay"]
    return _run("buildah", *storage, *arguments)


def _digest(base: str, directory: Path) -> str:
    digest = hashlib.sha256(base.encode() + Path(__file__).read_bytes())
    for path in sorted(directory.rglob("*")):
        if path.is_file():
            digest.update(repr((str(path.relative_to(directory)), path.read_bytes())).encode())
    return digest.hexdigest()


def _debootstrap(tree: Path) -> str:
    """Create a Debian image with Python that uses this machine's certificates and APT settings."""
    version = (_ROOT / ".python-version").read_text().strip()
    name = f"localhost/debootstrap-{version}"
    if name in _buildah("images", "--format", "{{.Name}}").split():
        return name
    require({"debootstrap": "debootstrap"})
    say("creating the base image with debootstrap")
    _run("debootstrap", "--variant=minbase", "--include=ca-certificates", "bookworm", tree)
    # Debian's Python is too old. Like the official image, this one has Python in /usr/local.
    python = programs([python_package(version)], INSTALL_DIR / f"python{version}").parent
    shutil.rmtree(tree / "usr/local")
    shutil.copytree(python, tree / "usr/local", symlinks=True)
    for package in tree.glob("var/cache/apt/archives/*.deb"):
        package.unlink()
    shutil.copy(ssl.get_default_verify_paths().cafile, tree / "etc/host.crt")
    settings = re.findall(r"(?m)^Acquire::(?:Check-|\w+::Proxy).*\n", _run("apt-config", "dump"))
    (tree / "etc/apt/apt.conf.d/99host").write_text("".join(settings))
    (tree / "etc/dpkg/dpkg.cfg.d/fast").write_text("force-unsafe-io\n")
    container = _buildah("from", "scratch")
    _buildah("add", container, tree, "/")
    path = "--env=PATH=/usr/local/bin:/usr/sbin:/usr/bin"
    _buildah("config", path, "--env=PIP_CERT=/etc/host.crt", container)
    _buildah("commit", "--rm", container, name)
    shutil.rmtree(tree)
    return name


def _pull(base: str) -> str:
    try:
        return _buildah("pull", "--quiet", "--policy=missing", base)
    except AssertionError as error:
        reason = str(error).splitlines()[-1]
        raise Untested(
            f"cannot get the base image {base} ({reason}). Pass --base-image {DEBOOTSTRAP}, or "
            "--base-image docker-archive:FILE"
        ) from None


def build_images(base: str | None) -> None:
    """Bring `LAYOUT` up to date. This needs the package registries.

    `base` is `DEBOOTSTRAP`, a reference that Buildah can pull, or None for the `Dockerfile`'s own
    base image. Raises `Untested` if that is unavailable.
    """
    CACHE.mkdir(parents=True, exist_ok=True)
    stamp = CACHE / "digest"
    with tempfile.TemporaryDirectory() as name:
        work = Path(name)
        copy_context(_ROOT, work / "mesh")
        projects = {}
        for build in builds.ALL:
            (directory := work / build.rpartition("/")[2].replace(":", "-")).mkdir()
            projects[build] = builds.write_project(directory, build)
        dockerfile = (projects[builds.FIRST] / "Dockerfile").read_text()
        (own_base,) = set(re.findall(r"(?m)^FROM (python:\S+)", dockerfile))
        if base == DEBOOTSTRAP:
            image = _debootstrap(work / "tree")
        else:
            image = _pull(base or f"docker.io/library/{own_base}")
        digest = _digest(image, work)
        if stamp.exists() and stamp.read_text() == digest:
            return
        stamp.unlink(missing_ok=True)
        shutil.rmtree(LAYOUT, ignore_errors=True)
        # Buildah prefers this name to that of the official image.
        _buildah("tag", image, f"localhost/{own_base}")
        options = ["--layers", "--isolation=chroot", "--pull-never"]
        for build, project in projects.items():
            say(f"building {build}")
            _buildah("build", *options, f"--build-context=mesh={work}/mesh", "-t", build, project)
        container = _buildah("from", "--pull-never", builds.FIRST)
        _buildah("config", '--entrypoint=["tini", "sleep", "infinity"]', "--cmd=", container)
        _buildah("commit", "--rm", container, SANDBOX)
        for build in [*projects, SANDBOX]:
            _buildah("push", "--disable-compression", build, f"oci:{LAYOUT}:{build}")
        stamp.write_text(digest)
