"""`Log`: lines on standard error for those who run a program."""

from __future__ import annotations

from meshrt.library import mesh

TYPE_CHECKING = False
if TYPE_CHECKING:
    from meshrt.values import Atom

__mesh_preemptible__ = True


@mesh("Log.debug", "(String) -> ()")
def debug(text: str) -> None:
    """As `Log.info`, for what helps to find mistakes. It is shown if `MESH_LOG` is `debug`.

    Example: Log.debug("a detail") == ()
    """
    from meshrt.log import write

    write("debug", text)


@mesh("Log.debug/2", "(String, Json) -> ()")
def debug_fields(text: str, fields: str) -> None:
    """As `Log.debug`, with the members of a JSON object behind the text.

    Example: Log.debug("a detail", json { id: 7 }) == ()
    """
    from meshrt.log import write

    write("debug", text, fields)


@mesh("Log.info", "(String) -> ()")
def info(text: str) -> None:
    """Writes a line on standard error, with the time before it:
    `2024-03-10T06:00:00.999Z [info] saved`. With `MESH_LOG_FORMAT=json` in the environment it is a
    JSON object.

    Example: Log.info("saved") == ()
    """
    from meshrt.log import write

    write("info", text)


@mesh("Log.info/2", "(String, Json) -> ()")
def info_fields(text: str, fields: str) -> None:
    """As `Log.info`, with the members of a JSON object behind the text: `saved id=7 by="ann b"`.

    Example: Log.info("saved", json { id: 7, by: "ann b" }) == ()
    """
    from meshrt.log import write

    write("info", text, fields)


@mesh("Log.warning", "(String) -> ()")
def warning(text: str) -> None:
    """As `Log.info`, for what may become a problem.

    Example: Log.warning("the disk is nearly full") == ()
    """
    from meshrt.log import write

    write("warning", text)


@mesh("Log.warning/2", "(String, Json) -> ()")
def warning_fields(text: str, fields: str) -> None:
    """As `Log.warning`, with the members of a JSON object behind the text.

    Example: Log.warning("the disk is nearly full", json { free: "2 %" }) == ()
    """
    from meshrt.log import write

    write("warning", text, fields)


@mesh("Log.error", "(String) -> ()")
def error(text: str) -> None:
    """As `Log.info`, for what has failed.

    Example: Log.error("not saved") == ()
    """
    from meshrt.log import write

    write("error", text)


@mesh("Log.error/2", "(String, Json) -> ()")
def error_fields(text: str, fields: str) -> None:
    """As `Log.error`, with the members of a JSON object behind the text.

    Example: Log.error("not saved", json { id: 7 }) == ()
    """
    from meshrt.log import write

    write("error", text, fields)


@mesh("Log.set_level", "(Atom) -> ()", choices=("debug", "info", "warning", "error", "none"))
def set_level(level: Atom) -> None:
    """Shows lines of this level and above from now on. At first it is what `MESH_LOG` says, or
    `:info`.

    Example: Log.set_level(:info) == ()
    """
    from meshrt.log import set_level

    set_level(level.name)
