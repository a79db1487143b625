"""Git dependencies, each installed as the files of one commit under `.mesh/deps`.

A directory under `.mesh` may have come with a cloned project, and a repository's configuration can
specify commands to run. Git therefore runs only on bare repositories that this module has just
created. It reads an installed package's objects, but never its configuration. Git does not write
the working tree either, so hooks, filters and submodules have no effect.
"""

import os
import subprocess
from contextlib import suppress
from tempfile import TemporaryFile
from typing import NamedTuple

from meshc.confinement import writable
from meshc.manifest.graph import Requirement
from meshc.manifest.installed import checked_out
from meshc.manifest.lock import LOCK
from meshc.tools.packages.contents import (
    MAX_ENTRIES,
    File,
    InvalidPackage,
    Limits,
    install,
    is_intact,
    scratch_directory,
)
from meshc.tools.packages.programs import search_path

MAX_BYTES = 250_000_000
"""The total size of the files in the commit of a Git dependency.

Limit (tools, bytes): `meshc deps` rejects the package.
"""

_MAX_LISTING_BYTES = MAX_ENTRIES * 1000
_MAX_ERROR_BYTES = 4000
_MAX_ERROR_LINES = 20
# `ext::` and other remote helpers run commands.
_PROTOCOLS = "file:git:http:https:ssh"
_SETTINGS = "-c", f"core.hooksPath={os.devnull}", "-c", "clone.defaultRemoteName=origin"
# Git sets these for its hooks, from which meshc may be started.
_REPOSITORY_VARIABLES = {
    *("GIT_DIR", "GIT_COMMON_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_QUARANTINE_PATH"),
    *("GIT_OBJECT_DIRECTORY", "GIT_ALTERNATE_OBJECT_DIRECTORIES"),
}


class GitError(Exception):
    """A failed git command. The arguments are the first lines of its error output."""


def fetch_commit(wish: Requirement, root: str, directory: str, locked: str | None) -> str:
    """Clone a dependency, install it in `directory` and return its commit.

    Args:
        wish: The dependency.
        root: The project's directory.
        directory: The destination, which the caller has checked with `writable`.
        locked: The commit in the lock file, or None for the newest that the dependency allows.

    Raises:
        ProjectError: The clone fails, or the commit is missing or does not match the manifest.
        InvalidPackage: The commit has an unsafe path or exceeds a limit.
        OSError: The files cannot be written.
    """
    dependency = wish.dependency
    url = dependency.source
    if dependency.is_local and "://" not in url:
        url = os.path.join(os.path.abspath(wish.directory), url)
    with scratch_directory(root) as scratch:
        repository = _Repository(os.path.join(scratch, "clone"))
        try:
            # `--no-local` treats a repository on disk as untrusted (see git(1), "Security").
            options = "--quiet", "--bare", "--no-local", "--template="
            repository.run("clone", *options, "--", url, repository.path)
            commit = _select_commit(wish, repository, locked)
            files = repository.files(commit)
            # The URL may contain a password.
            repository.run("config", "--remove-section", "remote.origin")
            repository.run("update-ref", "--no-deref", "HEAD", commit)
        except GitError as error:
            first, *others = error.args
            raise wish.dependency_error(
                f"the package `{dependency.name}` cannot be fetched",
                first,
                *(f"git: {line}" for line in others),
                f"the repository is {dependency.source}",
            ) from None
        install(files, directory, scratch, git=repository.path)
    return commit


def restore_commit(root: str, directory: str, commit: str) -> bool | None:
    """Undo any changes to an installed package, without using the network.

    Returns whether files had changed, or None if `directory` does not hold `commit` and the package
    must be fetched. The arguments and errors are those of `fetch_commit`.
    """
    if checked_out(directory) != commit:
        return None
    objects = os.path.abspath(writable(directory, ".git", "objects"))
    if _refers_elsewhere(objects):
        return None
    with scratch_directory(root) as scratch:
        path = os.path.join(scratch, "reader")
        algorithm = "sha1" if len(commit) == 40 else "sha256"
        try:
            _Repository(path).run("init", "--bare", "--template=", f"--object-format={algorithm}")
            files = _Repository(path, objects).files(commit)
        except GitError:
            return None
        if is_intact(files, directory):
            return False
        install(files, directory, scratch, git=os.path.dirname(objects))
    return True


def _refers_elsewhere(objects: str) -> bool:
    """Return whether an object directory has links or alternates, which a clone never has."""
    for directory, directories, files in os.walk(objects):
        paths = (os.path.join(directory, name) for name in (*directories, *files))
        if "alternates" in files or any(map(os.path.islink, paths)):
            return True
    return False


