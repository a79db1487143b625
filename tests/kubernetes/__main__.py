"""Acceptance run of the `durable` template on a real Kubernetes.

Usage: ./scripts/check kubernetes [--base-image IMAGE] [--only NAME,NAME]
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from tests.cluster.acceptance import say
from tests.kubernetes import images
from tests.kubernetes.cluster import LOGS, kubectl_command, start_cluster
from tests.kubernetes.masks import machine_state
from tests.kubernetes.scenarios import SCENARIOS
from tests.kubernetes.shop import Shop
from tests.support.conda_forge import INSTALL_DIR, Missing, programs
from tests.support.isolation import (
    UNTESTED,
    Untested,
    is_isolated,
    isolate,
    isolating_prefix,
    require,
)

_DEBIAN = {
    "buildah": "buildah",
    "containerd": "containerd",
    "/usr/lib/cni/bridge": "containernetworking-plugins",
    "iptables": "iptables",
    "openssl": "openssl",
    "pg_ctlcluster": "postgresql",
    "runc": "runc",
}

# Debian's Prometheus cannot discover pods.
_CONDA_FORGE = [
    "kubernetes-server 1.34.*",
    "kubernetes-client 1.34.*",
    "etcd",
    "coredns",
    "prometheus",
]


def _parse(arguments: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="./scripts/check kubernetes",
        description="Build the image of the template `durable`, and run its manifests on a real "
        "Kubernetes, in namespaces without a route to the outside.",
        epilog=f"It needs Linux, root, 4 GB of memory and the Debian packages "
        f"{' '.join(_DEBIAN.values())} iproute2 tini. It downloads Kubernetes, etcd, CoreDNS and "
        f"Prometheus from conda-forge, and keeps the images in .programs/{images.CACHE.name}, "
        f"which you can delete. The exit status is {UNTESTED} if the machine cannot run the check.",
    )
    parser.add_argument(
        "--base-image",
        metavar="IMAGE",
        help="replace the Dockerfile's base image with another Debian image that has Python: a "
        f"name in a registry, docker-archive:FILE, or `{images.DEBOOTSTRAP}`, which creates one "
        "with the Debian package of that name",
    )
    parser.add_argument(
        "--only",
        metavar="NAME,NAME",
        type=lambda text: text.split(","),
        default=list(SCENARIOS),
        help=f"run only these scenarios: {', '.join(SCENARIOS)}",
    )
    options = parser.parse_args(arguments)
    if unknown := [name for name in options.only if name not in SCENARIOS]:
        parser.error(f"unknown scenario {unknown[0]}: choose from {', '.join(SCENARIOS)}")
    return options


def _prepare_and_isolate(base: str | None) -> None:
    """Install and build with the network, and then run the check again without it."""
    if os.geteuid() != 0:
        raise Untested("it needs root, because containerd and the kubelet do")
    require(_DEBIAN)
    isolating_prefix()
    os.environ["PATH"] = (
        f"{programs(_CONDA_FORGE, INSTALL_DIR / 'kubernetes')}:{os.environ['PATH']}"
    )
    images.build_images(base)
    before = machine_state()
    try:
        isolate()
    finally:
        changes = sorted(before.items() ^ machine_state().items())
        assert not changes, f"the machine has changed: {changes}"
        say("the machine's kernel settings and control groups are unchanged")


def _save_logs() -> Path:
    folder = Path(tempfile.mkdtemp(prefix="mesh-kubernetes-"))
    with (folder / "objects.txt").open("w") as file:
        command = kubectl_command("describe", "pods,hpa", "--request-timeout=20s")
        subprocess.run(command, stdout=file, stderr=file, check=False)
    shutil.copytree(LOGS, folder, symlinks=True, dirs_exist_ok=True)
    return folder


def _run(names: list[str]) -> None:
    say("starting Kubernetes")
    start_cluster()
    say("deploying the template")
    shop = Shop()
    for name in dict.fromkeys(names):
        print(f"  {name:18}", end="", flush=True)
        started = time.monotonic()
        observations = SCENARIOS[name](shop)
        shop.audit()
        say(f"{observations} ({time.monotonic() - started:.0f} s)")
    say(f"each of {len(shop.orders):,} orders was sold and shipped once")


def main(arguments: list[str]) -> int:
    """Run the check, and return its exit status."""
    options = _parse(arguments)
    try:
        if not is_isolated():
            _prepare_and_isolate(options.base_image)
        _run(options.only)
    except (Untested, Missing) as reason:
        print(f"Kubernetes is untested: {reason}", file=sys.stderr)
        return UNTESTED
    except (AssertionError, subprocess.TimeoutExpired) as failure:
        say(f"FAILED: {failure}")
        if is_isolated():
            say(f"the logs are in {_save_logs()}")
        return 1
    except KeyboardInterrupt:
        print("interrupted", file=sys.stderr)
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
