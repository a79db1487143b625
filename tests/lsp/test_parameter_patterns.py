"""The language server supports patterns in loops and parameters."""

import pytest

from tests.lsp.editor import Editor, marked
from tests.lsp.requests import hover_text, labels, renamed

CUP = "struct Cup do\n  size :: Int\nend\n\n"


@pytest.mark.parametrize(
    "main",
    [
        "fn count([]) = 0\nfn count(_ :: ol¦d) = 1 + count(old)\n",
        "fn first(ol¦d :: _ :: borrow List<Int>) = old\nfn first([]) = 0\n",
        "fn twice(n as ol¦d) = n + old\n",
        "fn make() do\n  fn Some(ol¦d) -> old | None -> 0 end\nend\n",
        "fn heads(all) = List.map(all) do |ol¦d :: _| old end\n",
        CUP + "fn sizes(cups) = for Cup { size: ol¦d } in cups do old end\n",
        "struct Cup do\n  ol¦d :: Int\nend\nfn f(cups) = for Cup { old: n } in cups do n end\n",
    ],
)
def test_rename_edits_the_pattern_and_its_uses(shared: Editor, main: str) -> None:
    assert renamed(shared, main, "with") == marked(main)[0].replace("old", "with")


@pytest.mark.parametrize(
    ("main", "shown"),
    [
        ("fn rest(_ :: mo¦re :: List<Int>) = more", "more :: List<Int>"),
        (CUP + "fn size(cup :: borrow C¦up) = cup.size", "struct Cup"),
        (CUP + "fn sizes(cups) = for Cup { size } in cups do si¦ze end", "size :: Int"),
    ],
)
def test_hover_shows_the_type(shared: Editor, main: str, shown: str) -> None:
    assert shown in hover_text(shared.request_at("Hover", "text_document_hover", shared.open(main)))


def test_completion_offers_the_rest_of_a_list(shared: Editor) -> None:
    assert "others" in labels(shared, "fn rest(_ :: others) = oth¦")


def test_completion_offers_types_after_borrow(shared: Editor) -> None:
    assert "Cup" in labels(shared, CUP + "fn size(cup :: borrow Cu¦) = 1")
