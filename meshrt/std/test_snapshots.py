"""`Test`: snapshot testing. `meshrt.testing.snapshots` implements the storage."""

lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.std import test
from meshrt.values import Panic
lazy from meshrt.testing.diff import difference, redaction_note
lazy from meshrt.testing.snapshots import Snapshots, name_of, take_snapshot

__mesh_preemptible__ = True

_snapshots: Snapshots | None = None


@mesh("Test.assert_snapshot", "(T) -> ()")
def check_snapshot(value: Any) -> None:
    """Record a failure if the value does not match the snapshot stored for this test.

    Snapshots are in a file next to the test file. Run `meshc test --update` to create or update
    them. A String is stored as is. Any other value is stored with all its parts, regardless of an
    impl of `Debug` or `Display`, so different values have different snapshots. Panics if the value
    contains a Python object or an iterator.

    Example: Test.assert_snapshot(Json.pretty(%{"tea" => 450}))
    """
    snapshots = _load()
    actual = take_snapshot(value)
    record = test.running() or test.Record("")
    record.snapshots += 1
    name = name_of(record.title, record.occurrence, record.snapshots)
    stored = snapshots.get(name)
    if test.SETTINGS.update:
        snapshots.put(name, actual)
    elif stored is None:
        indented_text = "".join(f"\n    {line}" for line in actual.text.split("\n"))
        test.record_failed(
            f"assert_snapshot: no snapshot yet; run `meshc test --update` to save:{indented_text}",
            test.caller(),
        )
    elif stored != actual:
        lines = difference(stored.text, actual.text) or [
            f"- {stored.text}",
            f"+ {actual.text}",
            *redaction_note(stored.text, actual.text),
        ]
        if stored.is_verbatim and not actual.is_verbatim:
            lines.append("the snapshot is of a String")
        elif actual.is_verbatim and not stored.is_verbatim:
            lines.append("the snapshot is not of a String")
        details = "".join(f"\n  {line}" for line in lines)
        test.record_failed(f"assert_snapshot failed: - snapshot, + actual{details}", test.caller())


def keep(*, is_whole: bool) -> None:
    """Save the changed snapshots.

    If `is_whole`, all tests ran and passed, so unused snapshots are also deleted.
    """
    if _snapshots is None and not is_whole:
        return
    try:
        snapshots = _load()
        if is_whole:
            snapshots.drop_others()
        snapshots.write()
    except OSError as error:
        path = test.SETTINGS.snapshots
        raise Panic(f"cannot save snapshots to {path}: {error.strerror}") from None


def _load() -> Snapshots:
    """Return the test file's snapshots, loading them on first use.

    Raises OSError if they cannot be read.
    """
    global _snapshots
    if _snapshots is None:
        _snapshots = Snapshots(test.SETTINGS.snapshots)
    return _snapshots
