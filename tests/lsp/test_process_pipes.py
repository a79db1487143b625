"""The language server supports `spawn grouped`, and pipes into `send` and the spawns."""

import pytest

from tests.lsp.editor import Editor, marked
from tests.lsp.requests import hover_text, labels, renamed

WORKER = "actor worker(a :: Int, b :: Int) do\n  ()\nend\n\n"


@pytest.mark.parametrize(
    "main",
    [
        "fn f(pid, old) = ol¦d + old |2> send(pid)\n",
        "fn f(old, n) = n |2> send(ol¦d)\n",
        "fn f(old) = old |> send(ol¦d)\n",
        WORKER + "fn f(old) = ol¦d |3> spawn grouped(worker, old)\n",
        WORKER + "fn f(old) = old |2> spawn_link(worker, ol¦d)\n",
        WORKER + 'fn f(old) = ol¦d |4> Node.spawn("a@host", worker, old)\n',
        "fn ol¦d() = ()\nfn f() = old |> spawn()\nfn g() = spawn grouped(old)\n",
    ],
)
def test_rename_edits_both_sides_of_the_pipe(shared: Editor, main: str) -> None:
    assert renamed(shared, main, "new") == marked(main)[0].replace("old", "new")


@pytest.mark.parametrize(
    ("main", "shown"),
    [
        ("fn f(pid :: Pid<Int>, n) = ¦n |2> send(pid)", "n :: Int"),
        ("fn f(pid) do\n  let sta¦tus = send(pid, 1)\n  status\nend", "status :: Int"),
        (WORKER + "fn f() = spawn grouped(wor¦ker, 1, 2)", "actor worker"),
    ],
)
def test_hover_shows_the_type(shared: Editor, main: str, shown: str) -> None:
    assert shown in hover_text(shared.request_at("Hover", "text_document_hover", shared.open(main)))


def test_completion_offers_actors_in_a_grouped_spawn(shared: Editor) -> None:
    assert "worker" in labels(shared, WORKER + "fn f() = spawn grouped(wor¦)")
