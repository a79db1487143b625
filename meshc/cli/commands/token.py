"""`meshc token`: the creation of a token for a client. It needs the cookie, but no node."""

import argparse
import os
import re
import time
from typing import Final

from meshc.build.pipeline import CompilationFailed, analyse_program, program_of
from meshc.cli.call.loading import load_program
from meshc.cli.node_client import client_cookie_source
from meshc.cli.output.text import failure, try_write
from meshc.cli.parser import UsageError
from meshc.diagnostics.suggest import suggest
from meshc.discovery import ProjectError, discover, project_root
from meshc.reporting.reporter import Reporter
from meshrt.cluster.clients.gateway import services  # noqa: F401 - it lists services and groups
from meshrt.cluster.clients.gateway.permissions import Definition, definitions, meanings
from meshrt.cluster.wire import tokens
from meshrt.cluster.wire.cookies import NoCookie
from meshrt.system.settings import CONNECT

_NAME: Final = r"\w+(?:\.\w+)*"
_GRANT: Final = re.compile(
    rf"{_NAME}|(?:{_NAME}\.signal|Group\.(?:subscribe|publish)):(?:[^*]+\*?|\*)"
)

_MAX_DAYS: Final = 36_500
"""The lifetime of a token.

Limit (clients, days): `meshc token` rejects the `--ttl`.
"""


def token(options: argparse.Namespace) -> int:
    """Print a token, and return the exit status. Raises `UsageError`."""
    grants = _grants(options.allow)
    if not tokens.NAME.fullmatch(options.name):
        raise UsageError("--name must have 1 to 64 letters, digits, dots, hyphens or underscores")
    if not 0 < options.ttl <= _MAX_DAYS * 86_400_000:
        raise UsageError(f"--ttl must be from 1s to {_MAX_DAYS}d")
    reporter = Reporter(no_color=True)
    path = options.project or project_root(os.getcwd())
    try:
        if path is not None:
            analysis = analyse_program(discover(path), needs_main=False, is_hosted=True)
            load_program(program_of(analysis).codes)
            _check_grants(grants, definitions(), path)
    except CompilationFailed as error:
        return reporter.failure(f"'{path}' does not compile", error.diagnostics)
    except ProjectError as error:
        return reporter.project_error(error)
    now = time.time()
    claims = tokens.Claims(options.name, grants, int(now), int(now) + 1 + options.ttl // 1000)
    try:
        cookie = client_cookie_source(options, CONNECT.get() or "localhost")()
        text = tokens.issue(cookie, claims)
    except (NoCookie, tokens.InvalidToken) as error:
        return failure("token", str(error))
    try_write(f"{text}\n")
    reporter.status(f"The token `{claims.name}` expires at {claims.expiry_text}.")
    if path is None:
        reporter.status("warning: the grants were not checked. Pass --project PATH to check them")
    return 0


def _grants(arguments: list[str]) -> tuple[str, ...]:
    grants = [grant.strip() for argument in arguments for grant in argument.split(",")]
    for grant in grants:
        if not _GRANT.fullmatch(grant):
            raise UsageError(
                f"`{grant}` is not a grant. Use names such as Account, Account.deposit, "
                "checkout.signal:address or Group.subscribe:room/*"
            )
    return tuple(dict.fromkeys(grants))


def _check_grants(grants: tuple[str, ...], known: list[Definition], path: str) -> None:
    """Raise `UsageError` unless each grant has exactly one meaning."""
    for grant in grants:
        found = meanings(grant, known)
        if len(found) > 1:
            raise UsageError(f"the grant `{grant}` is ambiguous. Use one of: {', '.join(found)}")
        if not found:
            owners = {each.name.rpartition(".")[2]: each.actions for each in known}
            names = [*owners, *(f"{owner}.{name}" for owner in owners for name in owners[owner])]
            owner = grant.partition(":")[0].rpartition(".")[0]
            closest = suggest(grant.partition(":")[0], names)
            # Definitions in different modules can have the same short name.
            exact = next((each.actions for each in known if each.name == owner), None)
            choices = ", ".join(exact or owners.get(owner.rpartition(".")[2], owners))
            advice = f"Did you mean `{closest}`?" if closest else f"Use one of: {choices}"
            raise UsageError(f"the project '{path}' has no `{grant}`. {advice}")
