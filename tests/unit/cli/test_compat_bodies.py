"""The versions of workflows, and their comparison by `meshc compat OLD NEW`."""

from collections.abc import Sequence
from pathlib import Path

import pytest

from meshc.build.pipeline import analyse_program
from meshc.discovery import discover
from meshc.tools.compat_bodies import body_differences
from meshc.types.durable.determinism import outline
from meshc.types.typed import TypedModule
from meshrt.durable.schema.versions import Version, patch_history
from tests.support.tiers import slow

PRELUDE = """
let day = 86400000
@step fn mail(text :: String) = println(text)
@step fn count() = 3
struct Plan do
  days :: Int = 30
  hours :: Int = 0
end
@step fn book(_plan :: Plan) = ()
fn length(plan) = plan.days
fn notify(text) = mail(text)
fn twice(action) do
  action()
  action()
end
fn repeat(0, _text) = ()
fn repeat(n, text) do
  mail(text)
  repeat(n - 1, text)
end
"""
A, B = 'mail("a")', 'mail("b")'
PATCH = f'if Workflow.patched("p") do {B} else {A} end'
DEPRECATED = f'Workflow.deprecate_patch("p"); {B}'
UNDO = f"Workflow.on_failure(fn -> {A} end)"
CHANGED = "breaking: operations of workflow Main.flow may have changed without a patch"
ARGUMENTS = "breaking: arguments of mail in workflow Main.flow may have changed"
ADDED = 'safe: patch "p" of workflow Main.flow was added'


def build(folder: Path, body: str, prelude: str = PRELUDE) -> Sequence[TypedModule]:
    path = folder / "main.mpl"
    path.write_text(prelude + f"@workflow fn flow(n :: Int) do; {body}; end; ".replace("; ", "\n"))
    return analyse_program(discover(str(path)), needs_main=False).modules


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        (A, 'notify("a")', ""),
        (A, f'Workflow.emit(Stream.of("s"), n); {A}', ""),
        (A, f'if n > 0 do Workflow.emit(Stream.of("s"), n) end; {A}', ""),
        (A, f'Workflow.emit(Stream.of("s"), count()); {A}', CHANGED),
        (A, 'let text = "a"; println("${text} ${n}"); text |> mail', ""),
        (f"if count() > n do {A} end", f"let m = count(); if m > n do {A} end", ""),
        ("Workflow.sleep(2 * day)", "Workflow.sleep(172800000)", ""),
        (f'if n > 0 do return "x" end; {A}; "y"', f'if n > 0 do return "z" end; {A}; "w"', ""),
        (A, B, ARGUMENTS),
        ('notify("a")', 'notify("b")', ARGUMENTS),
        (f"Workflow.on_failure(fn -> {A} end)", f"Workflow.on_failure(fn -> {B} end)", ARGUMENTS),
        (
            'let a = count(); let _b = count(); mail("${a}")',
            'let _a = count(); let b = count(); mail("${b}")',
            ARGUMENTS,
        ),
        (A, f"Workflow.accept_arguments(fn -> {B} end)", "safe: arguments"),
        (f"Workflow.accept_arguments(fn -> {B} end)", B, "staged: the old arguments"),
        ("Workflow.sleep(day)", "Workflow.sleep(5)", "accept_duration(86400000, fn"),
        ("Workflow.sleep(1)", "Workflow.accept_duration(1, fn -> Workflow.sleep(5) end)", "safe"),
        (
            "Workflow.sleep(1)",
            "Workflow.accept_duration(2, fn -> Workflow.sleep(5) end)",
            "breaking",
        ),
        (f"Workflow.sleep(1); {A}; Workflow.sleep(day)", "Workflow.sleep(day)", CHANGED),
        (f"{A}; {B}", f"{B}; {A}", CHANGED),
        (A, f'Workflow.unschedule("a"); {A}', CHANGED),
        (f"{A}; {B}", f"{A}; Workflow.commit(); {B}", CHANGED),
        (
            "for d in [1, 9] do Workflow.sleep(d) end",
            "for d in [9] do Workflow.sleep(d) end",
            CHANGED,
        ),
        ('["a", "b"].map(mail)', '["b"].map(mail)', CHANGED),
        ('repeat(2, "a")', 'repeat(1, "a")', CHANGED),
        (f"twice(fn -> {A} end)", f"(fn -> {A} end)()", CHANGED),
        (f"if n > 0 do {A} end", f"if n > 1 do {A} end", CHANGED),
        (f"if n > 0 do return () end; {A}", A, CHANGED),
        (f"if n > 0 do {A} else () end", f"if n > 0 do () else {A} end", CHANGED),
        ("n > 0 and count() > 0", "count() > 0 and n > 0", CHANGED),
        (A, f"{A}; {B}", "staged: workflow Main.flow has further operations"),
        (A, f'if n > 0 do panic("no") end; {A}', CHANGED),
        (
            f"{UNDO}; if n > 0 do Ok(1) else Err(1) end",
            f"{UNDO}; if n > 1 do Ok(1) else Err(1) end",
            "staged: result",
        ),
        (f"{A}; {UNDO}", f"{A}; {UNDO}".replace(A, B), "Workflow.patched|Workflow.patched"),
        (
            'mail("a${count()}"); mail("b${count()}")',
            'mail("b${count()}"); mail("a${count()}")',
            CHANGED,
        ),
        (A, PATCH, ADDED),
        (A, 'mail(if not Workflow.patched("p") do "a" else "b" end)', ADDED),
        (A, f'if n > 0 and Workflow.patched("p") do {B} end; {A}', ADDED),
        (A, f'case Workflow.patched("p") do; true -> {B}; false -> {A}; end', ADDED),
        (A, f"count(); {PATCH}", f"{ADDED}|{CHANGED}"),
        (f"{A}; {A}", f"{PATCH}; " + PATCH.replace('"p"', '"q"'), "several new|added|added"),
        (PATCH, B, 'deprecate_patch("p")'),
        (PATCH, DEPRECATED, "staged: patch"),
        (PATCH, DEPRECATED.replace(B, A), f"staged: patch|{ARGUMENTS}"),
        (DEPRECATED, B, "staged: deprecated patch"),
    ],
)
def test_edit_is_classified(tmp_path: Path, old: str, new: str, expected: str) -> None:
    changes = body_differences(build(tmp_path, old), build(tmp_path, new))
    lines = [f"{change.severity}: {change.text}: {change.advice}" for change in changes]
    parts = [*filter(None, expected.split("|"))]
    assert len(lines) == len(parts) and all(map(str.__contains__, lines, parts, strict=False)), (
        lines
    )