def _select_commit(wish: Requirement, repository: _Repository, locked: str | None) -> str:
    """Return the commit to install. A locked commit must be one that the manifest allows."""
    dependency = wish.dependency
    kind, name = dependency.revision or ("branch", "")
    prefix = {"rev": "", "tag": "refs/tags/", "branch": "refs/heads/"}[kind]
    newest = repository.commit(prefix + name if name else "HEAD")
    revision_text = f"{kind} `{name}`" if name else "default branch"
    if newest is None or (kind == "rev" and newest != name):
        message = f"the repository of `{dependency.name}` has no {revision_text}"
        raise wish.dependency_error(message, dependency.source)
    if locked is None or locked == newest:
        return newest
    if kind == "branch":
        with suppress(GitError):
            repository.run("merge-base", "--is-ancestor", locked, newest)
            return locked
    raise wish.dependency_error(
        f"{LOCK} has the commit {locked} for `{dependency.name}`, which does not match "
        f"its {revision_text}",
        f"the {revision_text} is at {newest}",
        f"either {LOCK} was edited, or the repository's history was rewritten",
        "review the change, and then accept it with `meshc deps --update`",
    )


class _Repository(NamedTuple):
    """A bare repository at the absolute `path`, which may read another directory's `objects`."""

    path: str
    objects: str | None = None

    def commit(self, reference: str) -> str | None:
        """Return the hash of the commit that a reference names, or None."""
        try:
            return self.run("rev-parse", "--verify", f"{reference}^{{commit}}").decode().strip()
        except GitError:
            return None

    def files(self, commit: str) -> dict[str, File]:
        """Return the files of a commit, without submodules. Raises GitError and InvalidPackage."""
        limits = Limits(MAX_BYTES)
        blobs = []
        # With `-t`, a tree of nothing but directories also reaches the limit.
        listing = self.run("ls-tree", "-r", "-t", "-l", "-z", commit, limit=_MAX_LISTING_BYTES)
        for line in listing.split(b"\0")[:-1]:
            details, _, path = line.partition(b"\t")
            mode, kind, name, size = details.split()
            if kind == b"blob":
                if not size.isdigit():
                    raise GitError(f"the object {name.decode()} is missing")
                limits.admit(os.fsdecode(path), int(size))
                blobs.append((os.fsdecode(path), mode, name, int(size)))
        names = b"".join(name + b"\n" for _, _, name, _ in blobs)
        output = self.run("cat-file", "--batch", stdin=names, limit=MAX_BYTES + len(listing))
        files = {}
        end = -1
        for relative, mode, _, length in blobs:
            # Each object is a header line, the content and a newline.
            start = output.index(b"\n", end + 1) + 1
            end = start + length
            files[relative] = File(output[start:end], mode == b"100755", mode == b"120000")
        return files

    def run(self, *arguments: str, stdin: bytes = b"", limit: int = 1 << 20) -> bytes:
        """Run git and return its output.

        Raises GitError if it fails, and InvalidPackage if it prints more than `limit` bytes.
        """
        with TemporaryFile() as stdin_file, TemporaryFile() as errors:
            stdin_file.write(stdin)
            stdin_file.seek(0)
            try:
                process = subprocess.Popen(
                    ["git", *_SETTINGS, *arguments],
                    cwd=os.path.dirname(self.path),
                    env=self._environment(),
                    stdin=stdin_file,
                    stdout=subprocess.PIPE,
                    stderr=errors,
                )
            except OSError as error:
                raise GitError(f"git cannot be started: {error.strerror}") from None
            with process:
                assert process.stdout is not None
                output = process.stdout.read(limit + 1)
                if len(output) > limit:
                    process.kill()
                    raise InvalidPackage("it has too many files")
            if process.returncode:
                errors.seek(0)
                # The last line may be cut inside a password, which could then not be recognized.
                lines = errors.read(_MAX_ERROR_BYTES).decode(errors="replace").split("\n")[:-1]
                error_lines = [line.strip() for line in lines if line.strip()]
                raise GitError(*error_lines[:_MAX_ERROR_LINES] or ["git failed"])
        return output

    def _environment(self) -> dict[str, str]:
        inherited = {k: v for k, v in os.environ.items() if k not in _REPOSITORY_VARIABLES}
        return {
            "GIT_ALLOW_PROTOCOL": _PROTOCOLS,
            **inherited,
            **({"GIT_OBJECT_DIRECTORY": self.objects} if self.objects else {}),
            # `checked_out` reads the file `HEAD`, which is only a placeholder with `reftable`.
            # Unlike the option `--ref-format`, the variable is harmless before Git 2.45.
            "GIT_DEFAULT_REF_FORMAT": "files",
            "GIT_DIR": self.path,
            "GIT_NO_LAZY_FETCH": "1",
            "GIT_TERMINAL_PROMPT": "0",
            "LC_ALL": "C",
            "PATH": search_path(),
        }
