"""The restart settings of the singletons in the documents and samples, under bad requests."""

import os
import re
import subprocess
from pathlib import Path

import pytest

from tests.support.forking import meshc

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[2]

# The group is the settings of a supervisor whose first child is a singleton.
SUPERVISOR = re.compile(r"supervisor \w+ do\n((?:(?:  \w+: .*)?\n)*).*\n.*Singleton\.start")

PROGRAM = """
service Tickets do
  fn init() = 0

  call Take(count :: Int) :: Int do |n|
    if count < 0 do
      panic("a bad request")
    end
    (n + count, n + count)
  end
end

fn tickets() -> Name<Tickets> = Name.of("tickets")

supervisor App do
SETTINGS
  child tickets do
    start: fn -> Singleton.start(tickets(), fn -> Tickets.start() end) end
  end
end

fn take(count :: Int) = Sim.on("client", fn -> Tickets.take(Singleton.get(tickets()), count) end)

fn is_up(machine :: String) do
  Sim.on(machine, fn -> Process.alive(Process.whereis("app")) end) == Ok(true)
end

test("bad requests") do
  Sim.run(1, fn ->
    Sim.allow_panic("")
    for machine in ["a", "b", "c"] do
      Sim.start(machine, %{"MESH_STORE" => ""}, fn ->
        Node.start_from_env().unwrap()
        Process.register("app", spawn(App))
      end)
    end
    Sim.start("client", %{"MESH_STORE" => ""}, Node.start_from_env)
    Timer.sleep(5000)
    for _ in 0..12 do
      assert(take(-1).is_err())
      # Otherwise the next request could still go to the crashed instance.
      Timer.sleep(50)
    end
    assert_eq(["a", "b", "c"].filter(is_up).length(), 3)
    assert_eq(take(1), Ok(1))
  end)
end
"""


def settings_of_examples() -> set[str]:
    files = [ROOT / "README.md", *(ROOT / "docs").rglob("*.md")]
    files += [*(ROOT / "samples").rglob("*.mpl"), *(ROOT / "meshc/cli/templates").rglob("*.mpl")]
    return {found.strip() for file in files for found in SUPERVISOR.findall(file.read_text())}


def simulate(settings: str, directory: Path) -> subprocess.CompletedProcess[str]:
    (directory / "main.mpl").write_text("fn main() = ()\n")
    (directory / "tickets.test.mpl").write_text(PROGRAM.replace("SETTINGS", settings))
    return meshc(["test", "tickets.test.mpl"], directory, dict(os.environ))


def test_examples_survive_a_burst_of_bad_requests(tmp_path: Path) -> None:
    (settings,) = settings_of_examples()
    done = simulate(settings, tmp_path)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.parametrize("settings", ["", "backoff: 100"])
def test_default_restart_limit_stops_all_supervisors(settings: str, tmp_path: Path) -> None:
    """The documents claim this, and it shows that the simulation can fail."""
    assert re.search(r"left: +0\n", simulate(settings, tmp_path).stdout)
