"""Other builds of the simulated programs, which are derived from their sources."""

import shutil

from tests.simulator.running import PROGRAMS, project

REQUIRED_FIELD = [
    ("  points :: Int\n", "  points :: Int\n  level :: Int\n"),
    ("Score { points: 0 }", "Score { points: 0, level: 1 }"),
]
RANK = ("pub type Event", "pub struct Rank do\n  points :: Int\nend\n\npub type Event")
UPGRADE = """
  fn upgrade(old :: Score) do
    if old.points == 13 do
      panic("unlucky")
    end
    Sim.note("upgrade", "")
    if old.points == 15 do
      Visit.count(0)
      spawn(fn -> Visit.count(0) end)
      ()
    end
    Rank { points: old.points }
  end
"""

# The builds of builds.test.mpl, each as its replacements in rooms.mpl.
ROOMS = {
    ".unreadable": REQUIRED_FIELD,
    ".upgraded": [
        RANK,
        ("Room do\n  fn init(_id :: Int) = new_score()\n", "Room do\n  INIT\n" + UPGRADE),
        ("INIT", "fn init(_id :: Int) = Rank { points: 0 }"),
        ("Int) = 0\n", 'Int) = "0"\n\n  fn upgrade(old :: Int) = "${old} upgraded"\n'),
        ("(turns + 1, turns + 1)", '(turns, turns.split(" ").head().to_int().unwrap() + 1)'),
    ],
    ".reverted": [
        RANK,
        ("  call Add(", "  fn upgrade(new :: Rank) = Score { points: new.points }\n\n  call Add("),
    ],
    ".extended": [
        ("  Bonus(Int)\n", "  Penalty\n  Bonus(Int)\n"),
        ("    Bonus(n) ->", "    Penalty -> score\n    Bonus(n) ->"),
        ("  call Play()", "  receive do |turns|\n    n -> turns + n\n  end\n\n  call Play()"),
    ],
    ".reduced": [
        ("call Wait()", "call Hold()"),
        ("cast Push(", "cast Give("),
        ("Room.push(", "Room.give("),
        ("  Stars(Int)\n", ""),
        ("service Cache", "service Memo"),
    ],
    ".starless": [*REQUIRED_FIELD, ("  Stars(Int)\n", "")],
    ".failing": [("    connect(turns)\n", '    connect(turns)\n    panic("no connection")\n')],
}

# The builds of cluster.test.mpl, each as its replacements in boards.mpl.
BOARDS = {
    ".changed": [
        ("Share(parts :: Int) ::", "Share(parts :: Int, _more :: Int) ::"),
        ("Board.share(id, 1)", "Board.share(id, 1, 0)"),
    ],
    ".extended": [
        ("  total :: Int\n", "  total :: Int\n  size :: Int = 0\n"),
        ("total: state.count", "total: state.count, size: state.cards.size()"),
    ],
}

# The build of pages.test.mpl, whose books have a large field that the first build does not declare.
DIARY = {
    ".annotated": [
        (
            "List<Int>>\nend\n",
            "List<Int>>\n  notes :: List<Note> = []\nend\n\n"
            "struct Note do\n  pages :: List<Int>\nend deriving(Eq)\n",
        ),
        (
            " = (book, -1)\n",
            """ do
  let count = book.notes.length()
  if book.notes != (for n in 0..count do Note { pages: numbers(n) } end) do
    panic("the notes are wrong")
  end
  (%{book | notes: book.notes.append(Note { pages: numbers(count) })}, count)
end
""",
        ),
    ],
}

# For each test file, the module that differs between its builds, and these builds.
DERIVED = {
    PROGRAMS / "sharded_services/builds.test.mpl": ("rooms.mpl", ROOMS),
    PROGRAMS / "watches/cluster.test.mpl": ("boards.mpl", BOARDS),
    PROGRAMS / "pages/pages.test.mpl": ("diary.mpl", DIARY),
}


def write_builds(file: str) -> None:
    """Create the builds that the test file `file` deploys, if any, in `project(file)`."""
    if PROGRAMS / file not in DERIVED:
        return
    module, builds = DERIVED[PROGRAMS / file]
    root = project(file)
    for name, replacements in builds.items():
        text = (root / module).read_text()
        for old, new in replacements:
            assert text.count(old) == 1, old
            text = text.replace(old, new)
        (root / name).mkdir(exist_ok=True)
        (root / name / module).write_text(text)
        for other in ("mesh.toml", "main.mpl"):
            shutil.copy(root / other, root / name)
