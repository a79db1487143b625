"""A Kubernetes cluster of one machine, whose servers are plain processes.

The servers exit with the namespaces of the check, so nothing here stops them.
"""

import json
import secrets
import socket
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, Final

import yaml

from tests.kubernetes.images import LAYOUT, SANDBOX
from tests.kubernetes.masks import apply_masks
from tests.support.isolation import Untested

HOST: Final = "10.244.0.1"
"""The address at which the pods reach the machine."""

POD_NETWORK: Final = "10.244.0.0/24"

FILES: Final = Path("/var/lib/check")
LOGS: Final = Path("/var/log")

TIMEOUT: Final = 300
"""The seconds after which any wait fails."""

_CONFIG = f"--kubeconfig={FILES}/kubeconfig"

_CONTAINERD = f"""
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{SANDBOX}"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
cni = {{bin_dir = "/usr/lib/cni", conf_dir = "{FILES}"}}
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options = {{BinaryName = "{FILES}/runtime"}}
"""

_NETWORK = {
    "cniVersion": "0.4.0",
    "name": "pods",
    "plugins": [
        {
            "type": "bridge",
            "bridge": "cni0",
            "isDefaultGateway": True,
            "hairpinMode": True,
            "ipam": {"type": "host-local", "subnet": POD_NETWORK},
        }
    ],
}

_KUBELET = f"""
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {{anonymous: {{enabled: true}}, webhook: {{enabled: false}}}}
authorization: {{mode: AlwaysAllow}}
cgroupsPerQOS: false
enforceNodeAllocatable: []
protectKernelDefaults: true
failSwapOn: false
oomScoreAdj: 0
imageGCHighThresholdPercent: 100
evictionHard: {{memory.available: 1Mi}}
volumePluginDir: /run/volume-plugins
clusterDNS: [{HOST}]
clusterDomain: cluster.local
resolvConf: ""
"""

# The lifetimes of the records are those of kubeadm. The first block replaces external DNS.
# Without it, each lookup of an unknown name would end in SERVFAIL, which is a temporary failure.
_COREDNS = f""".:53 {{
    template ANY ANY {{
        rcode NXDOMAIN
    }}
}}
cluster.local:53 in-addr.arpa:53 {{
    errors
    kubernetes cluster.local in-addr.arpa {{
        kubeconfig {FILES}/kubeconfig check
        ttl 30
    }}
    cache 30
    loadbalance
}}
"""

_servers: dict[str, subprocess.Popen[bytes]] = {}


def run(*command: str | Path, text: str = "") -> str:
    """Run a command with the input `text`, and return its output. It must succeed."""
    done = subprocess.run(
        command, input=text, capture_output=True, text=True, timeout=TIMEOUT, check=False
    )
    assert not done.returncode, f"`{' '.join(map(str, command))}` failed: {done.stderr}"
    return done.stdout


def kubectl_command(*arguments: str) -> list[str]:
    """Return the command line of `kubectl` for this cluster."""
    return ["kubectl", _CONFIG, f"--cache-dir={FILES}/cache", *arguments]


def kubectl(*arguments: str, text: str = "") -> str:
    """Run `kubectl`, and return its output."""
    return run(*kubectl_command(*arguments), text=text)


def get(*arguments: str) -> Any:
    """Return the result of `kubectl get`."""
    return json.loads(kubectl("get", *arguments, "--output=json"))


def apply(manifests: str | dict[str, Any]) -> None:
    """Apply manifests. An unknown field or a warning, as of the pod security level, fails."""
    text = manifests if isinstance(manifests, str) else json.dumps(manifests)
    kubectl("apply", "--validate=strict", "--warnings-as-errors", "--filename=-", text=text)


def wait_until[T](condition: Callable[[], T], event: str) -> T:
    """Poll `condition` until its result is true, and return that. `event` describes it."""
    deadline = time.monotonic() + TIMEOUT
    while not (result := condition()):
        for name, server in _servers.items():
            assert server.poll() is None, f"{name} has exited"
        assert time.monotonic() < deadline, f"timed out after {TIMEOUT} s waiting until {event}"
        time.sleep(1)
    return result


