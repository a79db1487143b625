"""The tables of `docs/reference/environment-variables.md`, from `meshrt.system.settings`.

The docstring of a setting is its description, in Markdown. A paragraph `Default: TEXT` describes a
default that the declaration lacks, because the reader of the setting chooses it. A setting that is
a limit also has the paragraph that `limits` describes.
"""

from pathlib import Path

from meshrt.system import settings
from tests.docs.generators import table
from tests.docs.generators.constants import Constant, groups
from tests.docs.generators.limits import amount, limit_of

_OTHER_SOFTWARE = {
    "`HTTP_PROXY`, `HTTPS_PROXY`, `ALL_PROXY`": """The proxy of the HTTP and WebSocket clients, with
        the scheme `http`, `https`, `socks5` or `socks5h`. `ALL_PROXY` is the fallback.""",
    "`NO_PROXY`": """The hosts to which those clients connect directly, such as
        `localhost,example.org,*.test,10.0.0.0/8`. A name includes its subdomains.""",
    "`PGHOST`, `PGSSLROOTCERT`, …": """The PostgreSQL client honours
        [libpq's variables](https://www.postgresql.org/docs/current/libpq-envars.html).""",
    "`PIP_INDEX_URL`, …": "`meshc deps` passes its environment to git and pip.",
    "`GIT_ALLOW_PROTOCOL`": """The protocols of git dependencies. `meshc deps` defaults it to
        `file:git:http:https:ssh`.""",
    "`OMP_NUM_THREADS`": """The size of the thread pools of numerical libraries. If it is unset, it
        and the libraries' own variables default to 1 in Python workers.""",
    "`MALLOC_ARENA_MAX`": """The number of arenas of glibc, which defaults to 1 in Python workers.
        With more, an idle worker returns less memory.""",
    "`DJANGO_SETTINGS_MODULE`": """The settings module with which a program sets up Django. The
        default is the key `django` of the manifest's `[python]` section.""",
}
"""The variables that libraries and tools interpret, which therefore have no declaration."""


def _default(setting: settings.Setting) -> str:
    match setting:
        case settings.StoreUrl():
            return "`sqlite:.mesh/store.db`"
        case settings.Integer() if setting.default < setting.minimum:
            return "Unset"
        case settings.Milliseconds():
            return f"`{setting.default}` ({amount(setting.default, 'milliseconds')})"
        case settings.Integer() | settings.IntegerOrWord() | settings.Choice() if setting.default:
            return f"`{setting.default}`"
    return "Unset"


def _values(setting: settings.Setting) -> str:
    match setting:
        case settings.IntegerOrWord():
            return f"`{setting.word}`, or {setting.minimum} to {setting.maximum}"
        case settings.Integer() if setting.maximum == settings.MAX_INTEGER:
            return f"{setting.minimum} or more"
        case settings.Integer():
            return f"{setting.minimum} to {setting.maximum}"
        case settings.Choice():
            return ", ".join(f"`{choice}`" for choice in setting.choices)
    return {
        settings.Text: "Text",
        settings.Verbatim: "Verbatim text",
        settings.Label: "Up to 64 ASCII letters, digits, `.`, `-` and `_`",
        settings.Address: "`PORT` or `HOST:PORT`",
        settings.Words: "Up to 64 words of 1 to 64 lowercase letters, digits, `_` and `-`",
        settings.LogLevels: "`LEVEL` and `LOGGER=LEVEL`, with commas in between",
        settings.StoreUrl: "`sqlite:PATH`, `postgres://…` or `cockroachdb://…`",
    }[type(setting)]


def _row(constant: Constant, setting: settings.Setting) -> list[str]:
    default = _default(setting)
    description = []
    for paragraph in constant.paragraphs:
        if paragraph.startswith("Default: "):
            default = paragraph.removeprefix("Default: ")
        elif not paragraph.startswith("Limit ("):
            description.append(paragraph)
    assert description, f"{setting} has no docstring"
    if limit := limit_of(constant):
        first, rest = limit.consequence[0], limit.consequence[1:]
        description.append(f"Beyond the limit, {first.lower()}{rest}")
    return [f"`{setting}`", default, _values(setting), " ".join(description)]


def generate() -> str:
    """Return a section for each group of settings, and one for the variables of other software."""
    sections = []
    for group in groups(Path(settings.__file__)):
        values = [(each, getattr(settings, each.name)) for each in group.constants]
        rows = [_row(each, value) for each, value in values if isinstance(value, settings.Setting)]
        header = ["Variable", "Default", "Values", "Description"]
        sections.append(group.heading() + table(header, rows))
    others = table(["Variable", "Description"], _OTHER_SOFTWARE.items())
    return "\n".join([*sections, f"## Variables of other software\n\n{others}"])
