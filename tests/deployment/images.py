"""An interpreter of Dockerfiles, which needs neither Docker nor a registry.

Each stage is a directory, and its commands run in a chroot with PID and mount namespaces. The base
image `python` is a stand-in: the test's interpreter, the host's shared libraries and a few of its
programs. `apt-get install` copies further programs from the host. Like Docker, the interpreter
fails if a step needs something that no earlier step has provided. Unknown syntax is an error.
"""

import io
import json
import os
import shlex
import shutil
import subprocess
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from docker.utils.build import exclude_paths
from dockerfile_parse import DockerfileParser
from dockerfile_parse.util import extract_key_values

from tests.support.namespaces import unshare

TIMEOUT = 300

_PYTHON = Path(sys.executable).resolve()
_BASE_PROGRAMS = "sh", "env", "chmod", "chown", "cp", "mkdir", "rm", "sleep"
_LIBRARIES = (
    "/lib",
    "/lib64",
    "/usr/lib",
    "/usr/lib64",
    "/etc/ld.so.cache",
    str(Path(sys.base_prefix, "lib").resolve()),
)
_APT_GET = """#!/bin/sh -e
[ "$1" != update ] || exec mkdir -p /var/lib/apt/lists/debian
[ -d /var/lib/apt/lists/debian ]
shift
for name; do
    case $name in -*) ;; *) cp -a "/var/debian/$name/." /usr/bin ;; esac
done
"""


class StepFailed(Exception):
    """A `RUN` instruction has failed. The message has its output."""


@dataclass
class Image:
    """The files and the configuration of a stage.

    Attributes:
        shared: The paths of the host that are mounted read-only at the same place.
    """

    root: Path
    shared: list[Path] = field(default_factory=list)
    env: dict[str, str] = field(default_factory=dict)
    workdir: str = "/"
    user: str = "0:0"
    volumes: list[str] = field(default_factory=list)
    entrypoint: list[str] = field(default_factory=list)
    cmd: list[str] = field(default_factory=list)

    def path(self, inside: str | Path) -> Path:
        """Return the host's path for a path in the image."""
        return self.root / Path(self.workdir, inside).relative_to("/")

    def command(
        self,
        arguments: Sequence[str],
        env: Mapping[str, str],
        *,
        mounts: Sequence[Path] = (),
        read_only: bool = False,
        empty_directories: Sequence[str] = (),
    ) -> list[str]:
        """Return the host's command that runs `arguments` in the image, as process 1.

        `mounts` are shared in addition to `shared`. With `read_only`, only the volumes and the
        `empty_directories` are writable. Only root can switch to the image's user.
        """
        steps: list[list[str | Path]] = [["mount", "--bind", self.root, self.root]]
        steps += [["mount", "-t", "tmpfs", "none", self.path(name)] for name in empty_directories]
        for source in [*self.shared, *mounts]:
            target = self.path(source)
            steps.append(["mkdir", "-p", target if source.is_dir() else target.parent])
            steps += [["touch", target], ["mount", "--bind", "-o", "ro", source, target]]
        steps += [["mount", "--rbind", name, self.path(name)] for name in ("/dev", "/proc")]
        steps += [["mount", "--bind", self.path(name), self.path(name)] for name in self.volumes]
        if read_only:
            steps.append(["mount", "-o", "remount,bind,ro", self.root])
        enter = ["exec", "unshare", f"--root={self.root}", f"--wd={self.workdir}"]
        if os.geteuid() == 0:
            user, group = self.user.split(":")
            enter += [f"--setuid={user}", f"--setgid={group}"]
        variables = [f"{name}={value}" for name, value in {**self.env, **env}.items()]
        steps.append([*enter, "/usr/bin/env", "-i", *variables, *arguments])
        script = "\n".join(shlex.join(map(str, step)) for step in steps)
        return [*unshare(), "sh", "-ec", script]


