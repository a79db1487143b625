"""The systems that `bench remote` compares, with their launch commands and versions."""

import datetime
import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from importlib.metadata import PackageNotFoundError, version
from pathlib import Path
from secrets import token_hex

from scripts.benchmarks.peers import PEERS

ROOT = Path(__file__).parents[3]
HERE = Path(__file__).parent
TIMEOUT = 300
"""The timeout for one measurement, in seconds. Only a hung process reaches it."""

REGISTER = "register"
CALLS = ("service-1", "service-256", "function-1", "function-256")
MESSAGES = ("round-trip", "tuples", "strings", "large")


class Failed(Exception):
    """A measurement failed or timed out."""


@dataclass(slots=True)
class Resources:
    """The resources of one run: five ports, a cookie and a directory for the TLS files."""

    directory: Path
    ports: list[int]
    cookie: str = field(default_factory=lambda: token_hex(16))

    @property
    def certificate(self) -> Path:
        return self.directory / "certificate.pem"

    @property
    def key(self) -> Path:
        return self.directory / "key.pem"


@dataclass(frozen=True, slots=True)
class Side:
    """A system under test.

    `share` is its workload size as a fraction of Mesh's. It skips the workloads in `unsupported`.
    Unless `has_server` is set, the client starts and stops the other OS processes itself.
    """

    name: str
    title: str
    share: float = 1.0
    unsupported: tuple[str, ...] = ()
    has_server: bool = True

    def found(self) -> str | None:
        """Return the installed version, or None if the system is not installed."""
        if self.name == "mesh":
            return ""
        if self.name == "beam":
            return PEERS["beam"].found()
        if self.name == "ray":
            return _ray_version()
        try:
            return version(self.name)
        except PackageNotFoundError:
            return None

    def command(
        self, resources: Resources, role: str, workload: str = "", size: int = 0
    ) -> list[str]:
        """Return the command line for `role`, which is `server` or `client`."""
        if self.name == "beam":
            return _elixir(resources, role, workload, size)
        if self.name == "ray":
            script = [ray_python(), "-m", "scripts.benchmarks.remote.ray_actors"]
            return [*script, workload, str(size)]
        module = {"mesh": "mesh", "trio": "trio_tls", "xoscar": "xoscar_pools"}[self.name]
        command = [sys.executable, "-m", f"scripts.benchmarks.remote.{module}"]
        if self.name == "mesh":
            own, other = (f"s@127.0.0.1:{resources.ports[0]}", f"c@127.0.0.1:{resources.ports[1]}")
            if role == "server":
                return [*command, "0", role, own, resources.cookie]
            return [*command, str(size), role, other, resources.cookie, own, workload]
        port = str(resources.ports[3 if self.name == "trio" else 4])
        what = [] if role == "server" else [workload, str(size)]
        files = [str(resources.certificate), str(resources.key)] if self.name == "trio" else []
        return [*command, role, port, *files, *what]


SIDES = {
    side.name: side
    for side in (
        Side("mesh", "Mesh"),
        Side("trio", "Trio TLS + msgpack", 0.1, (REGISTER, *CALLS)),
        Side("xoscar", "xoscar (no TLS)", 0.05, (REGISTER, *CALLS)),
        Side("ray", "Ray (no TLS)", 0.05, (REGISTER, *MESSAGES), has_server=False),
        Side("beam", "BEAM over TLS"),
    )
}


def ray_python() -> str:
    """Return the Python interpreter that runs Ray."""
    return os.environ.get("MESH_BENCH_RAY_PYTHON", sys.executable)


def _ray_version() -> str | None:
    code = "from importlib.metadata import version; print(version('ray'))"
    try:
        done = subprocess.run(
            [ray_python(), "-c", code], capture_output=True, text=True, check=False
        )
    except OSError:
        return None
    return done.stdout.strip() or None


def _elixir(resources: Resources, role: str, workload: str, size: int) -> list[str]:
    """Return the command line of a BEAM node.

    Both nodes use the same port on different addresses. This avoids starting epmd, which would
    outlive the benchmark.
    """
    last = 1 if role == "server" else 2
    flags = [
        "-proto_dist inet_tls",
        f"-ssl_dist_optfile {resources.directory / 'tls.conf'}",
        f"-start_epmd false -erl_epmd_port {resources.ports[2]}",
        f"-kernel inet_dist_use_interface {{127,0,0,{last}}}",
        "+S 1:1",
    ]
    what = [] if role == "server" else ["s@127.0.0.1", workload, str(size)]
    name = f"{role[0]}@127.0.0.{last}"
    script = str(HERE / "beam.exs")
    start = ["elixir", "--name", name, "--cookie", resources.cookie, "--erl", " ".join(flags)]
    return [*start, script, role, *what]


def prepare(resources: Resources) -> None:
    """Write a self-signed certificate, its key and the BEAM's TLS configuration."""
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec
    from cryptography.x509.oid import NameOID

    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "bench")])
    now = datetime.datetime.now(datetime.UTC)
    day = datetime.timedelta(days=1)
    made = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - day)
        .not_valid_after(now + day)
        .sign(key, hashes.SHA256())
    )
    resources.certificate.write_bytes(made.public_bytes(serialization.Encoding.PEM))
    resources.key.write_bytes(
        key.private_bytes(
            serialization.Encoding.PEM,
            serialization.PrivateFormat.PKCS8,
            serialization.NoEncryption(),
        )
    )
    (resources.directory / "tls.conf").write_text(
        f'[{{server, [{{certfile, "{resources.certificate}"}}, {{keyfile, "{resources.key}"}}, '
        "{verify, verify_none}, {versions, ['tlsv1.3']}]},\n"
        " {client, [{verify, verify_none}, {versions, ['tlsv1.3']}]}].\n"
    )


@contextmanager
def running(command: list[str]) -> Iterator[subprocess.Popen[str]]:
    """Start a process, yield it once it prints "ready", and kill it afterwards."""
    environment = os.environ | {"PYTHONPATH": os.pathsep.join([str(ROOT), _path()])}
    with subprocess.Popen(
        command,
        cwd=ROOT,
        env=environment,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        text=True,
    ) as process:
        try:
            assert process.stdout is not None
            line = process.stdout.readline()
            if not line.startswith("ready"):
                raise Failed(f"{command[0]} failed to start: {line.strip() or 'no output'}")
            yield process
        finally:
            process.kill()


def run_for_json(command: list[str]) -> str:
    """Run a command and return the last JSON array that it prints. Raises `Failed`."""
    environment = os.environ | {"PYTHONPATH": os.pathsep.join([str(ROOT), _path()])}
    try:
        done = subprocess.run(
            command,
            cwd=ROOT,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=TIMEOUT,
            check=False,
        )
    except subprocess.TimeoutExpired as failure:
        raise Failed(f"timed out after {TIMEOUT} s") from failure
    lines = [line for line in done.stdout.splitlines() if line.startswith("[")]
    if not lines:
        raise Failed(([*done.stderr.splitlines(), "no output"])[0])
    return lines[-1]


def _path() -> str:
    return os.environ.get("PYTHONPATH", "")
