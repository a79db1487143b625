"""Import rules: the import-linter contracts in .importlinter hold, and they catch violations."""

import ast
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from importlinter.api import read_configuration

ROOT = Path(__file__).parents[2]

VIOLATIONS = {
    "meshrt/system/log/formats.py": "meshc.source",
    "meshc/source.py": "meshc.cli.arguments",
    "meshc/cli/output/text.py": "meshc.cli.entities.repair",
    "meshc/types/expressions/blocks.py": "meshc.types.durable.views",
    "meshc/effects/__init__.py": "meshrt.cluster.node.driver",
    "meshrt/durable/store/queries/header.py": "meshrt.durable.store.postgres.store",
    "meshrt/durable/store/opening.py": "meshrt.cluster.formation.static_peers",
    "meshrt/durable/entities/backlog.py": "meshrt.durable.store.conformance.suite",
    "meshrt/durable/schema/model.py": "meshrt.durable.entities.runtime",
    "meshrt/cluster/wire/names.py": "meshrt.cluster.node.api",
    "meshrt/cluster/sharding/protocol/slots.py": "meshrt.process.core.pid",
    "meshrt/sql/query.py": "meshrt.std.string",
    "meshrt/process/core/scheduler.py": "meshrt.process.behaviours.service",
    "meshrt/sim/events/recording.py": "meshrt.sim.world.network",
    "meshrt/cluster/state/cluster.py": "meshrt.cluster.wire.transport",
    "meshrt/durable/workflows/engine/attempt.py": "meshrt.durable.entities.driver",
    "meshrt/durable/workflows/rules/slots.py": "meshrt.durable.entities.interface.runtime",
    "meshrt/durable/entities/rules/owner.py": "meshrt.durable.store.sqlite.store",
    # Each of these adds a module to one of the two permitted cycles.
    "meshc/syntax/tree/definitions.py": "meshc.syntax.tree.extra",
    "meshc/syntax/tree/extra.py": "meshc.syntax.tree.expressions",
    "meshrt/process/core/carrier.py": "meshrt.process.core.sendable",
}
"""Forbidden imports by file. Together they break every contract."""


def lint_imports(directory: Path) -> subprocess.CompletedProcess[str]:
    """Run import-linter on the packages in `directory`."""
    command = [str(Path(sys.executable).with_name("lint-imports")), "--no-cache"]
    return subprocess.run(command, cwd=directory, capture_output=True, text=True, check=False)


@pytest.mark.slow
def test_all_contracts_hold() -> None:
    done = lint_imports(ROOT)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.slow
def test_no_module_imports_a_higher_layer_by_name() -> None:
    """The contracts cannot see a module name that reaches `import_module` as a string."""
    contracts = read_configuration(str(ROOT / ".importlinter"))["contracts_options"]
    depths = {
        f"{contract['containers'][0]}.{name.strip()}": depth
        for contract in contracts
        if contract.get("exhaustive")
        for depth, layer in enumerate(contract["layers"])
        for name in layer.split("|")
    }
    violations = []
    for path in [*ROOT.glob("meshc/**/*.py"), *ROOT.glob("meshrt/**/*.py")]:
        text = path.read_text()
        if "import_module(" not in text and "__import__(" not in text:
            continue
        package, child, *_ = path.relative_to(ROOT).with_suffix("").parts
        importer = f"{package}.{child}"
        for node in ast.walk(ast.parse(text)):
            if isinstance(node, ast.Constant) and isinstance(node.value, str):
                target = ".".join(node.value.split(".")[:2])
                # A prefix such as "meshrt.std." only selects among the loaded modules.
                if target not in depths or target == importer or node.value.endswith("."):
                    continue
                if target.startswith(f"{package}."):
                    is_upward = depths[target] <= depths[importer]
                else:
                    is_upward = package == "meshrt"
                if is_upward:
                    violations.append(f"{path.relative_to(ROOT)}:{node.lineno}: {node.value}")
    assert violations == []


@pytest.mark.slow
def test_every_contract_rejects_a_planted_import(tmp_path: Path) -> None:
    shutil.copy(ROOT / ".importlinter", tmp_path)
    for package in ("meshc", "meshrt"):
        shutil.copytree(ROOT / package, tmp_path / package, ignore=shutil.ignore_patterns("*.pyc"))
    for name, module in VIOLATIONS.items():
        with (tmp_path / name).open("a") as file:
            file.write(f"\nimport {module}\n")
    done = lint_imports(tmp_path)
    assert done.returncode == 1
    assert "Contracts: 0 kept" in done.stdout, done.stdout


@pytest.mark.parametrize("package", ["entities", "workflows"])
def test_rules_import_no_clock_and_no_input_or_output(package: str) -> None:
    """The contracts see only the modules of Mesh."""
    imports = r"(?m)^ *(?:import|from) (os|psycopg|socket|sqlite3|subprocess|threading|time|trio)\b"
    paths = sorted((ROOT / "meshrt/durable" / package / "rules").glob("*.py"))
    assert paths
    for path in paths:
        assert not re.findall(imports, path.read_text()), f"pass the time or the result to {path}"
