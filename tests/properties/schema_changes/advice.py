"""A developer who does what the message of a refusal says."""

import re
from copy import deepcopy
from typing import NamedTuple

from tests.properties.schema_changes.changes import Developer
from tests.properties.schema_changes.model import default_of
from tests.properties.schema_changes.program import Definition, Member, Program, mentions

_FINDING = re.compile(r"^  \* (.*)\n    help: (.*)$", re.MULTILINE)
_MEMBER = re.compile(
    r"(?:field|variant) (?P<owner>\w+\.\w+)\.(?P<name>\w+)|handler (\w+) of entity (\w+\.\w+)"
)


class Commands(NamedTuple):
    """The advice that applies to the running build.

    Attributes:
        entities: The types for `meshc entities upgrade`.
        waits: The rows to wait for: `timers`, `runs` or both.
    """

    entities: list[str]
    waits: list[str]


def follow(developer: Developer, refusal: str, *, keeps_default: bool) -> Commands:
    """Apply the advice in `refusal` to the program, and return the rest of it.

    With `keeps_default`, the developer rewrites the data instead of restoring a default.
    """
    findings = _FINDING.findall(refusal)
    assert findings, refusal
    # The other findings can be consequences of a rename.
    if renames := [finding for finding in findings if finding[1].startswith("write `@stored")]:
        for text, advice in renames:
            _write_attribute(developer, text, advice)
        return Commands([], [])
    commands, subjects = Commands([], []), set()
    for text, advice in findings:
        # The first finding about a member is for the latest record, and may resolve the others.
        if (subject := match[0] if (match := _MEMBER.search(text)) else text) in subjects:
            continue
        subjects.add(subject)
        if advice.startswith("run") or (keeps_default and text.startswith("default of")):
            commands.entities.extend(re.findall(r"run `meshc entities upgrade (\S+?)[ `]", advice))
            commands.waits.extend(re.findall("timers|runs", advice.partition("wait for")[2]))
        elif text.startswith("default of"):
            _restore_default(developer, text)
        elif text.startswith(("signal", "workflow")):
            _restore_type_names(developer, text)
        elif text.startswith("state of entity"):
            entity = _definition(developer, text.split()[3])
            (old,) = re.findall(r"`fn upgrade\(old :: (\w+)\)`", advice)
            entity.types.append((_definition(developer, old).identity,))
        else:
            _change_member(developer, text, advice)
    return commands


def _definition(developer: Developer, name: str) -> Definition:
    """Return the definition that has `name`, or that had it in an earlier build."""
    for program in (developer.program, *reversed(developer.history)):
        for definition in program.values():
            if name in (definition.name, definition.full_name):
                developer.restore_types(program)
                return developer.program[definition.identity]
    raise AssertionError(f"no build has {name}")


def _subject(developer: Developer, text: str) -> tuple[Definition, str]:
    """Return the owner and the name of the member that a finding is about."""
    match = _MEMBER.search(text)
    assert match, f"cannot follow the advice for: {text}"
    return _definition(developer, match["owner"] or match[4]), match["name"] or match[3]


def _write_attribute(developer: Developer, text: str, advice: str) -> None:
    """Write the old name if the definition had it, and otherwise declare the definition new."""
    old, *others = re.findall(r'`@stored\("(.*?)"\)`', advice)
    (name,) = re.findall(r" on `(\w+)`", advice)
    target: Definition | Member
    if _MEMBER.match(text):
        owner, _ = _subject(developer, text)
        target = next(member for member in owner.members if member.name == name)
        versions = [
            program[owner.identity].member(target.identity)
            for program in developer.history
            if owner.identity in program
        ]
    else:
        target = _definition(developer, name)
        versions = [program.get(target.identity) for program in developer.history]
    if any(version and version.stored_name == old for version in versions):
        target.attribute = old
    elif target.attribute not in [version.stored_name for version in versions if version]:
        target.attribute = others[0] if others else old


def _restore_type_names(developer: Developer, text: str) -> None:
    """Restore a signature. Only the names of its types ever change."""
    for name in re.findall(r"\w+\.\w+", text.partition(" changed from ")[2].partition(" to ")[0]):
        for earlier in developer.history:
            for definition in earlier.values():
                if definition.stored_name == name and definition.identity in developer.program:
                    developer.program[definition.identity].attribute = name


def _restore_default(developer: Developer, text: str) -> None:
    """Restore the last other value of a default, and the types within it if they have changed."""
    program = developer.program
    owner, name = _subject(developer, text)
    for field in [field for field in owner.members if field.name == name and field.is_optional]:
        for earlier in reversed(developer.history):
            for former in earlier[owner.identity].members if owner.identity in earlier else []:
                if earlier.key(former) != program.key(field) or not former.is_optional:
                    continue
                if default_of(earlier, former) == default_of(program, field):
                    continue
                if field.default == former.default:
                    types = [d for d in earlier.values() if d.level < owner.level]
                    program.update({d.identity: deepcopy(d) for d in types})
                field.default = former.default
                return


def _change_member(developer: Developer, text: str, advice: str) -> None:
    owner, name = _subject(developer, text)
    member = next((member for member in owner.members if member.name == name), None)
    if advice.startswith("add a default"):
        assert member is not None
        member.default = next(developer.numbers)
        return
    assert advice.startswith(("keep", "restore", "remove the default", "declare")), advice
    for program in reversed(developer.history):
        for earlier in program[owner.identity].members if owner.identity in program else []:
            if member is None or " was removed" in text:
                if earlier.name == name:
                    developer.restore_types(program)
                    if not any(other.stored_name == earlier.stored_name for other in owner.members):
                        owner.members.append(restored := deepcopy(earlier))
                        restored.identity = next(developer.numbers)
                    return
            elif earlier.stored_name == member.stored_name and (
                _form(program, earlier) != _form(developer.program, member)
            ):
                developer.restore_types(program)
                member.types, member.parameters = earlier.types[:], earlier.parameters[:]
                member.default = earlier.default
                for identity in mentions(("Tuple", *member.types)):
                    developer.program[identity].attribute = program[identity].stored_name
                return


def _form(program: Program, member: Member) -> object:
    return program.key(member), member.default is None, member.parameters
