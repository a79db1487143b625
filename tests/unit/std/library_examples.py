"""The documented entries of the standard library, and evaluation of their examples.

An example is a few statements. A comment `# => VALUE` or `# prints as TEXT` shows the result of the
statement before it. An example may use `?`, the variables of `VARIABLES` and the definitions of the
program that runs it.
"""

import os
import re
import subprocess
import sys
from pathlib import Path

from meshrt.library.functions import LIBRARY, LibraryFunction
from tests.support import forking

# These examples are only compiled. They need a terminal, TLS, a secret or PostgreSQL.
COMPILED_ONLY = {
    *("Debug.break", "HTTP.serve_tls", "Node.read_cookie", "Ws.serve_tls", "Ws.serve_tls/7"),
    *("Pg.connect", "Pg.create_daily_partitions_ahead", "Pg.create_extension"),
    *("Pg.create_gin_index", "Pg.create_range_partitioned_table", "Pg.listen"),
    *("Pg.list_daily_partitions_before", "Test.assert_snapshot", "HTTP.serve_tls_on"),
}

# The statements that precede an example, if its code or the name of its function matches.
VARIABLES = {
    r"notes\.txt|reports": "create_files()?",
    r"\bbalance\b": "let balance = 450",
    r"\(changes\b": (
        'let changes = Changeset.cast(%{}, %{"name" => "Ada", "age" => "12"}, [:name, :age])'
    ),
    r"\(sold\b": 'let sold = Metric.counter("sold_total", "Items sold.", ["item"])',
    r"\(carts\b": 'let carts = Metric.gauge("open_carts", "Carts not yet paid.", [])',
    r"\(latency\b": (
        'let latency = Metric.histogram("query_seconds", "Query time.", [], [0.1, 1.0])'
    ),
    r"\bstarted_[mu]s": "let (started_ms, started_us) = (Timer.now_ms(), Timer.now_us())",
    r"\bimage\b": "let image = Bytes.from_list([137, 80])",
    # Processes
    r"\bworker\b": "let worker = spawn(printer)",
    r'^Process.*"clerk"': 'Process.register("clerk", spawn(printer))',
    r'^Global.*"clerk"': 'Global.register("clerk", spawn(printer))',
    r"\(news\b": 'let news :: Group<String> = Group.of("news")',
    r"\(desk\b": 'let desk :: Name<String> = Name.of("desk")',
    r"^Singleton\.get": "spawn(App)",
    r"^Service\.(attempt|stop/2)": "let counter = Counter.start()",
    r"\(fleet\b": "let fleet = spawn(Fleet)",
    r"\(taxis\b": "let taxis = spawn(Taxis)",
    r"^Node.*, cookie\)": 'let cookie = Env.get("MESH_CLUSTER_COOKIE", "")',
    r'"order 6"': 'let attempt_id = Continuity.submit("order 6", "")?.record.attempt_id',
    # Databases
    r"\(pool\b": "let pool = garden()?",
    r"^Pg.*\(conn\b": "let conn = Pool.checkout(garden()?)?",
    r"^Pool\.checkin": "let conn = Pool.checkout(pool)?",
    r"^Pg\.(commit|rollback)": "Pg.begin(conn)?",
    r"\(listener\b": 'let listener = Process.whereis("no listener")',
    r"\(db\b": 'let db = Sqlite.open(":memory:")?',
    r"^Sqlite\.(commit|rollback)": "Sqlite.begin(db)?",
    # Networks
    r"\(router\b": "let router = site()",
    r"\(response\b": 'let response = HTTP.response(200, "")',
    r"^Http\.": 'let url = "https://example.com/hello"\nlet request = Http.build(:get, url)',
    r"\(client\b": "let client = Http.client()",
    r"\boptions\)|^Ws.*conn\b": 'let options = Ws.options() |> Ws.protocols(["chat.v2"])',
    r"^Ws.*(\(conn,|conn\))": "let conn = accept(options)",
    r"\(connection,": (
        'let connection = WsClient.connect("wss://example.com/live", WsClient.options())?'
    ),
    r"^Tcp\.flush": 'let socket = Tcp.connect("echo.example", 7, Socket)?',
    # Workflows
    r"\(run\b": 'let run = Workflow.start("review-1", review)\nEntity.advance(0)',
    r"\bstatus ==": "let status = 200",
}

