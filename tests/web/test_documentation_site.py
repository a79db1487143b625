"""Tests for the site that `meshc doc --html` generates: links, content and offline search."""

import json
import re
import shutil
import subprocess
import sys
from functools import cache
from html import unescape
from pathlib import Path

import pytest

from meshc.tools.docsite.manual import read_manual
from tests.support import forking
from tests.web.browser import running_browser

pytestmark = pytest.mark.slow

PROGRAM = """\
##! A shop. Its `prices` are **whole** numbers.

## What is sold.
pub struct Tea do
  name :: String
end

## The sum of all prices.
pub fn total(prices) = List.sum(prices)

## Who has it.
service Stock do
  fn init() -> Int do 0 end
  call Left() :: Int do |n| (n, n) end
end

pub fn same(a, b) = a == b
fn hidden() = 1
fn main() do println("${total([1])} ${hidden()}") end
"""


TOPICS = (
    *("call timeout", "heartbeat interval", "split brain", "backpressure", "graceful shutdown"),
    *("rolling restart", "mutual TLS", "idempotent retr", "deadlock", "stack trace"),
    *("HTTP client", "CPU usage"),
)


# Prints the results of the site's own script for each argument. It runs without a page.
SEARCH = """
const { readFileSync } = require("fs");
const anything = new Proxy(() => {}, { get: () => anything, apply: () => anything });
const source = readFileSync("index.js", "utf8") + readFileSync("search.js", "utf8");
const search = new Function("document", `${source}; return search`)(anything);
const queries = process.argv.slice(1);
console.log(JSON.stringify(queries.map((query) => search(query).map((row) => row.url))));
"""


def search(site: Path, *queries: str) -> list[list[str]]:
    """Return the URLs of the results of each query."""
    if shutil.which("node") is None:
        pytest.skip("no node on PATH")
    output = subprocess.check_output(["node", "-e", SEARCH, *queries], cwd=site, timeout=120)
    results: list[list[str]] = json.loads(output)
    return results


