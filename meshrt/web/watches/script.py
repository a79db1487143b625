"""The response of `HTTP.watch_script`."""

from functools import cache
from hashlib import sha256
from importlib.resources import files

from meshrt.web.http.response import Response
from meshrt.web.http.static_files import content_type, has_cached
lazy from meshrt.web.http.request_parser import Request


@cache
def _script() -> tuple[str, str]:
    """Return the text of the script and its entity tag, which is the same on every node."""
    data = files("meshrt.web.watches").joinpath("watch.js").read_bytes()
    return data.decode(), f'"{sha256(data).hexdigest()[:16]}"'


def script_response(request: Request) -> Response:
    """Return the script, or status 304 if the client has this version."""
    text, tag = _script()
    # A browser must revalidate its copy, because the URL stays the same when Mesh is upgraded.
    # The tag is weak, because middleware may compress the body.
    fields = (("ETag", f"W/{tag}"), ("Cache-Control", "no-cache"))
    if has_cached(request, tag):
        return Response(304, "", fields)
    return Response(200, text, (("Content-Type", content_type("watch.js")), *fields))