# Definitions for the examples that need no processes.
DEFINITIONS = r"""
fn expect(holds :: Bool, result :: String) -> ()!String do
  if holds do Ok(()) else Err("the result is not ${result}") end
end

fn create_files() -> ()!String do
  File.make_dir("reports")?
  File.write("reports/may.csv", "")?
  File.write("reports/june.csv", "")?
  File.write("notes.txt", "tea\ncake\n")
end

fn garden() -> PoolHandle!String do
  let pool = Pool.open("sqlite::memory:", 1, 1, 1000)?
  let columns = "id INTEGER PRIMARY KEY, crop TEXT UNIQUE, width INTEGER"
  Pool.execute(pool, "CREATE TABLE beds (${columns})", [])?
  Pool.execute(pool, "INSERT INTO beds VALUES (1, 'leek', 20), (2, 'kale', 30)", [])?
  Ok(pool)
end
"""


def statements(entry: LibraryFunction) -> str:
    """Return the statements of an example, with a check in place of each result that it shows."""
    checked = []
    for statement in re.split(r"\n(?![ #]|end\b)", entry.example):
        if shown := re.fullmatch(r"(.*?)\s+# (=>|prints as) (.*)", statement, re.DOTALL):
            code, kind, result = shown.groups()
            quoted = '"' + result.replace("\\", "\\\\").replace('"', '\\"') + '"'
            holds = f"({code}) == ({result})" if kind == "=>" else f'"${{{code}}}" == {quoted}'
            checked.append(f"expect({holds}, {quoted})?")
        else:
            assert "# " not in statement, f"{entry.name} has a result that no test checks"
            checked.append(statement)
    return "\n".join(checked)


def function(name: str, entry: LibraryFunction, code: str = "", parameters: str = "") -> str:
    """Return a Mesh function that runs an example, or `code` in its place, and returns `Ok(())`."""
    text = f"{entry.name} {' '.join(entry.example.split())}"
    setup = "".join(f"{line}\n" for use, line in VARIABLES.items() if re.search(use, text))
    body = f"{setup}{code or statements(entry)}"
    return f"fn {name}({parameters}) -> ()!String do\n{body}\nOk(())\nend\n"


def outcomes(text: str, directory: Path) -> tuple[list[str], str]:
    """Run the program, and return its result lines (without the examples' own output) and
    stderr.
    """
    path = directory / "examples.mpl"
    path.write_text(text)
    done = forking.run(
        [sys.executable, "-m", "meshc", "run", "--no-color", str(path)],
        cwd=directory,
        env={
            **os.environ,
            "XDG_CACHE_HOME": str(directory / "cache"),
            "MESH_STORE": f"sqlite:{directory / 'store.db'}",
            # A stall of the machine must not end a lease.
            "MESH_LEASE_MS": "600000",
        },
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
        stdin=subprocess.DEVNULL,
    )
    assert done.returncode == 0, done.stderr
    lines = [line.removeprefix("hi") for line in done.stdout.splitlines()]
    return [line for line in lines if " Ok(" in line or " Err(" in line], done.stderr


def library() -> list[LibraryFunction]:
    """Return the standard library's entries, excluding any that a benchmark has registered."""
    return [e for e in LIBRARY.values() if e.python_module.startswith("meshrt.")]


def plain_entries() -> list[LibraryFunction]:
    """Return the entries whose examples run in `main`, in a program without processes."""
    needs_more = r"(Entity|Sim|Workflow|Ws|HTTP|Http)\.|Test\.(stub|any_)"
    return [
        entry
        for entry in library()
        if not (entry.process or entry.name in COMPILED_ONLY or re.match(needs_more, entry.name))
    ]
