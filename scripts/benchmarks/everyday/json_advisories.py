"""Check JSON lock files against security advisories, and write the required upgrades as JSON."""

import json
import sys
from collections import defaultdict
from typing import Any

LIBRARIES = [
    "yaml",
    "zip",
    "http",
    "crypto",
    "image",
    "xml",
    "logger",
    "mailer",
    "cache",
    "router",
    "forms",
]

Document = dict[str, Any]


def advisory_text(n: int) -> str:
    fixed = "null" if n % 7 == 6 else f'"{n % 3 + 1}.{n % 5 + 8}.2"'
    return (
        f'{{"id": "ADV-{400 + n}", "library": "{LIBRARIES[n * 3 % 11]}", '
        f'"introduced": "{n % 3 + 1}.{n % 6}.0", "fixed": {fixed}, "score": {n * 7 % 10 + 1}}}'
    )


def project_text(n: int) -> str:
    packages = ", ".join(
        f'{{"name": "{LIBRARIES[k % 11]}", "version": "{(n + k * k) % 4}.{k * n % 14}.{k % 5}", '
        f'"dev": {"true" if k % 6 == 0 else "false"}}}'
        for k in range(n, n + 4 + n % 6)
    )
    return f'{{"name": "app-{n}", "packages": [{packages}]}}'


def numbers(version: str) -> list[int]:
    return [int(part) for part in version.split(".")]


def affects(advisory: Document, version: list[int]) -> bool:
    if advisory["fixed"] is None:
        return numbers(advisory["introduced"]) <= version
    return numbers(advisory["introduced"]) <= version < numbers(advisory["fixed"])


def audit(project: Document, known: dict[str, list[Document]]) -> list[Document]:
    findings: list[Document] = []
    for locked in project["packages"]:
        if locked["dev"]:
            continue
        version = numbers(locked["version"])
        findings.extend(
            {
                "advisory": advisory["id"],
                "package": f"{locked['name']}@{locked['version']}",
                "advice": f"upgrade to {advisory['fixed']}" if advisory["fixed"] else "replace",
                "score": advisory["score"],
            }
            for advisory in known.get(locked["name"], [])
            if affects(advisory, version)
        )
    return sorted(findings, key=lambda finding: -finding["score"])


def run(size: int) -> str:
    advisories = json.loads(f"[{', '.join(advisory_text(n) for n in range(25))}]")
    projects = json.loads(f"[{', '.join(project_text(n) for n in range(size))}]")
    known = defaultdict(list)
    for advisory in advisories:
        known[advisory["library"]].append(advisory)
    report = {
        project["name"]: findings for project in projects if (findings := audit(project, known))
    }
    return json.dumps(report, sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
