"""A project's types and import aliases that have the names of built-in ones."""

from collections.abc import Callable

import pytest

from meshc.diagnostics.diagnostic import Diagnostic

QUIZ = """
pub struct Result do
  score :: Int
end
pub struct List do
  title :: String
end
pub fn grade() = Result { score: 1 }
"""
FILES = f"\n@ quiz.mpl{QUIZ}@ school/exam.mpl{QUIZ}"


def test_argument_count_selects_the_built_in_type(result_of: Callable[[str], object]) -> None:
    text = """
import Quiz
import School.Exam
fn scores(result :: Quiz.Result) -> Result<List<Int>, String> = Ok([result.score])
pub fn result() = "${scores(Quiz.grade())}"
"""
    assert result_of(f"@ main.mpl{text}{FILES}") == "Ok([1])"


def test_redeclaration_that_derives_json_is_a_new_type(result_of: Callable[[str], object]) -> None:
    text = """
type Result<T, E> do
  Ok(T)
  Err(E)
end deriving(Json)
pub fn result() do
  let value :: Result<Int, String> = Ok(1)
  Json.encode(value).contains("Ok")
end
"""
    assert result_of(f"@ main.mpl{text}") is True


def test_public_option_keeps_its_variant_order(result_of: Callable[[str], object]) -> None:
    text = """
import Maybe
pub fn result() = None < Some(1)
@ maybe.mpl
pub type Option<T> do
  None
  Some(T)
end
"""
    assert result_of(f"@ main.mpl{text}") is True


@pytest.mark.parametrize(
    ("text", "advice"),
    [
        ("from Quiz import Result\nfn f(x :: Result<Int, Int>) = x", "of module `Quiz` hides"),
        ("import Quiz as List\nfn f() = List.grade()", "choose another alias"),
        ("import Quiz as Q\nfn f() = Quiz.grade()", "write `Q.grade`"),
        ("import School.Exam\nfn f() = School.Exam.grade()", "write `Exam.grade`"),
        (
            "import Quiz\nimport School.Exam\nfn f(x :: Result) = x",
            "write `Quiz.Result`, or write `Exam.Result`",
        ),
    ],
)
def test_error_gives_advice(
    errors_of: Callable[[str], list[Diagnostic]], text: str, advice: str
) -> None:
    (error,) = errors_of(f"@ main.mpl\n{text}{FILES}")
    assert advice in " ".join((*error.helps, *error.notes))
