"""Comparison of the schemas of two builds, for `meshc compat` and for the check at start-up.

Signatures contain only the names of structs and sum types. The comparison therefore also follows
each unchanged signature to the declarations that it reaches, and notes which rows can hold them:

    state, type of an upgrade    the entity's states
    arguments of a cast          the entity's stored messages
    arguments of a workflow      its runs
    reply of an entity, result   the runs of any workflow, whose journals record them
    of a step or of a workflow,
    signal, value of a stream

Replies and the results of workflows are also stored as outcomes, with their entity or their run.
The arguments of calls and steps are stored only as digests.
"""

from collections.abc import Callable
from itertools import permutations

from meshrt.durable.schema.declarations import compare_declarations
from meshrt.durable.schema.difference import Difference
from meshrt.durable.schema.evidence import (
    ENTITY,
    MESSAGE,
    RUN,
    SIGNAL,
    STATE,
    STEP,
    STREAM,
    Evidence,
)
from meshrt.durable.schema.model import (
    ANY_TEXT,
    Addresses,
    Endpoint,
    Entity,
    Schema,
    Service,
)
from meshrt.durable.schema.renames import Rename, as_annotation
from meshrt.durable.schema.report import Report, Use
from meshrt.durable.schema.sharded_services import compare_sharding
from meshrt.durable.schema.versions import result_type_of
from meshrt.durable.schema.views import compare_views

_NOT_STORED = Use()
_AFTER_ROLLOUT = "use it only after all nodes run the new build"
_SUBSCRIBERS_WAIT = "Otherwise its old subscribers receive nothing from the new build"


def differences(
    old: Schema, new: Schema, is_plausible: Callable[[Rename], bool] = lambda rename: True
) -> list[Difference]:
    """Return the differences that affect an upgrade from `old` to `new`, sorted by position.

    If `is_plausible` refutes an apparent rename, the result has a removal and an addition instead.
    """
    report = Report(old, new, is_plausible)
    _Comparison(report).run()
    compare_declarations(report)
    return report.finish()


