"""Comparison of the structs and sum types that two builds exchange."""

from meshrt.durable.schema.defaults import default_to_write, is_same_default, show_default
from meshrt.durable.schema.evidence import VARIANT, WITH_KEY, WITHOUT_KEY, Evidence
from meshrt.durable.schema.model import Creation, Field, Struct, Sum
from meshrt.durable.schema.moves import apparent_move
from meshrt.durable.schema.renames import Rename, as_annotation, is_declared_new, short_name
from meshrt.durable.schema.report import Report, Use

_IN_KEY = "inside a map key or set member"
_REQUIRED_FIELDS = (
    "A stored struct can only be read with the same fields without defaults, even if it has a "
    "value for every field"
)
_MAX_LISTED = 10
_RESET_ADVICE = {
    "old": (
        "if such a value replaces a stored one, first deploy the old build with an update, "
        "`%{value | …}`, in its place. Or set the field only after all nodes run the new build, "
        "and do not roll back"
    ),
    "new": (
        "if such a value replaces a stored one, write an update, `%{value | …}`, in its place. Or "
        "first deploy a build that does not depend on the field"
    ),
}


def compare_declarations(report: Report) -> None:
    """Compare each type in `report.uses`."""
    for (before, after), use in report.uses.items():
        old, new = report.old.declaration(before), report.new.declaration(after)
        assert old is not None and new is not None
        if isinstance(old, Struct) and isinstance(new, Struct):
            _StructComparison(report, (before, after), old, new, use).run()
        elif isinstance(old, Sum) and isinstance(new, Sum):
            _compare_variants(report, before, old, new, use)
        else:
            kind = "struct" if isinstance(new, Struct) else "sum type"
            text = f"type {new.source_name} became a {kind}"
            report.add(new, "breaking", text, _replacement(report, new, use), use.any_value(old))


def _replacement(report: Report, declaration: Struct | Sum, use: Use) -> str:
    """Return the advice for a change that needs a second type."""
    name = short_name(declaration.source_name)
    advice = f"keep `{name}` as it was, and declare the new form as another type"
    states = [
        (entity.source_name, as_annotation(entity.state.signature, report.old))
        for key, entity in sorted(report.old.entities.items())
        if key in use.entities
        and declaration.stored_name in report.old.reach(entity.state.accepts.mentions)
    ]
    kind = "stored states" if states else "the states"
    states += [
        (service.source_name, as_annotation(keys.state.signature, report.old))
        for _, service in sorted(report.old.services.items())
        if (keys := service.sharded)
        and declaration.stored_name in report.old.reach(keys.state.accepts.mentions)
    ]
    if not states:
        return f"{advice}. Use that in new handlers, watches, functions, steps or workflows"
    if any(state != name for _, state in states):
        advice += ". Do the same with each type that contains it"
    upgrades = [f"`fn upgrade(old :: {state})` in {entity}" for entity, state in states]
    return f"{advice}. Convert {kind} with {' and '.join(upgrades)}"


def _compare_variants(report: Report, name: str, old: Sum, new: Sum, use: Use) -> None:
    successors = report.renames.successors(
        "variant", old.variants, new.variants, report.renames.has_same_signature, name
    )
    for key, before in old.variants.items():
        subject = f"variant {new.source_name}.{new.variants.get(key, before).source_name}"
        evidence = use.evidence(VARIANT, name, before.wire_name)
        if key in new.variants:
            advice = "keep the variant as it was, and add one with another name"
            report.compare_endpoints(subject, before, new.variants[key], advice, evidence)
        elif key in successors:
            after, others = new.variants[successors[key]], successors.others.get(key, ())
            report.add_rename("variant", subject, before, after, evidence, others=others)
        else:
            advice = "keep the variant until no node sends it and no stored value has it"
            report.add(before, "breaking", f"{subject} was removed", advice, evidence)
    for key, after in new.variants.items():
        if key not in old.variants and key not in successors.values():
            text = f"variant {new.source_name}.{after.source_name} was added"
            report.add(after, "staged", text, "create it only after all nodes run the new build")