def write(directory: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    return forking.run(
        [sys.executable, "-m", "meshc", "doc", "--html", "site", *arguments],
        cwd=directory,
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Path:
    directory = tmp_path_factory.mktemp("shop")
    (directory / "main.mpl").write_text(PROGRAM)
    done = write(directory)
    assert (done.returncode, done.stdout) == (0, ""), done.stderr
    assert done.stderr.endswith("open site/index.html\n")
    return directory / "site"


def test_every_link_resolves(site: Path) -> None:
    texts = {path: path.read_text(encoding="utf-8") for path in site.rglob("*.html")}
    places = {path: set(re.findall(r'\bid="([^"]+)"', text)) for path, text in texts.items()}
    found = 0
    # All pages of a folder have the same navigation links.
    resolve = cache(lambda folder, target: (folder / target).resolve())
    for path, text in texts.items():
        for link in re.findall(r'\b(?:href|src)="([^"]+)"', text):
            target, _, anchor = unescape(link).partition("#")
            if "://" in target:
                continue
            file = resolve(path.parent, target.partition("?v=")[0]) if target else path
            assert file.is_file(), f"{path.name}: {link}"
            assert not anchor or anchor in places[file], f"{path.name}: {link}"
            found += 1
    assert found > 1000
    index = (site / "index.js").read_text(encoding="utf-8")
    for title, address, *_ in json.loads(index.removeprefix("const INDEX = ").rstrip(";\n")):
        target, _, anchor = address.partition("#")
        assert not anchor or anchor in places[site / target], title


def test_every_link_has_a_target(site: Path) -> None:
    for path in site.rglob("*.html"):
        text = path.read_text(encoding="utf-8")
        assert re.findall(r'<a(?![^>]* (?:href|id)=)[ >].{0,60}|src=""', text) == [], path
        assert re.findall(r'title="([^"]+) in the repository"', text) == [], path


def test_site_has_the_files_that_the_documents_link_to_and_no_others(site: Path) -> None:
    samples = site / "repository/samples"
    assert "<h1 id=" in (samples / "board/README.md.html").read_text(encoding="utf-8")
    test = (site / "repository/tests/cluster/test_names.py.html").read_text(encoding="utf-8")
    assert "def test_" in test
    assert not (samples / "board/board.test.mpl.html").exists()


def test_installed_documents_name_a_file_that_the_package_lacks(tmp_path: Path) -> None:
    (tmp_path / "README.md").write_text(
        "# Mesh\n\nSee [the *board*](../samples/board/README.md).\n"
    )
    manual = read_manual(tmp_path)
    assert manual.linked == []
    assert (
        '<span title="samples/board/README.md in the repository">the <em>board</em></span>'
        in manual.opening
    )


def test_changed_site_has_new_urls_for_its_scripts(site: Path, tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(PROGRAM.replace("What is sold", "A product"))
    assert write(tmp_path).returncode == 0
    old, new = (
        set(re.findall(r'"([^"]+\.(?:js|css)\b[^"]*)"', (each / "index.html").read_text()))
        for each in (site, tmp_path / "site")
    )
    assert len(old) == len(new) == 3
    assert not old & new


def test_home_page_opens_like_the_index_of_the_documents(site: Path) -> None:
    text = (site / "index.html").read_text(encoding="utf-8")
    opening = text.partition("<main>")[2].partition('<section class="home">')[0]
    assert re.findall(r'href="([^"]+)"', opening)[0] == "guide/installation.html"
    assert '<figure class="mesh">' in opening and "<h2" not in opening


def test_navigation_shows_the_parts_of_the_guide(site: Path) -> None:
    text = (site / "guide" / "actors.html").read_text(encoding="utf-8")
    guide = text.partition("<summary>Guide</summary>")[2].partition("</details>")[0]
    assert re.findall(r'<h3>([^<]+)</h3><ul><li><a href="(\w+)', guide)[:3] == [
        ("Getting started", "installation"),
        ("The language", "values"),
        ("Coming from other languages", "from"),
    ]


def test_table_of_contents_lists_each_heading_or_function_once(site: Path) -> None:
    def contents(page: str) -> list[str]:
        aside = (site / page).read_text(encoding="utf-8").partition("<aside>")[2]
        return re.findall(r'<a href="#[^"]+">([^<]+)', aside.partition("</aside>")[0])

    assert "Call timeouts" in contents("topics/processes.html")
    assert contents("library/Service.html") == [
        "attempt",
        "key",
        "delete",
        "cancel",
        "stop",
        "CallError",
    ]
    assert contents("project/Main.html") == ["Tea", "total", "Stock", "same"]
    assert "Wrong" not in contents("reference/errors.html")


def test_notice_about_workflows_is_a_mark_with_an_explanation(site: Path) -> None:
    text = (site / "library" / "Random.html").read_text(encoding="utf-8")
    notice = "Not allowed in the body of a workflow. Call it in a step."
    assert f'aria-label="{notice}"><s>workflow</s></summary>{notice}</details>' in text
    assert 'class="mark"' not in (site / "library" / "Tuple.html").read_text(encoding="utf-8")


@pytest.mark.external
def test_search_finds_the_page_for_a_topic_or_a_name_first(site: Path) -> None:
    first = {
        "install": "guide/installation.html",
        "installing": "guide/installation.html",
        "getting started": "guide/installation.html",
        "actors": "guide/actors.html",
        "superv": "guide/services.html",
        "game room": "guide/",
        "large payload": "topics/",
        "limits": "reference/limits.html",
        "List.map": "library/List.html#List.map",
        "list.map": "library/List.html#List.map",
        "Process": "library/Process.html",
        "Main.total": "project/Main.html#total",
        "E0014": "reference/errors.html#e0014",
    }
    for (query, url), results in zip(first.items(), search(site, *first), strict=True):
        assert results[0].startswith(url), (query, results)


@pytest.mark.external
def test_search_finds_operators_and_the_topic_of_a_question(site: Path) -> None:
    first = {
        "|>": "reference/language.html#pipes",
        "|2>": "reference/language.html#pipes",
        "<>": "reference/language.html#operators",
        "?": "reference/language.html#the--operator",
        "what does ? do": "reference/language.html#the--operator",
        "how to write a watch": "topics/watches.html",
        "How do I write a test?": "topics/testing.html",
    }
    for (query, url), results in zip(first.items(), search(site, *first), strict=True):
        assert results[0].startswith(url), (query, results)


@pytest.mark.external
def test_search_ranks_the_pages_for_users_first_and_the_internals_last(site: Path) -> None:
    # Each of these words is also the title of a page about the internals.
    for results in search(site, "cluster", "entities", "workflows", "simulation"):
        internal = [url.startswith("internals/") for url in results]
        assert results[0].startswith(("guide/", "topics/"))
        assert internal[-1] and internal == sorted(internal)


@pytest.mark.external
def test_copy_button_copies_code_and_only_the_commands_of_a_session(site: Path) -> None:
    with running_browser() as browser:
        page = browser.open((site / "guide" / "installation.html").as_uri())
        page.command("Emulation.setFocusEmulationEnabled", enabled=True)
        browser.command("Browser.grantPermissions", permissions=["clipboardReadWrite"])
        for kind in ("mesh", "console"):
            page.type(f"figure.{kind} button[aria-label^=Copy]", "")
            page.wait(f"document.querySelector('figure.{kind} button').textContent == 'Copied'")
            shown = page.value(f"document.querySelector('figure.{kind} pre').textContent")
            commands = "\n".join(re.findall(r"^\$ (.*)", shown, re.MULTILINE))
            assert page.value("navigator.clipboard.readText()") == (commands or shown)
        session = json.dumps("$ a \\\n  b\noutput\n$ c\n")
        assert page.value(f"commands({session})") == "a \\\n  b\nc"


@pytest.mark.external
def test_table_of_contents_is_beside_the_text_or_collapsed_above_it(site: Path) -> None:
    with running_browser() as browser:
        page = browser.open((site / "library" / "Node.html").as_uri())
        text = "document.querySelector('main').getBoundingClientRect()"
        page.resize(1280, 800)
        page.wait(f"toc.open && toc.getBoundingClientRect().left >= {text}.right")
        page.resize(390, 800)
        page.wait(f"!toc.open && toc.getBoundingClientRect().bottom <= {text}.top")
        assert page.value("document.documentElement.scrollWidth") == 390


def test_common_topics_have_a_heading(site: Path) -> None:
    headings = [
        heading.lower()
        for path in site.glob("topics/*.html")
        for heading in re.findall(r"<h[1-3] id=[^>]*>(.*?)</h", path.read_text(encoding="utf-8"))
    ]
    assert [topic for topic in TOPICS if not any(topic.lower() in h for h in headings)] == []


def test_file_names_differ_in_more_than_case(site: Path) -> None:
    paths = [str(path).lower() for path in site.rglob("*")]
    assert len(set(paths)) == len(paths)


def test_module_page_shows_only_the_public_api(site: Path) -> None:
    text = (site / "project" / "Main.html").read_text(encoding="utf-8")
    text = unescape(re.sub(r"<[^>]*>", "", text.partition("<main>")[2]))
    assert "A shop. Its prices are whole numbers." in text
    assert "fn total(prices :: List<A>) -> A where A: Number" in text
    assert "fn same(a :: A, b :: A) -> Bool where A: Eq" in text
    assert "service Stock\n  call Left() :: Int" in text
    assert "hidden" not in text and "main" not in text


@pytest.mark.external
def test_search_works_from_a_file_url(site: Path) -> None:
    with running_browser() as browser:
        page = browser.open((site / "topics" / "web.html").as_uri())
        page.value("document.querySelector('header input').focus()")
        page.command("Input.insertText", text="xyzzy")
        page.wait("found.textContent.startsWith('No results')")
        page.value("field.value = ''")
        page.type("header input", "frequencies")
        page.loaded()
        expected = f"{(site / 'library' / 'List.html').as_uri()}#List.frequencies"
        assert page.value("location.href") == expected
        for topic in TOPICS:
            page.value(f"field.value = {topic!r}; show()")
            titles = page.value("[...found.querySelectorAll('strong')].map(e => e.textContent)")
            assert topic.lower() in " ".join(titles[:3]).lower()
        assert page.value("found.querySelector('small').textContent").startswith("Topics")


def test_compile_and_file_system_errors_are_reported(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() do x end\n")
    done = write(tmp_path)
    assert done.returncode == 1 and "undefined variable: x" in done.stderr
    (tmp_path / "main.mpl").unlink()
    assert write(tmp_path, "--project", "nowhere").stderr == (
        "error: Project directory 'nowhere' does not exist\n"
    )
    (tmp_path / "site").write_text("in the way")
    assert write(tmp_path).stderr.startswith("error: cannot write the site: File exists: 'site")