@pytest.mark.parametrize(
    ("old", "new", "is_same"),
    [
        ("println(text)", "print(text)", True),
        ("@step fn mail", "@step(retries: 1) fn mail", True),
        ("text", "subject", True),
        ("86400000", "1", False),
        ("= mail(text)", '= mail(text <> "!")', False),
        ("@step fn mail", '@stored("Main.post") @step fn mail', False),
    ],
)
def test_version_covers_the_code_outside_of_steps(
    tmp_path: Path, old: str, new: str, is_same: bool
) -> None:
    first, second = (
        build(tmp_path, 'notify("a"); Workflow.sleep(day)', prelude)[-1].workflows[0].version
        for prelude in (PRELUDE, PRELUDE.replace(old, new))
    )
    assert (first == second) == is_same


@pytest.mark.slow
@pytest.mark.parametrize("budget", [100, *slow(outline._INLINING_BUDGET)])
def test_exponential_inlining_is_cut_off(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, budget: int
) -> None:
    monkeypatch.setattr(outline, "_INLINING_BUDGET", budget)
    helpers = "".join(f"fn f{n + 1}() = f{n}() + f{n}()\n" for n in range(60))
    old, new = (
        build(tmp_path, "f60()", f"{PRELUDE}fn f0() = {first}\n{helpers}")
        for first in ("count()", "count() + count()")
    )
    assert [change.severity for change in body_differences(old, new)] == ["breaking"]


@pytest.mark.parametrize(
    ("old", "new", "count"),
    [
        ("Int = 30", "Int = 3", 1),
        ("plan.days", "plan.hours", 1),
        ("  hours", "  more :: Int = 1\n  hours", 0),
    ],
)
def test_fields_count_as_far_as_they_change_a_value(
    tmp_path: Path, old: str, new: str, count: int
) -> None:
    body = "book(Plan {}); Workflow.sleep(length(Plan {}))"
    builds = (build(tmp_path, body, prelude) for prelude in (PRELUDE, PRELUDE.replace(old, new)))
    assert len(body_differences(*builds)) == count


def test_reverted_patch_can_be_added_again(tmp_path: Path) -> None:
    bodies = PATCH, f"{A}; count()", f"{PATCH}; count()", f"{DEPRECATED}; count()"
    first, reverted, again, deprecated = (
        Version.from_json(build(tmp_path, body)[-1].workflows[0].version) for body in bodies
    )
    admitted = {version.digest: version for version in (first, reverted)}
    assert patch_history(admitted, first, reverted.digest).dropped_by_run == {"p"}
    assert not patch_history(admitted, again, reverted.digest).dropped_by_run
    assert not patch_history(admitted, deprecated, reverted.digest).retired_by_run
    edited = again._replace(digest="edited", old_paths=["other"])
    assert not patch_history(
        admitted | {again.digest: again}, edited, reverted.digest
    ).dropped_by_run