class _StructComparison:
    def __init__(
        self, report: Report, names: tuple[str, str], old: Struct, new: Struct, use: Use
    ) -> None:
        self._report = report
        self._names = names
        self._name = names[0]
        self._old = old
        self._new = new
        self._use = use
        # A change of the required fields changes the wire name, so it affects every value.
        self._any_value = use.any_value(old)

    def run(self) -> None:
        old, new, renames = self._old.fields, self._new.fields, self._report.renames
        successors = renames.successors(
            "field",
            old,
            new,
            lambda before, after: renames.align(before.type.text, after.type.text) is not None,
            self._name,
        )
        for name, before in old.items():
            if name in new:
                self._compare(before, new[name])
            elif name in successors:
                # The decoder accepts a renamed field with a default, but ignores its values.
                after = new[successors[name]]
                is_silent = before.default is not None and after.default is not None
                evidence = self._with_key(before) if is_silent else self._any_value
                subject, others = self._subject(before), successors.others.get(name, ())
                self._report.add_rename(
                    "field", subject, before, after, evidence, is_silent=is_silent, others=others
                )
            else:
                self._removed(before)
        for name, after in new.items():
            if name not in old and name not in successors.values():
                self._added(after)

    def _subject(self, field: Field) -> str:
        return f"field {self._new.source_name}.{field.source_name}"

    def _is_plausible(self, old: Field, new: Field) -> bool:
        return self._report.renames.is_plausible(Rename.of_fields(self._name, old, new))

    def _with_key(self, field: Field) -> tuple[Evidence, ...]:
        return self._use.evidence(WITH_KEY, self._old.wire_name, field.key)

    def _compare(self, old: Field, new: Field) -> None:
        if old.default is not None and new.default is not None:
            if old.key == new.key:
                self._compare_defaults(old, new)
            else:
                self._retyped(old, new)
            return
        report, subject = self._report, self._subject(new)
        renamed = report.renames.align(old.type.text, new.type.text)
        if renamed is None:
            text = f"{subject} changed from {old.type.text} to {new.type.text}"
            advice = _replacement(report, self._new, self._use)
        elif old.default is not None:
            text = f"{subject} lost its default"
            advice = f"restore `= {default_to_write(old.default)}`. {self._other_route()}"
        elif new.default is not None:
            text = f"{subject} gained a default"
            advice = "remove the default, and write a function that creates the struct with it"
            advice += f". {self._other_route()}"
        else:
            report.blame(renamed, self._any_value)
            return
        report.add(new, "breaking", text, advice, self._any_value)

    def _other_route(self) -> str:
        """Return why a change of the required fields is breaking, and how to make it anyway."""
        route = _replacement(self._report, self._new, self._use)
        return f"{_REQUIRED_FIELDS}. To make the change, {route}"

    def _retyped(self, old: Field, new: Field) -> None:
        """Compare two optional fields with the same name and different types."""
        report = self._report
        text = f"{self._subject(new)} changed from {old.type.text} to {new.type.text}"
        if is_declared_new(new) or not self._is_plausible(old, new):
            if self._use.is_key:
                self._removed(old)
            # An old node knows the name, so it rejects the new field instead of keeping it.
            advice = "deploy a build without the field first"
            report.add(new, "staged", f"{text}, as a new field", advice)
        elif renamed := report.renames.align(old.type.text, new.type.text):
            report.blame(renamed, self._with_key(old))
        else:
            advice = (
                f"restore the type `{as_annotation(old.type.text, report.old)}`, and add a field "
                "with another name. To abandon the old values, deploy a build without the field "
                "first"
            )
            evidence = self._with_key(old)
            report.add(new, "breaking", text, advice, evidence, is_silent=True, is_suspicion=True)

    def _compare_defaults(self, old: Field, new: Field) -> None:
        report = self._report
        assert old.default is not None and new.default is not None
        if is_same_default(report.old, old.default, report.new, new.default):
            return
        before, after = show_default(old.default), show_default(new.default)
        text = f"default of {self._subject(new)} changed from {before} to {after}"
        advice = f"restore `= {default_to_write(old.default)}`"
        advice += ", and set the new value wherever the struct is created"
        if before == after:
            text = f"default of {self._subject(new)} changed inside {before}"
            advice = "write the former values of all its fields in the default"
        evidence = self._use.evidence(WITHOUT_KEY, self._old.wire_name, old.key)
        if not evidence:
            # Both builds always send the field.
            report.add(new, "safe", f"{text}, but the struct is not stored")
            return
        owners = sorted(self._use.entities)
        steps = [f"run `meshc entities upgrade {name} --all`" for name in owners]
        # The command rewrites only states.
        rows = ["timers"] if owners else []
        if self._use.workflows:
            rows.append("runs")
        if rows:
            steps.append(f"wait for the {' and '.join(rows)} that are older than the field")
        if self._use.replies or self._use.results:
            steps.append("let the stored replies and results without the field expire")
        advice += f". Or, while the old build still runs, {' and '.join(steps)}"
        report.add(new, "breaking", text, advice, evidence, is_silent=True)

    def _removed(self, field: Field) -> None:
        report, text = self._report, f"{self._subject(field)} was removed"
        advice = _replacement(report, self._new, self._use)
        if field.default is None:
            advice += f". {_REQUIRED_FIELDS}"
            report.add(field, "breaking", f"{text}, and had no default", advice, self._any_value)
        elif self._use.is_key:
            report.add(field, "breaking", f"{text} {_IN_KEY}", advice, self._with_key(field))
        elif evidence := self._discarded_values(field):
            type_ = as_annotation(field.type.text, report.old)
            advice = (
                f"keep `{field.source_name} :: {type_} = {default_to_write(field.default)}` in "
                f"`{short_name(self._new.source_name)}`. `upgrade` need not use it"
            )
            text += ", so `upgrade` discards its values"
            report.add(field, "breaking", text, advice, evidence, is_silent=True, is_suspicion=True)
        elif not self._moved(field):
            self._add_optional(field, f"{text}, and had a default", "new", self._new)

    def _moved(self, field: Field) -> bool:
        """Report an apparent move of a removed optional field, and return whether there is one."""
        evidence = self._with_key(field)
        is_kept = evidence or self._name in self._report.old.state_structs()
        if not is_kept or not self._is_plausible(field, field):
            return False
        if (move := apparent_move(self._report, self._names, field)) is None:
            return False
        name, added = move.source.source_name, move.added.source_name
        text = f"field {move.origin.source_name}.{name} appears to have moved to "
        text += move.target.source_name
        advice = (
            f"keep `{field.source_name}` in `{short_name(self._new.source_name)}`, and copy the "
            "value in a handler or in `upgrade`. To abandon the old values, write "
            f'`@stored("{added}")` on the new field `{added}`'
        )
        self._report.add(
            move.added, "breaking", text, advice, evidence, is_silent=True, is_suspicion=True
        )
        return True

    def _discarded_values(self, field: Field) -> tuple[Evidence, ...]:
        """Return the evidence of a removed field in the states that an `upgrade` replaces."""
        report = self._report
        entities = self._use.entities & report.replaced.get(self._new.stored_name, set())
        # A field that a deployed build has already removed must not block the upgrade forever.
        if not entities or not self._is_plausible(field, field):
            return ()
        return Use(entities).evidence(WITH_KEY, self._old.wire_name, field.key)

    def _added(self, field: Field) -> None:
        report, text = self._report, f"{self._subject(field)} was added"
        if field.default is None:
            type_ = as_annotation(field.type.text, report.new)
            advice = f"add a default: `{field.source_name} :: {type_} = VALUE`"
            report.add(field, "breaking", f"{text} without a default", advice, self._any_value)
        elif self._use.is_key:
            advice = "leave it at its default until all nodes run the new build"
            report.add(field, "staged", f"{text} with a default {_IN_KEY}", advice)
        else:
            self._add_optional(field, f"{text} with a default", "old", self._old)

    def _add_optional(self, field: Field, text: str, build: str, struct: Struct) -> None:
        """Report an optional field that `struct` lacks. `build` is `old` or `new`."""
        if struct.creations == ():
            self._report.add(field, "safe", text)
            return
        if struct.creations is None:
            text += ", but a running node lacks it, and may reset it"
            advice = "the store does not record struct literals. Run `meshc compat OLD NEW`"
        else:
            text += f", but the {build} build resets it in {_list_creations(struct.creations)}"
            advice = _RESET_ADVICE[build]
        self._report.add(field, "staged", text, advice)


def _list_creations(creations: tuple[Creation, ...]) -> str:
    listed = ["the {} at {}:{}:{}".format(kind, *place) for place, kind in creations[:_MAX_LISTED]]
    if len(creations) > _MAX_LISTED:
        listed.append(f"{len(creations) - _MAX_LISTED} more")
    return " and ".join(filter(None, [", ".join(listed[:-1]), listed[-1]]))
