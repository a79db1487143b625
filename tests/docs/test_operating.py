"""Tests for the Prometheus configuration and the alert rules in samples/prometheus."""

import json
import re
import shutil
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path
from urllib.request import urlopen

import pytest

from meshrt.process.observe import runtime_metrics
from meshrt.process.observe.metrics import Metric
from tests.cluster.mesh_programs import TIMEOUT, Program, killing_programs
from tests.docs.code_blocks import ROOT
from tests.docs.samples import SAMPLES
from tests.support.free_ports import reserved_ports
from tests.support.urls import read_url
from tests.web.http_client import port_of

PAGE = ROOT / "docs/topics/operating.md"
FILES = {path.name: path.read_text() for path in (SAMPLES / "prometheus").iterdir()}

NODE = """
let sold = Metric.counter("shop_sold_total", "Items sold.", ["item"])
let packing = Metric.histogram("shop_packing_seconds", "Time to pack.", [], [0.01, 0.1])

fn main() do
  let _ = Node.start("shop${Env.args().get(0)}@127.0.0.1:0", "cookie")
  Metric.add(sold, ["tea"], Env.args().length().to_float())
  Metric.observe(packing, [], 0.05)
  for peer in Env.args().drop(1) do
    Node.connect(peer)
  end
  println(Node.self())
end
"""


def test_page_and_sample_name_only_metrics_and_labels_that_exist() -> None:
    labels = {"process_resident_memory_bytes": set[str]()}
    for metric in vars(runtime_metrics).values():
        if isinstance(metric, Metric):
            suffixes = ("", "_bucket", "_count", "_sum") if metric.kind == "histogram" else ("",)
            labels |= {metric.name + suffix: set(metric.labels) for suffix in suffixes}
    name = re.compile(r"\b(?:mesh|http_server|db_client|process)_\w+")
    # The table of JSON logs has the field `process_key`.
    used = set(name.findall("\n".join([PAGE.read_text(), *FILES.values()]))) - {"process_key"}
    assert used - labels.keys() == set()
    for rule in FILES["alerts.yml"].split("- alert:")[1:]:
        known = {"job", "instance"}.union(*(labels[each] for each in name.findall(rule)))
        assert set(re.findall(r"(?:\$labels\.|\{(?=\w+=))(\w+)", rule)) <= known, rule


def test_page_names_only_alerts_that_exist() -> None:
    failures = PAGE.read_text().partition("## Failures")[2]
    named = set(re.findall(r"`((?:[A-Z][a-z]+){2,})`", failures))
    assert named
    assert named <= set(re.findall(r"- alert: (\w+)", FILES["alerts.yml"]))


def installed(program: str) -> str:
    return shutil.which(program) or pytest.skip(f"{program} is not on PATH")