class _Comparison:
    def __init__(self, report: Report) -> None:
        self._report = report
        self._old, self._new, self._renames = report.old, report.new, report.renames
        self._workflow_successors = self._renames.successors(
            "workflow", self._old.workflows, self._new.workflows, self._renames.is_similar_workflow
        )
        continued = self._old.workflows.keys() & self._new.workflows.keys()
        self._journals = Use(workflows=frozenset({*continued, *self._workflow_successors}))

    def run(self) -> None:
        self._entities()
        self._services()
        self._functions()
        self._closures()
        self._workflows()
        self._steps()
        self._addresses("signal", self._old.signals, self._new.signals, self._journals)
        # A stream can be read for as long as the result of its run.
        streams = self._journals._replace(results=self._journals.workflows)
        self._addresses(STREAM, self._old.streams, self._new.streams, streams)
        self._addresses("name", self._old.names, self._new.names, _NOT_STORED)
        self._addresses("group", self._old.groups, self._new.groups, _NOT_STORED)

    # ------------------------------------------------------------ entities and services

    def _entities(self) -> None:
        report, old, new = self._report, self._old.entities, self._new.entities
        successors = self._renames.successors("entity", old, new, self._renames.is_similar_entity)
        for name, before in old.items():
            subject, rows = f"entity {before.source_name}", Use(entities=frozenset({name}))
            after = new.get(successors.get(name, name))
            if after is not None:
                if name in successors:
                    evidence, others = rows.evidence(ENTITY), successors.others.get(name, ())
                    report.add_rename(
                        "entity", subject, before, after, evidence, is_silent=True, others=others
                    )
                subject = f"entity {after.source_name}"
                replies = self._journals._replace(replies=frozenset({name}))
                self._handlers(name, subject, before, after, rows, replies)
                self._watches(subject, name, successors.get(name, name))
                self._key(subject, before, after, rows)
                self._states(name, subject, before, after, rows)
                compare_views(self._report, subject, before, after)
            elif name in self._new.services:
                text = f"{subject} became a service, which does not read the stored states"
                report.add(self._new.services[name], "breaking", text, "restore `@entity`")
            else:
                advice = f'keep it while it is in use. If it was renamed, write `@stored("{name}")`'
                text, stranded = f"{subject} was removed", rows.evidence(ENTITY)
                report.add(before, "breaking", text, advice, stranded=stranded)
        for name, after in new.items():
            if name not in (*old, *successors.values(), *self._old.services):
                report.add(after, "safe", f"entity {after.source_name} was added")

    def _services(self) -> None:
        report, old, new = self._report, self._old.services, self._new.services
        for name, before in old.items():
            subject = f"service {new.get(name, before).source_name}"
            loss = ". Its running keys lose their state" if before.sharded else ""
            if name in new and bool(before.sharded) != bool(new[name].sharded):
                text = f"{subject} {'is no longer' if before.sharded else 'became'} sharded"
                advice = "keep the service while it is in use, and add one with another name"
                report.add(
                    new[name], "breaking", text + (loss or ". No process becomes a key"), advice
                )
            elif name in new:
                self._handlers(name, subject, before, new[name], _NOT_STORED, _NOT_STORED)
                self._watches(subject, name, name)
                if before.sharded and (after_keys := new[name].sharded):
                    compare_sharding(report, subject, before.sharded, after_keys)
            elif name in self._new.entities:
                advice = "keep the service while it is in use, and use another name for the entity"
                text = f"{subject} became an entity{loss}"
                report.add(self._new.entities[name], "breaking", text, advice)
            else:
                advice = f'keep it while it is in use. If it was renamed, write `@stored("{name}")`'
                report.add(before, "breaking", f"{subject} was removed{loss}", advice)
        for name, after in new.items():
            if name not in old and name not in self._old.entities:
                report.add(after, "safe", f"service {after.source_name} was added")

    def _handlers(
        self, name: str, owner: str, old: Service, new: Service, rows: Use, replies: Use
    ) -> None:
        report = self._report
        successors = self._renames.successors(
            "handler", old.handlers, new.handlers, self._renames.has_same_signature, name
        )
        for key, before in old.handlers.items():
            subject = f"handler {new.handlers.get(key, before).source_name} of {owner}"
            arguments = rows if before.returns is None else _NOT_STORED
            evidence = arguments.evidence(MESSAGE, key, before.signature)
            calls = replies.evidence(STEP, f"{name}.{key}", before.signature)
            after = new.handlers.get(successors.get(key, key))
            if after is None:
                advice = "keep the handler until no node uses it"
                advice += " and no stored cast or timer is left" if evidence else ""
                text = f"{subject} was removed"
                report.add(before, "breaking", text, advice, evidence, stranded=calls)
                continue
            if key in successors:
                others = successors.others.get(key, ())
                report.add_rename(
                    "handler", subject, before, after, evidence, others=others, stranded=calls
                )
            advice = "keep the handler as it was, and add one with another name"
            if report.compare_endpoints(subject, before, after, advice, evidence, calls):
                report.follow(before, after, arguments, replies)
        for key, after in new.handlers.items():
            if key not in old.handlers and key not in successors.values():
                text = f"handler {after.source_name} of {owner} was added"
                report.add(after, "staged", text, _AFTER_ROLLOUT)

    def _watches(self, owner: str, old_name: str, new_name: str) -> None:
        report = self._report
        old, new = self._old.watches.get(old_name, {}), self._new.watches.get(new_name, {})
        successors = self._renames.successors(
            "watch", old, new, self._renames.has_same_signature, old_name
        )
        for key, before in old.items():
            subject = f"watch {new.get(key, before).source_name} of {owner}"
            after = new.get(successors.get(key, key))
            if after is None:
                advice = f"keep the watch until no node or client uses it. {_SUBSCRIBERS_WAIT}"
                report.add(before, "breaking", f"{subject} was removed", advice)
                continue
            if key in successors:
                others = successors.others.get(key, ())
                report.add_rename("watch", subject, before, after, (), others=others)
            advice = f"keep the watch as it was, and add one with another name. {_SUBSCRIBERS_WAIT}"
            if report.compare_endpoints(subject, before, after, advice):
                report.follow(before, after, _NOT_STORED, _NOT_STORED)
        for key, after in new.items():
            if key not in old and key not in successors.values():
                text = f"watch {after.source_name} of {owner} was added"
                report.add(after, "staged", text, _AFTER_ROLLOUT)

    def _key(self, subject: str, old: Entity, new: Entity, rows: Use) -> None:
        if old.key_type != new.key_type:
            before, after = old.key_type or "none", new.key_type or "none"
            text = f"key of {subject} changed from {before} to {after}"
            advice = "restore the key. For other keys, add an entity type and copy the states to it"
            self._report.add(new, "breaking", text, advice, rows.evidence(ENTITY), is_silent=True)

    def _states(self, name: str, subject: str, old: Entity, new: Entity, rows: Use) -> None:
        report = self._report
        readers = (new.state, *new.upgrades.values())
        unused = dict(new.upgrades)
        report.note_upgrades(name, new)
        for stored in (old.state, *old.upgrades.values()):
            evidence = rows.evidence(STATE, stored.signature)
            reader = next(
                (reader for reader in readers if self._renames.has_same_signature(stored, reader)),
                None,
            )
            text = f"state of {subject} changed from {stored.signature} to {new.state.signature}"
            if reader is not None:
                report.compare_endpoints(subject, stored, reader, "", evidence)
                report.follow(stored, reader, rows, rows)
                unused.pop(reader.signature, None)
                if stored is old.state and reader is not new.state:
                    report.add_upgrade(text, new.state, new.state.signature in old.upgrades)
            elif stored is old.state:
                type_ = as_annotation(stored.signature, self._old)
                advice = f"keep the old type, and convert it in `fn upgrade(old :: {type_})`"
                if self._renames.may_be_renamed_type(stored.signature, new.state.signature):
                    current = as_annotation(new.state.signature, self._new)
                    advice = (
                        f'if the type was renamed, write `@stored("{stored.signature}")` on '
                        f"`{current}`. Otherwise {advice}"
                    )
                report.add(new.state, "breaking", f"{text}, without an upgrade", advice, evidence)
            else:
                text = f"upgrade of {subject} from {stored.signature} was removed"
                # In a rollback, the running build converts the other way, and would not help.
                advice = (
                    f"first run `meshc entities upgrade {name}` on a build that has this upgrade"
                )
                report.add(stored, "breaking", text, advice, evidence)
        for signature, upgrade in unused.items():
            report.add(upgrade, "safe", f"upgrade of {subject} from {signature} was added")

    # ------------------------------------------------------------ functions

    def _functions(self) -> None:
        """Compare the functions and actors. The callers in each build need those of the other."""
        report, old, new = self._report, self._old.functions, self._new.functions
        for name, before in old.items():
            after = new.get(name)
            is_used = before.is_used or (after is not None and after.is_used)
            advice = "keep it as it was while other nodes start it, and add one with another name"
            if after is not None and is_used and self._renames.has_same_signature(before, after):
                report.compare_endpoints(name, before, after, advice)
                report.follow(before, after, _NOT_STORED, _NOT_STORED)
                continue
            if after is None:
                text = f"{name} was removed"
            elif before.signature != after.signature:
                text = f"{name} changed from {before.signature} to {after.signature}"
            else:
                continue
            if before.is_used:
                report.add(after or before, "breaking", text, advice)
            elif is_used:
                report.add(after or before, "staged", text, _AFTER_ROLLOUT)
            else:
                text += ", but no build starts it on another node"
                report.add(after or before, "safe", text)
        for name, after in new.items():
            if name not in old and after.is_used:
                report.add(after, "staged", f"{name} was added", _AFTER_ROLLOUT)

    def _closures(self) -> None:
        """Compare the closures. A new one replaces a missing one of the same definition."""
        report, old, new = self._report, self._old.closures, self._new.closures
        added = [after for digest, after in new.items() if digest not in old and after.is_used]
        advice = "keep it as it was while other nodes send it, and edit only its callees"
        for digest, before in old.items():
            if digest in new and (before.is_used or new[digest].is_used):
                report.follow(before, new[digest], _NOT_STORED, _NOT_STORED)
            elif before.is_used:
                edited = next((a for a in added if a.source_name == before.source_name), None)
                added = [after for after in added if after is not edited]
                text = f"a closure in {before.source_name} {'changed' if edited else 'was removed'}"
                report.add(edited or before, "breaking", text, advice)
        for after in added:
            text = f"a closure in {after.source_name} was added"
            report.add(after, "staged", text, _AFTER_ROLLOUT)

    # ------------------------------------------------------------ workflows

    def _workflows(self) -> None:
        report, old, new = self._report, self._old.workflows, self._new.workflows
        successors = self._workflow_successors
        for name, before in old.items():
            subject = f"workflow {new.get(name, before).source_name}"
            runs = Use(workflows=frozenset({name}))
            uses = self._journals.evidence(STEP, name)
            after = new.get(successors.get(name, name))
            results = self._journals._replace(results=frozenset({name}))
            self._follow_result(before, after, results)
            if after is None:
                text, stranded = f"{subject} was removed", runs.evidence(RUN) + uses
                report.add(before, "breaking", text, _keep_for_runs(name), stranded=stranded)
                continue
            if name in successors:
                evidence, others = runs.evidence(RUN), successors.others.get(name, ())
                report.add_rename(
                    "workflow",
                    subject,
                    before,
                    after,
                    evidence,
                    is_silent=True,
                    others=others,
                    stranded=uses,
                )
            advice = "keep the workflow until its runs have finished, and add one with another name"
            evidence = runs.evidence(RUN, "", before.signature)
            starts = self._journals.evidence(STEP, name, before.signature)
            if report.compare_endpoints(subject, before, after, advice, evidence, starts):
                report.follow(before, after, runs, results)
        for name, after in new.items():
            if name not in old and name not in successors.values():
                report.add(after, "safe", f"workflow {after.source_name} was added")

    def _follow_result(self, old: Endpoint, new: Endpoint | None, use: Use) -> None:
        """Follow the result of a removed or changed workflow, if a handle can still read it."""
        if old.returns is None or (new is not None and new.signature == old.signature):
            return
        _, arrow, type_ = old.signature.rpartition(" -> ")
        is_unchanged = new is not None and new.signature.endswith(arrow + type_)
        if is_unchanged or f"Run<{type_}>" in self._new.to_json():
            result = Endpoint(signature=type_, accepts=old.returns)
            self._report.follow(result, result, use, use)

    def _steps(self) -> None:
        """Compare the steps. The replay of the unfinished runs detects a changed or removed one."""
        report, old, new = self._report, self._old.steps, self._new.steps
        successors = self._renames.successors("step", old, new, self._renames.has_same_signature)
        for name, before in old.items():
            subject = f"step {new.get(name, before).source_name}"
            calls = self._journals.evidence(STEP, name, before.signature)
            after = new.get(successors.get(name, name))
            if after is None:
                text = f"{subject} was removed"
                report.add(before, "breaking", text, _keep_for_runs(name), stranded=calls)
                continue
            if name in successors:
                evidence = self._journals.evidence(STEP, name)
                others = successors.others.get(name, ())
                report.add_rename("step", subject, before, after, evidence, others=others)
            advice = (
                "keep the step for unfinished runs, and call a new one under `Workflow.patched`"
            )
            keeps_result = result_type_of(before.signature) == result_type_of(after.signature)
            if keeps_result and self._renames.align(before.signature, after.signature) is None:
                # Other parameters count as other arguments, which a body may accept.
                self._follow_result(before, after, self._journals)
            elif report.compare_endpoints(subject, before, after, advice, stranded=calls):
                report.follow(before, after, _NOT_STORED, self._journals)
        for name, after in new.items():
            if name not in old and name not in successors.values():
                report.add(after, "safe", f"step {after.source_name} was added")

    # ------------------------------------------------------------ names, groups and signals

    def _addresses(self, kind: str, old: Addresses, new: Addresses, use: Use) -> None:
        report = self._report
        successors = self._signal_successors() if kind == "signal" else {}
        for text in {**old, **new}:
            subject = f'{kind} "{text}"'
            before, added = old.get(text, {}), dict(new.get(text, {}))
            is_retyped = len(before) == len(added) == 1
            for signature, first in before.items():
                evidence = self._stored_values(kind, text, signature, use)
                same = (e for e in added.values() if self._renames.has_same_signature(first, e))
                second = next(iter(added.values()) if is_retyped else same, None)
                if text in successors:
                    self._renamed_signal(text, signature, successors[text])
                    continue
                if second is None:
                    change = f"{subject} of type {signature} was removed"
                    advice = "keep it while it is in use"
                    runs = use.evidence(SIGNAL, "" if ANY_TEXT in text else text, signature)
                    # A replay does not compare the values that a run has emitted.
                    runs = () if kind == STREAM else runs
                    report.add(first, "breaking", change, advice, evidence, stranded=runs)
                    continue
                del added[second.signature]
                advice = f"keep the {kind} as it was, and add one with another text"
                if report.compare_endpoints(subject, first, second, advice, evidence):
                    report.follow(first, second, use, use)
            for signature, second in () if text in successors.values() else added.items():
                report.add(second, "safe", f"{subject} of type {signature} was added")

    def _signal_successors(self) -> dict[str, str]:
        """Pair the names of signals that appear renamed. Each must be a literal with one type."""
        old, new = (
            {
                text: Endpoint(source_name=text, signature=next(iter(uses)))
                for text, uses in signals.items()
                if ANY_TEXT not in text and (len(uses) == 1 or text in others)
            }
            for signals, others in permutations((self._old.signals, self._new.signals))
        )
        return self._renames.successors("signal", old, new, self._renames.has_same_signature)

    def _renamed_signal(self, before: str, signature: str, after: str) -> None:
        text = f'signal "{before}" appears to be renamed to "{after}"'
        advice = (
            f'keep `Signal.of("{before}")` while unfinished runs need it, and receive "{after}" '
            "only under `Workflow.patched`"
        )
        evidence = self._journals.evidence(SIGNAL, before, signature)
        (signal,) = self._new.signals[after].values()
        self._report.add(signal, "breaking", text, advice, evidence, is_suspicion=True)

    def _stored_values(
        self, kind: str, text: str, signature: str, use: Use
    ) -> tuple[Evidence, ...]:
        """Return the evidence of signals or streams that the new build uses with another type."""
        addresses = self._new.streams if kind == STREAM else self._new.signals
        if text not in addresses:
            return ()
        if ANY_TEXT not in text:
            return use.evidence(kind, text, signature)
        is_still_used = any(signature in uses for uses in addresses.values())
        return () if is_still_used else use.evidence(kind, "", signature)


def _keep_for_runs(name: str) -> str:
    return f'keep it while unfinished runs need it. If it was renamed, write `@stored("{name}")`'
