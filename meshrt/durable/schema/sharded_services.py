"""Comparison of the types that the keys of a sharded service take to another build.

A build can read a key if all of these hold:

* The state has the build's state type, or the type of one of its `upgrade` functions.
* The messages have the build's message type, or the key comes from a build without `receive`.
* The build has each struct and variant that the values contain.
"""

from typing import Final

from meshrt.durable.schema.model import Endpoint, Sharding
from meshrt.durable.schema.renames import as_annotation
from meshrt.durable.schema.report import Report, Use

_NOT_STORED: Final = Use()
_RESTARTS: Final = "each running key restarts from `init`"
_STALLS: Final = "no new node becomes ready, and the deployment stalls"


def compare_sharding(report: Report, owner: str, old: Sharding, new: Sharding) -> None:
    """Report the differences between two builds of the sharded service that `owner` describes."""
    advice = f"restore the type, or {_RESTARTS} in the new build"
    report.compare_endpoints(f"key type of {owner}", old.key, new.key, advice)
    _compare_states(report, owner, old, new)
    _compare_messages(report, owner, old, new)
    if old.discards != new.discards:
        verb = "discards" if new.discards else "keeps"
        report.add(new.state, "safe", f"{owner} now {verb} unreadable states")


def _compare_states(report: Report, owner: str, old: Sharding, new: Sharding) -> None:
    before, subject = old.state, f"state type of {owner}"
    readers = (new.state, *new.upgrades)
    # An `upgrade` for the very same type takes precedence over an apparent rename.
    reader = next((r for r in readers if r.signature == before.signature), None) or next(
        (r for r in readers if report.renames.has_same_signature(before, r)), None
    )
    change = f"{subject} changed from {before.signature} to {new.state.signature}"
    type_ = as_annotation(before.signature, report.old)
    remedy = f"keep the old type, and convert it in `fn upgrade(old :: {type_})`"
    if reader is None:
        _add_unreadable(report, old, new, f"{change}, without an upgrade", remedy)
        return
    if _lacks_values(report, before, reader):
        _add_unreadable(report, old, new, f"{subject} contains a changed type", remedy)
        if new.discards:
            # The changes inside the state do not matter, because no key takes it along.
            return
    elif reader is not new.state:
        opposite = next((u for u in old.upgrades if u.signature == new.state.signature), None)
        report.add_upgrade(change, new.state, opposite is not None)
        if opposite is not None:
            report.follow(opposite, new.state, _NOT_STORED, _NOT_STORED)
    report.compare_endpoints(subject, before, reader, "")
    report.follow(before, reader, _NOT_STORED, _NOT_STORED)


def _add_unreadable(report: Report, old: Sharding, new: Sharding, text: str, remedy: str) -> None:
    if not new.discards:
        report.add(new.state, "breaking", text, f"{remedy}. Otherwise {_STALLS}")
    elif old.discards:
        report.add(new.state, "safe", f"{text}, so {_RESTARTS}")
    else:
        advice = "the old build does not discard the new states, so a rollback stalls"
        report.add(new.state, "staged", f"{text}, so {_RESTARTS}", advice)


def _compare_messages(report: Report, owner: str, old: Sharding, new: Sharding) -> None:
    before, after, subject = old.message, new.message, f"message type of {owner}"
    outcome = _RESTARTS if new.discards else _STALLS
    advice = f"restore the type, and add a variant for each new message. Otherwise {outcome}"
    if before is None:
        if after is not None:
            advice = "the old build cannot read a key that has run on the new build"
            report.add(after, "staged", f"`receive` of {owner} was added", advice)
    elif after is None:
        advice = f"keep the block and its message type. Otherwise {outcome}"
        report.add(before, "breaking", f"`receive` of {owner} was removed", advice)
    elif report.compare_endpoints(subject, before, after, advice):
        report.follow(before, after, _NOT_STORED, _NOT_STORED)
        if _lacks_values(report, before, after):
            report.add(after, "breaking", f"{subject} contains a changed type", advice)


def _lacks_values(report: Report, old: Endpoint, new: Endpoint) -> bool:
    """Return whether the old type has a struct or a variant that the new build cannot decode."""
    return bool(report.old.wire_names(old.accepts) - report.new.wire_names(new.accepts))
