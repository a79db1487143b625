"""`meshc store`: export, import and verify a store, and check an engine."""

import argparse
from functools import partial

from meshc.cli.output.running import reporting_errors
from meshc.cli.store.transfer import export_store, import_store
lazy from meshc.cli.store.check import check_store
lazy from meshc.cli.store.verification import verify_store


def store(options: argparse.Namespace) -> int:
    """Run the command and return the exit status."""
    action = export_store if options.action == "export" else import_store
    if options.action == "verify":
        action = verify_store
    elif options.action == "check":
        action = check_store
    as_json = options.action == "verify" and options.json
    return reporting_errors("store", partial(action, options), as_json=as_json)