@dataclass
class Builder:
    """The equivalent of `docker build`.

    Attributes:
        directory: The place for the stages.
        debian: The host's programs that each Debian package installs.
        contexts: The values of `--build-context`.
        mounts: The paths of the host that replace the network. Only `RUN` sees them.
        env: Additional variables for `RUN`.
    """

    directory: Path
    debian: Mapping[str, Sequence[Path]]
    contexts: Mapping[str, Path]
    mounts: Sequence[Path] = ()
    env: Mapping[str, str] = field(default_factory=dict)

    def build(self, project: Path) -> Image:
        """Execute the project's Dockerfile, and return its last stage. Raises `StepFailed`."""
        parser = DockerfileParser(fileobj=io.BytesIO((project / "Dockerfile").read_bytes()))
        stages: dict[str, Image] = {}
        for step in parser.structure:
            value = step["value"]
            match step["instruction"], value.split():
                case "COMMENT" | "EXPOSE", _:
                    pass
                case "FROM", [base, *alias]:
                    name = alias[1] if alias else str(len(stages))
                    image = stages[name] = self._base_image(base, self.directory / name)
                case "RUN", _:
                    self._run(image, value)
                case "COPY", [".", target]:
                    copy_context(project, image.path(target))
                case "COPY", [option, source, target] if option.startswith("--from="):
                    name = option.removeprefix("--from=")
                    if name in self.contexts:
                        copy_context(self.contexts[name] / source, image.path(target))
                    else:
                        origin = stages[name].path(source)
                        shutil.copytree(origin, image.path(target), True, dirs_exist_ok=True)
                case "ENV", _:
                    image.env |= extract_key_values(True, {}, image.env, value)
                case "WORKDIR", [directory]:
                    image.workdir = os.path.join(image.workdir, directory)
                    image.path(".").mkdir(parents=True, exist_ok=True)
                case "USER", [user]:
                    image.user = user
                case "VOLUME", volumes:
                    image.volumes += volumes
                case "ENTRYPOINT", _:
                    image.entrypoint = json.loads(value)
                case "CMD", _:
                    image.cmd = json.loads(value)
                case _:
                    raise NotImplementedError(step["content"])
        return image

    def _run(self, image: Image, script: str) -> None:
        command = image.command(["sh", "-c", script], self.env, mounts=self.mounts)
        done = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT, check=False)
        if done.returncode:
            raise StepFailed(f"RUN {script}\n{done.stdout}{done.stderr}")

    def _base_image(self, name: str, root: Path) -> Image:
        root.mkdir(parents=True)
        if name == "scratch":
            return Image(root)
        assert name.startswith("python:"), name
        libraries = [Path(path) for path in dict.fromkeys(_LIBRARIES) if os.path.exists(path)]
        image = Image(root, libraries, {"PATH": f"{_PYTHON.parent}:/usr/bin"})
        for directory in "dev", "proc", "tmp", "usr/bin", _PYTHON.parent:
            image.path(directory).mkdir(parents=True, exist_ok=True)
        image.path("tmp").chmod(0o1777)
        image.path("bin").symlink_to("usr/bin")
        shutil.copy(_PYTHON, image.path(_PYTHON.with_name("python")))
        for program in _BASE_PROGRAMS:
            shutil.copy(shutil.which(program) or program, image.path("usr/bin"))
        image.path("usr/bin/apt-get").write_text(_APT_GET)
        image.path("usr/bin/apt-get").chmod(0o755)
        for package, programs in self.debian.items():
            image.path(f"var/debian/{package}").mkdir(parents=True)
            for path in programs:
                shutil.copy(path, image.path(f"var/debian/{package}"))
        return image


def copy_context(context: Path, target: Path) -> None:
    """Copy the files of a build context that its `.dockerignore` does not exclude."""
    ignore = context / ".dockerignore"
    lines = ignore.read_text().splitlines() if ignore.exists() else []
    patterns = [line for line in lines if line and not line.startswith("#")]
    for name in sorted(exclude_paths(str(context), patterns)):
        if not (context / name).is_dir():
            (target / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(context / name, target / name)