def start_server(name: str, *arguments: str) -> None:
    """Start a program that runs until the check exits, with its output in `LOGS`."""
    with (LOGS / f"{name}.log").open("w") as log:
        _servers[name] = subprocess.Popen(
            [name, *arguments], cwd=FILES, stdout=log, stderr=log, start_new_session=True
        )


def _succeeds(*command: str) -> bool:
    return not subprocess.run(command, capture_output=True, timeout=TIMEOUT, check=False).returncode


def _create_network() -> None:
    socket.sethostname("machine")
    try:
        run("ip", "link", "add", "cni0", "type", "bridge")
        # Otherwise the bridge's hardware address changes as pods come and go.
        run("ip", "link", "set", "cni0", "address", "02:00:00:00:00:01", "up")
        run("ip", "address", "add", f"{HOST}/24", "dev", "cni0")
        # Requests to a Service need a route. This one ends at the pods.
        run("ip", "route", "add", "default", "dev", "cni0")
        run("iptables", "--table", "nat", "--list")
    except AssertionError as error:
        raise Untested(f"the machine denies the network of the pods ({error})") from None


def _write_configuration() -> None:
    token = secrets.token_hex()
    server = {"server": "https://127.0.0.1:6443", "insecure-skip-tls-verify": True}
    access = {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": "check",
        "users": [{"name": "check", "user": {"token": token}}],
        "clusters": [{"name": "check", "cluster": server}],
        "contexts": [{"name": "check", "context": {"cluster": "check", "user": "check"}}],
    }
    files = {
        "kubeconfig": yaml.safe_dump(access),
        "tokens.csv": f"{token},admin,1,system:masters\n",
        "accounts.key": run("openssl", "genrsa", "2048"),
        "containerd.toml": _CONTAINERD,
        "pods.conflist": json.dumps(_NETWORK),
        "kubelet.yml": _KUBELET,
        "Corefile": _COREDNS,
        # In this mode, runc accepts read-only control groups.
        "runtime": '#!/bin/sh\nexec runc --rootless=true "$@"\n',
    }
    FILES.mkdir()
    for name, text in files.items():
        (FILES / name).write_text(text)
    (FILES / "runtime").chmod(0o755)


def start_cluster() -> None:
    """Start Kubernetes with the images of the builds. Raises `Untested` after a denial."""
    apply_masks()
    _create_network()
    _write_configuration()
    start_server("etcd", "--data-dir=etcd")
    start_server("containerd", "--config=containerd.toml")
    start_server(
        "kube-apiserver",
        "--etcd-servers=http://127.0.0.1:2379",
        "--cert-dir=certificates",
        "--token-auth-file=tokens.csv",
        f"--advertise-address={HOST}",
        "--service-cluster-ip-range=10.96.0.0/24",
        "--service-account-issuer=check",
        "--service-account-key-file=accounts.key",
        "--service-account-signing-key-file=accounts.key",
        "--kubelet-preferred-address-types=InternalIP",
    )
    wait_until(lambda: _succeeds("ctr", "version"), "containerd runs")
    run("sh", "-c", 'tar -c -C "$0" . | ctr --namespace k8s.io images import -', LAYOUT)
    wait_until(lambda: _succeeds(*kubectl_command("get", "--raw=/readyz")), "the API server runs")
    plugins = "--flex-volume-plugin-dir=/run/volume-plugins"
    start_server("kube-controller-manager", _CONFIG, "--leader-elect=false", plugins)
    start_server("kube-scheduler", _CONFIG, "--leader-elect=false")
    start_server("kubelet", _CONFIG, "--config=kubelet.yml", f"--node-ip={HOST}")
    # The first two options leave the machine's settings alone. With the last, a pod's requests to
    # a Service do not depend on the kernel's module for filtering bridges.
    options = "--conntrack-max-per-core=0", "--oom-score-adj=0", "--masquerade-all"
    start_server("kube-proxy", _CONFIG, *options)
    start_server("coredns")
    for command in (
        kubectl_command("wait", "node/machine", "--for=condition=Ready"),
        kubectl_command("get", "serviceaccount/default"),
    ):
        wait_until(lambda command=command: _succeeds(*command), "the machine is ready")
    kubectl("label", "namespace/default", "pod-security.kubernetes.io/enforce=restricted")
