"""`meshc call`: one request to a cluster, as a client."""

import argparse
import os
import sys
from typing import Any, Final

from meshc.build.pipeline import Analysis, CompilationFailed, analyse_program, program_of
from meshc.cli.call.arguments import argument_values
from meshc.cli.call.loading import load_program
from meshc.cli.call.requests import RequestFailed, Status, perform
from meshc.cli.call.targets import READING, Kind, Target, find_target, targets_of
from meshc.cli.node_client import client_cookie_source
from meshc.cli.output.text import failure, table, try_write
from meshc.cli.parser import UsageError
from meshc.discovery import ProjectError, discover, project_root
from meshc.reporting.reporter import Reporter
from meshc.tools.values.json_results import json_of
from meshc.tools.values.json_values import Declarations, declarations_of
from meshc.types.terms.term import TCon, Type, prune
from meshrt.cluster.wire.cookies import NoCookie
from meshrt.python import ClientError, connect, disconnect
from meshrt.system.settings import CLUSTER_COOKIE, CLUSTER_COOKIE_FILE, CONNECT, TOKEN, TOKEN_FILE
from meshrt.system.terminal import escape_controls
from meshrt.values import Err

# The recursion limit of a process, which may have built the result.
_DEPTH: Final = 150_000

_CONNECT_TIMEOUT_MS: Final = 5000
"""The wait of `meshc call` for a connection, unless `--timeout-ms` is shorter.

Limit (clients, milliseconds): The command exits with status 1, and the request has no effect.
"""

# The kinds of target that each option applies to.
_OPTION_KINDS: Final = {
    "id": (Kind.ENTITY_CALL, Kind.ENTITY_CAST, Kind.SHARDED_CALL, Kind.SHARDED_CAST),
    "after_ms": (Kind.ENTITY_CAST, Kind.SHARDED_CAST),
    "name": (Kind.SERVICE_CALL, Kind.SERVICE_CAST),
    "wait": (Kind.WORKFLOW,),
}


def call(options: argparse.Namespace) -> int:
    """Make the call or list the targets, and return the exit status. Raises `UsageError`."""
    reporter = Reporter(no_color=options.no_color)
    path = options.project or project_root(os.getcwd())
    if path is None:
        raise UsageError("the current directory is not in a project. Pass --project PATH")
    try:
        # The build for a Python host evaluates no `let` and imports no package when it is loaded.
        analysis = analyse_program(discover(path), needs_main=False, is_hosted=True)
        targets = targets_of(analysis.modules)
        if options.target is None:
            return _list(targets)
        target = find_target(options.target, targets)
        _check_options(target, options)
        types = _load(analysis)
    except CompilationFailed as error:
        return reporter.failure(f"'{path}' does not compile", error.diagnostics)
    except ProjectError as error:
        return reporter.project_error(error)
    values = argument_values(target, options.arguments, types)
    try:
        _connect(options)
        return _print_result(*_request(target, values, options), types)
    except RequestFailed as error:
        failure("call", str(error))
        return error.status
    finally:
        disconnect()


def _list(targets: dict[str, Target]) -> int:
    if not targets:
        return failure("call", "the project has no entity, service or workflow")
    rows = [(target.kind.value, name + target.signature) for name, target in targets.items()]
    try_write("".join(f"{line}\n" for line in table(rows)))
    return Status.SUCCESS


def _check_options(target: Target, options: argparse.Namespace) -> None:
    subject = f"the {target.kind.value} `{target.name}`"
    for option, kinds in _OPTION_KINDS.items():
        if getattr(options, option) is not None and target.kind not in kinds:
            mistake = f"--{option.replace('_', '-')} does not apply to {subject}"
            if (option, target.kind) == ("id", Kind.WORKFLOW):
                mistake += ". Pass the id of the run as the first argument"
            raise UsageError(mistake)
    if options.name is None and target.kind in _OPTION_KINDS["name"]:
        raise UsageError(f"{subject} needs the global name of the service. Pass --name NAME")


def _load(analysis: Analysis) -> Declarations:
    sys.setrecursionlimit(_DEPTH)
    load_program(program_of(analysis).codes)
    return declarations_of(analysis.modules)


def _connect(options: argparse.Namespace) -> None:
    address = options.connect or CONNECT.get()
    if not address:
        raise UsageError(f"no address: set {CONNECT}, or pass --connect HOST:PORT")
    try:
        cookie: str | None = None
        is_given = options.cookie is not None or options.cookie_file is not None
        if is_given or not (TOKEN.is_set() or TOKEN_FILE.is_set()):
            cookie = client_cookie_source(options, address)()
        path = options.cookie_file or CLUSTER_COOKIE_FILE.get()
        if cookie and path and options.cookie is None:
            # The client follows the environment's file, so a long wait survives a rotation.
            for setting in (CLUSTER_COOKIE, TOKEN, TOKEN_FILE):
                setting.unset()
            CLUSTER_COOKIE_FILE.set(path)
            cookie = None
        connect(address, cookie=cookie, timeout=min(options.timeout_ms, _CONNECT_TIMEOUT_MS))
    except (NoCookie, ClientError) as error:
        raise RequestFailed(Status.NO_EFFECT, str(error)) from None


def _request(target: Target, values: list[Any], options: argparse.Namespace) -> tuple[Any, Type]:
    try:
        return perform(target, values, options)
    except KeyboardInterrupt:
        if target.kind not in READING:
            failure("call", "interrupted. The request may still take effect")
        raise


def _print_result(value: Any, type_: Type, types: Declarations) -> int:
    """Print a value, or the payload of a `Result`, and return the exit status."""
    status, type_ = Status.SUCCESS, prune(type_)
    if isinstance(type_, TCon) and type_.built_in == "Result":
        status = Status.ERR if isinstance(value, Err) else Status.SUCCESS
        value, type_ = value._0, type_.args[1 if status is Status.ERR else 0]
    try:
        try_write(escape_controls(json_of(value, type_, types)) + "\n")
    except Exception as error:
        # The usual status 1 would tell a script that it can safely repeat the request.
        text = f"the request has returned, but its result cannot be printed: {error}"
        raise RequestFailed(Status.UNKNOWN, text) from None
    return status
