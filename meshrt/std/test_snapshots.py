"""`Test`, continued: texts that are kept beside a test file (`meshrt.testing.snapshots`)."""

from __future__ import annotations

from meshrt.library import mesh
from meshrt.std import test
from meshrt.values import Panic

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

    from meshrt.testing.snapshots import Snapshots

__mesh_preemptible__ = True

_snapshots: Snapshots | None = None


@mesh("Test.assert_snapshot", "(T) -> ()")
def check_snapshot(value: Any) -> None:
    """Records a failure if the text of the value is not the one that is kept for this test, in a
    file beside the test file. `meshc test --update` keeps the present texts. A String is its own
    text.

    Example: Test.assert_raises(fn -> Test.assert_snapshot("tea") end) == ()
    """
    from meshrt.testing.diff import difference
    from meshrt.testing.snapshots import laid_out, name_of

    snapshots = _kept()
    text = laid_out(value)
    record = test.running() or test.Record("")
    record.snapshots += 1
    name = name_of(record.title, record.occurrence, record.snapshots)
    known = snapshots.text(name)
    if test.SETTINGS.update:
        snapshots.put(name, text)
    elif known is None:
        shown = "".join(f"\n    {line}" for line in text.split("\n"))
        test.record_failed(
            f"assert_snapshot: there is none yet; `meshc test --update` keeps{shown}", test.caller()
        )
    elif known != text:
        lines = difference(known, text) or [f"- {known}", f"+ {text}"]
        told = "".join(f"\n  {line}" for line in lines)
        test.record_failed(f"assert_snapshot failed: - kept, + now{told}", test.caller())


def keep(*, is_whole: bool) -> None:
    """Write what has changed. If all tests have been run, and passed, what none has asked for is
    forgotten."""
    if _snapshots is None and not is_whole:
        return
    try:
        snapshots = _kept()
        if is_whole:
            snapshots.drop_others()
        snapshots.write()
    except OSError as error:
        path = test.SETTINGS.snapshots
        raise Panic(f"snapshots cannot be kept in {path}: {error.strerror}") from None


def _kept() -> Snapshots:
    """Those of the file. Raises OSError if they cannot be read."""
    from meshrt.testing.snapshots import Snapshots

    global _snapshots
    if _snapshots is None:
        _snapshots = Snapshots(test.SETTINGS.snapshots)
    return _snapshots
