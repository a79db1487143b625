"""The action `check`, which replays the unfinished runs against a new build."""

import argparse
import json

from meshc.cli.output.reports import Report, counted
from meshc.cli.output.terminal import Meter
from meshc.cli.workflows.project import load_project
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.admin.dry_run import Problem, risk_warnings
from meshrt.durable.workflows.admin.replay import Checker
from meshrt.durable.workflows.registry import WORKFLOWS
from meshrt.system.redaction import hide_passwords
from meshrt.system.terminal import escape_controls


async def check(store: SqlStore, options: argparse.Namespace) -> Report:
    """Return the findings. Each has the runs of one workflow that have the same problem."""
    project = await load_project(store, options.project, json=options.json)
    checker = Checker(store, project.signals.by_name, options.timeout_ms / 1000)
    meter = Meter("checked {}")
    groups: dict[tuple[str, Problem], dict[str, None]] = {}
    async for workflow, id_, problems in checker.verdicts():
        for problem in problems:
            groups.setdefault((workflow, problem), {})[id_] = None
        meter.update(checker.runs + checker.casts)
    findings = [
        {
            "workflow": workflow,
            "file": problem.file or None,
            "line": problem.line or None,
            "problem": hide_passwords(problem.text),
            "help": problem.advice or None,
            "count": len(ids),
            "runs": list(ids)[: None if options.json else options.limit],
        }
        for (workflow, problem), ids in sorted(groups.items(), key=lambda group: group[0])
    ]
    affected = {(workflow, id_) for (workflow, _), ids in groups.items() for id_ in ids}
    totals = {"runs": checker.runs, "requests": checker.casts, "affected_runs": len(affected)}
    patches = [patch._asdict() for patch in checker.patches()]
    versions = {w.name: w.version.digest for w in WORKFLOWS.values() if w.version.digest}
    notes = {"warnings": risk_warnings(checker.at_risk), "patches": patches, "versions": versions}
    return {"findings": findings, **notes, **totals}


def findings_text(report: Report) -> str:
    """Format the report of `check` for a terminal."""
    lines = []
    for finding in report["findings"]:
        place = f"{finding['file']}:{finding['line']}: " if finding["file"] else ""
        ids = ", ".join(json.dumps(id_, ensure_ascii=False) for id_ in finding["runs"])
        if rest := finding["count"] - len(finding["runs"]):
            ids += f" and {rest} more; raise --limit to see them"
        lines.append(place + finding["problem"])
        lines.append(f"  {counted(finding['count'], 'run')} of {finding['workflow']}: {ids}")
        lines += [f"  help: {finding['help']}"] if finding["help"] else []
    lines += [f"warning: {warning}" for warning in report["warnings"]]
    lines += map(_patch_line, report["patches"])
    checked = counted(report["runs"], "unfinished run")
    if report["requests"]:
        checked += f" and {counted(report['requests'], 'stored request')}"
    affected = report["affected_runs"]
    outcome = f"{counted(affected, 'run')} cannot continue" if affected else "no problems"
    lines.append(f"checked {checked}: {outcome} with this build")
    return "".join(f"{escape_controls(line)}\n" for line in lines)


def _patch_line(patch: Report) -> str:
    name = json.dumps(patch["name"], ensure_ascii=False)
    advice = f"replace it and its old path with `Workflow.deprecate_patch({name})`"
    if patch["deprecated"]:
        advice = f"remove `Workflow.deprecate_patch({name})`"
    advice = f"if all nodes run this build, it is safe to {advice}"
    if patch["runs"]:
        advice = f"keep it for {counted(patch['runs'], 'unfinished run')}"
    return f"patch {name} of {patch['workflow']}: {advice}"