@pytest.mark.parametrize(
    ("deployed", "patched", "belated"),
    [
        (B, PATCH, {"p"}),
        (f"{B}; {B}", f"{PATCH}; " + PATCH.replace('"p"', '"q"'), {"p", "q"}),
        (A, PATCH, set()),
        (PATCH, PATCH.replace('"p"', '"q"'), set()),
        (PATCH, f'if Workflow.patched("q") do {B} else {DEPRECATED} end', set()),
        (A, f'if Workflow.patched("p") do println("new") end; {A}', set()),
    ],
)
def test_patch_is_belated_if_its_new_path_was_deployed(
    tmp_path: Path, deployed: str, patched: str, belated: set[str]
) -> None:
    *earlier, edited = (
        Version.from_json(build(tmp_path, body)[-1].workflows[0].version)
        for body in (deployed, patched, f"{patched}; count()")
    )
    admitted = {version.digest: version for version in earlier}
    assert patch_history(admitted, edited, earlier[0].digest).belated == belated


def test_computed_name_retires_no_other_patch(tmp_path: Path) -> None:
    deprecated = 'for p in ["q"] do Workflow.deprecate_patch(p) end'
    old, new = (
        Version.from_json(build(tmp_path, f"{deprecated}; {body}")[-1].workflows[0].version)
        for body in (A, PATCH)
    )
    history = patch_history({old.digest: old}, new, old.digest)
    assert not (history.retired_by_run or history.dropped_by_run)


@pytest.mark.parametrize(
    ("charge", "refund", "is_covered"),
    [
        ('notify("a")', A, True),
        (PATCH, PATCH, True),
        (f"Workflow.accept_arguments(fn -> {B} end)", A, True),
        (A, B, False),
        (PATCH, B, False),
        (PATCH, PATCH.replace('"p"', '"q"'), False),
        (f"Workflow.accept_arguments(fn -> {B} end)", B, False),
    ],
)
def test_change_of_a_compensation_must_be_under_the_patch_of_its_step(
    tmp_path: Path, charge: str, refund: str, is_covered: bool
) -> None:
    old, new = (
        Version.from_json(build(tmp_path, body)[-1].workflows[0].version)
        for body in (f"{A}; {UNDO}", f"{charge}; {UNDO.replace(A, refund)}")
    )
    assert new.covers(old) == is_covered


SAGA = 'let id = count(); let undo = fn -> notify("${id} a") end; Workflow.on_failure(undo)'
CHANGED_SAGA = SAGA.replace(" a", " b")


@pytest.mark.parametrize(
    ("body", "is_kept"),
    [
        ('count(); let m = count(); Workflow.on_failure(fn -> mail("${m} a") end); count()', True),
        (f"{SAGA}; {UNDO}", True),
        (f'if Workflow.patched("p") do; {CHANGED_SAGA}; else; {SAGA}; end', True),
        (f"Workflow.accept_arguments(fn -> {UNDO} end)", True),
        (UNDO.replace(A, f"Workflow.accept_arguments(fn -> {A} end)"), True),
        (CHANGED_SAGA, False),
        (f"{PATCH}; {CHANGED_SAGA}", False),
        ("count()", False),
    ],
)
def test_version_shows_a_changed_compensation(tmp_path: Path, body: str, is_kept: bool) -> None:
    old, new = (
        Version.from_json(build(tmp_path, text)[-1].workflows[0].version) for text in (SAGA, body)
    )
    assert new.keeps_compensations(old) == is_kept


def test_version_lists_the_patches_that_remain_on_an_old_path(tmp_path: Path) -> None:
    body = f'if Workflow.patched("outer") do; {PATCH}; end'
    version = Version.from_json(build(tmp_path, body)[-1].workflows[0].version)
    assert (version.patches, version.companions) == (["outer", "p"], [[], ["outer"]])


def test_options_of_a_child_do_not_change_the_outline(tmp_path: Path) -> None:
    prelude = PRELUDE + "@workflow fn child(n :: Int) = n\n"
    old, new, with_step = (
        build(tmp_path, f'Workflow.start("c", child, n{options}); {A}', prelude)
        for options in ("", ', priority: n, tags: %{"a" => "b"}', ", priority: count()")
    )
    assert [*body_differences(old, new)] == []
    assert [*body_differences(old, with_step)]


@pytest.mark.parametrize(
    ("step", "body", "expected"),
    [
        ("count(_n :: Int) = 3", "count(1)", "accept_arguments"),
        ("count(_n :: Int) = 3", "Workflow.accept_arguments(fn -> count(1) end)", "safe"),
        ("count() = 0.5", "Workflow.accept_arguments(fn -> count() end)", CHANGED),
    ],
)
def test_parameters_of_a_step_count_as_its_arguments(
    tmp_path: Path, step: str, body: str, expected: str
) -> None:
    old = build(tmp_path, f"count(); {A}")
    new = build(tmp_path, f"{body}; {A}", PRELUDE.replace("count() = 3", step))
    (change,) = body_differences(old, new)
    assert expected in f"{change.severity}: {change.text}: {change.advice}"