def promtool(*arguments: str | Path, text: str = "") -> None:
    command = [installed("promtool"), *arguments]
    done = subprocess.run(command, input=text, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.external
def test_promtool_accepts_the_configuration_and_the_rules(tmp_path: Path) -> None:
    for name, text in FILES.items():
        (tmp_path / name).write_text(text)
    promtool("check", "config", tmp_path / "prometheus.yml")
    promtool("check", "rules", tmp_path / "alerts.yml")


# For each alert: a metric, its other labels, and its values at one-minute intervals on a node that
# must raise the alert and on a node that must not.
ALERTS = [
    ("NodeNotReady", "mesh_ready", "", "1x5 0x5", "1x9 0"),
    ("ShardingStalled", "mesh_sharded_awaited", 'peer="b"', "1x10", "_x9 1 1"),
    ("ShardedRequestsWaiting", "mesh_sharded_waiting_requests", "", "5x10", "0x9 5"),
    ("ShardedKeysBlocked", "mesh_sharded_blocked_keys", "", "0x9 1", "1x5 0x5"),
    ("ShardedStatesLost", "mesh_sharded_lost_states_total", 'reason="timeout"', "0x9 1", "3x10"),
    ("StoreUnavailable", "mesh_store_last_commit_age_seconds", "", "0x9 20", "0.2x9 4"),
    ("StoreErrors", "mesh_store_errors_total", 'operation="commit"', "0+1x10", "0x7 3x2"),
    ("StoreClockOffset", "mesh_store_clock_offset_seconds", "", "-30x10", "0.1x10"),
    ("StoreSnapshotOld", "mesh_store_oldest_snapshot_age_seconds", "", "0+60x10", "0x9 60"),
    ("EntityNodeUnreachable", "mesh_entity_node_unreachable", "", "0x7 1x2", "0x9 1"),
    ("EntityBacklogOld", "mesh_entity_backlog_age_seconds", 'entity="A"', "0+60x10", "1x9 90"),
    ("EntityMessagesFailing", "mesh_entity_failing_messages", 'entity="A"', "1x10", "1x5 0x4"),
    ("EntityMessagesFailing", "mesh_entity_failed_messages_total", 'entity="B"', "0x9 1", "3x10"),
    ("EntityMessagesSetAside", "mesh_entity_set_aside_messages", 'entity="A"', "0x9 1", "1x9 0"),
    ("EntityTurnsTimingOut", "mesh_entity_turn_timeouts_total", 'entity="A"', "0x9 1", "3x10"),
]


@pytest.mark.external
def test_alerts_fire_for_a_fault_and_not_for_a_healthy_node(tmp_path: Path) -> None:
    tests = [
        {
            "name": f"{alert}: {values}",
            "interval": "1m",
            "input_series": [{"series": f"{metric}{{{labels}}}", "values": values}],
            "promql_expr_test": [
                {
                    "expr": 'count(ALERTS{alertstate="firing"}) by (alertname)',
                    "eval_time": "10m",
                    "exp_samples": [{"labels": f'{{alertname="{alert}"}}', "value": 1}] * fires,
                }
            ],
        }
        for alert, metric, labels, faulty, healthy in ALERTS
        for values, fires in ((faulty, True), (healthy, False))
    ]
    (tmp_path / "alerts.yml").write_text(FILES["alerts.yml"])
    (tmp_path / "tests.yml").write_text(json.dumps({"rule_files": ["alerts.yml"], "tests": tests}))
    promtool("test", "rules", tmp_path / "tests.yml")


def wait_for_query(port: int, query: str, expected: str) -> None:
    """Poll Prometheus until `query` has the single value `expected`."""
    deadline = time.monotonic() + 2 * TIMEOUT
    found = None
    while found != [expected]:
        assert time.monotonic() < deadline, (query, found)
        time.sleep(0.1)
        url = f"http://127.0.0.1:{port}/api/v1/query?query={query}"
        with suppress(OSError):
            results = json.loads(read_url(url, TIMEOUT))["data"]["result"]
            found = [each["value"][1] for each in results]


@pytest.mark.external
def test_prometheus_scrapes_two_nodes(tmp_path: Path) -> None:
    executable = installed("prometheus")
    path = tmp_path / "node.mpl"
    path.write_text(NODE)
    with killing_programs(), reserved_ports(1) as (port,):
        first = Program(path, "1", MESH_ADMIN="0")
        second = Program(path, "2", first.first_line(), MESH_ADMIN="0")
        second.first_line()
        targets = [f"127.0.0.1:{port_of(node)}" for node in (first, second)]
        with urlopen(f"http://{targets[1]}/metrics", timeout=TIMEOUT) as response:
            text = response.read().decode()
        promtool("check", "metrics", text=text)
        assert "\nprocess_resident_memory_bytes " in text or sys.platform != "linux"

        job = {"job_name": "mesh", "static_configs": [{"targets": targets}]}
        settings = {"global": {"scrape_interval": "1s"}, "scrape_configs": [job]}
        (tmp_path / "prometheus.yml").write_text(json.dumps(settings))
        options = ["--config.file=prometheus.yml", "--storage.tsdb.path=data"]
        command = [executable, *options, f"--web.listen-address=127.0.0.1:{port}"]
        with subprocess.Popen(command, cwd=tmp_path) as prometheus:
            try:
                wait_for_query(port, "sum(shop_sold_total)", "3")
                wait_for_query(port, "sum(shop_packing_seconds_count)", "2")
                wait_for_query(port, "sum(mesh_cluster_peers)", "2")
            finally:
                prometheus.kill()
