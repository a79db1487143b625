"""`Env`: environment variables and command-line arguments.

The arguments are `sys.argv[1:]`, which `meshc run` sets. Bytes that are not valid UTF-8 are
preserved in the same way as in file names (see `File`).
"""

import os
import sys

from meshrt.library.functions import mesh
from meshrt.system.os_strings import from_os, to_os, with_slashes
from meshrt.values import NONE, Err, List, Ok, Some, Variant
from meshrt.values.number import parse_int
lazy from meshrt.system import log
lazy from meshrt.values.collections.map import Map

__mesh_preemptible__ = True


@mesh("Env.get", "(String, String) -> String")
def get(name: str, default: str) -> str:
    """Return the value of an environment variable, or `default` if it is not set.

    An empty value counts as set.

    Example: let host = Env.get("SHOP_HOST", "localhost")
    """
    value = _value(name)
    return default if value is None else value


@mesh("Env.get_int", "(String, Int) -> Int")
def get_int(name: str, default: int) -> int:
    """Return an environment variable as an Int, or `default` if it is unset or empty.

    Any other value that is not an Int also returns `default`, and logs a warning.

    Example: let port = Env.get_int("SHOP_PORT", 8080)
    """
    value = _value(name)
    number = None if value is None else parse_int(value)
    if number is None and value:
        # The value may be a secret that was put into the wrong variable.
        log.write(
            "warning",
            f"environment variable {name} is not an Int; using {default}",
            logger="mesh.runtime",
        )
    return default if number is None else number


@mesh("Env.find", "(String) -> Option<String>")
def find(name: str) -> Variant:
    """Return the value of an environment variable, or `None` if it is not set.

    Example: let has_token = Env.find("SHOP_TOKEN").is_some()
    """
    value = _value(name)
    return NONE if value is None else Some(value)


@mesh("Env.args", "() -> List<String>")
def args() -> List:
    """Return the command-line arguments, without the program name.

    Example: let verbose = Env.args().contains("--verbose")
    """
    return List.adopt([from_os(argument) for argument in sys.argv[1:]])


@mesh(
    "Env.options",
    "(List<String>, List<String>) -> Result<(Map<String, String>, List<String>), String>",
)
def options(arguments: List, known: List) -> Variant:
    """Parse command-line arguments into a map of options and a list of positional arguments.

    `known` lists the option names, with a trailing `=` for an option that takes a value. The
    accepted forms are `--port 80` and `--port=80`, and for one-letter names also `-p 80`, `-p80`,
    and `-vx` for `-v -x`. A flag has the value `"true"`. If an option is repeated, the last value
    wins. Everything after `--` is positional. Returns `Err` for an unknown option, or a missing or
    unexpected value.

    Example: Env.options(["--port", "80", "-v", "a"], ["port=", "v"])
             # => Ok((%{"port" => "80", "v" => "true"}, ["a"]))
    """
    valued = {name.removesuffix("="): name.endswith("=") for name in known}
    option_values: dict[str, str] = {}
    others: list[str] = []
    left = [*arguments][::-1]
    while left:
        argument = left.pop()
        if argument == "--":
            others += left[::-1]
            break
        if argument == "-" or not argument.startswith("-"):
            others.append(argument)
            continue
        if argument.startswith("--"):
            dashes = "--"
            name, suffix, value = argument[2:].partition("=")
        else:
            dashes, name, suffix = "-", argument[1], argument[2:]
            value = suffix.removeprefix("=")
            if suffix and suffix == value and not valued.get(name):
                left.append(f"-{suffix}")
                suffix = ""
        if name not in valued:
            return Err(f"unknown option {dashes}{name}")
        if not valued[name]:
            if suffix:
                return Err(f"option {dashes}{name} takes no value")
            value = "true"
        elif not suffix:
            if not left:
                return Err(f"option {dashes}{name} needs a value")
            value = left.pop()
        option_values[name] = value
    return Ok((Map.from_pairs(option_values.items()), List.adopt(others)))


@mesh("Env.folder", "() -> String")
def folder() -> str:
    """Return the directory that contains the program, for locating its data files.

    Relative paths are resolved against the working directory, which may be different.

    Example: let assets = Path.join(Env.folder(), "assets")
    """
    path = os.path.abspath(sys.argv[0])
    return with_slashes(from_os(path if os.path.isdir(path) else os.path.dirname(path)))


def _value(name: str) -> str | None:
    if not name or "=" in name or "\0" in name:
        return None
    try:
        value = os.environ.get(to_os(name))
    except ValueError:
        return None
    return None if value is None else from_os(value)
