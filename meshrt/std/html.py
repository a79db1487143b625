"""`Html`: escaping of text for web pages."""

from meshrt.library.functions import mesh
from meshrt.values.collections.chunked import convert_text

__mesh_preemptible__ = True


@mesh("Html.escape", "(String) -> String")
def escape(text: str) -> str:
    """Replace `&`, `<`, `>` and both quotes with character references. The result is safe as the
    content of an element and as a quoted attribute value. It is not safe in a script, a style, an
    event handler or an unquoted attribute, and it does not check the scheme of a URL.

    Example: Html.escape("<b>Q&A</b>")  # => "&lt;b&gt;Q&amp;A&lt;/b&gt;"
    """
    return convert_text(_escape, text)


def _escape(text: str) -> str:
    # `html.escape` does the same, but its module loads a large table and cannot be preempted.
    text = text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")
    return text.replace('"', "&quot;").replace("'", "&#39;")
