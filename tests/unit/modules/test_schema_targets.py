"""The target of a relationship has its configured table, wherever it is defined."""

import os

import pytest

from tests.support import forking

MAIN = "@ main.mpl\nfrom Users import User\nfn result() = User.__relationship_meta__().head()\n"


def users(imports=""):
    return f"""@ users.mpl
{imports}
pub struct User do
  id :: Int
  has_many :posts, Post
end deriving(Schema)
"""


def post(table, imports=""):
    return f'{imports}\npub struct Post do\n  table "{table}"\n  id :: Int\nend deriving(Schema)\n'


BLOG, FORUM = f"@ blog.mpl\n{post('entries')}", f"@ forum.mpl\n{post('threads')}"


@pytest.mark.parametrize(
    ("files", "table"),
    [
        pytest.param(users(), "posts", id="undefined"),
        pytest.param(users() + BLOG, "entries", id="not imported"),
        pytest.param(users() + post("own") + BLOG, "own", id="same module"),
        pytest.param(users("import Forum") + BLOG + FORUM, "threads", id="imported"),
        pytest.param(
            users("import Blog\nfrom Forum import Post") + BLOG + FORUM, "threads", id="by name"
        ),
        pytest.param(
            f"{users()}{BLOG}@ news.mpl\n{post('items', 'import Users')}", "items", id="importing"
        ),
        pytest.param(f"{users()}{BLOG}@ news.mpl\n{post('entries')}", "entries", id="same table"),
    ],
)
def test_nearest_struct_determines_the_table(result_of, files, table):
    assert result_of(MAIN + files) == f"has_many:posts:Post:user_id:{table}:id:User"


def test_two_targets_with_different_tables_are_ambiguous(errors_of):
    [error] = errors_of(MAIN + users() + BLOG + FORUM)
    assert (error.code, error.message) == ("E0071", "`Post` is ambiguous")
    assert "`Blog.Post` or `Forum.Post`" in error.label


@pytest.mark.slow
def test_cached_modules_notice_another_table(project):
    root = project(f"{MAIN}fn main() = println(result())\n{users()}{BLOG}")
    assert ":entries:" in forking.meshc(["run", "."], root, os.environ).stdout
    (root / "blog.mpl").write_text(post("articles"))
    assert ":articles:" in forking.meshc(["run", "."], root, os.environ).stdout
