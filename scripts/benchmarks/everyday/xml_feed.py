"""Parse an XML podcast feed with a handwritten parser, and list its episodes by season."""

import re
import sys
from dataclasses import dataclass, field

TOKEN = re.compile(r"<[^>]*>|[^<]+")
ATTRIBUTE = re.compile(r'(\w+)="([^"]*)"')
NAME = re.compile(r"\w+")


@dataclass
class Element:
    name: str
    attributes: dict[str, str]
    children: list["Element"] = field(default_factory=list)
    text: str = ""


def item_text(n):
    title = f"<title>Salt &amp; pepper, part {n * 13 % 47}</title>"
    audio = f'<audio url="/e/{n}.mp3" seconds="{600 + n * 7919 % 3000}"/>'
    return (
        f'<item season="{1 + n % 6}">\n  {title}\n  {audio}\n'
        f"  <notes>With <b>guest {n % 11}</b></notes>\n</item>"
    )


def opened(tag):
    return Element(NAME.search(tag).group(), dict(ATTRIBUTE.findall(tag)))


def unescape(text):
    return text.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&")


def content(element, tokens):
    for token in tokens:
        if token.startswith("</"):
            break
        if token.endswith("/>"):
            element.children.append(opened(token))
        elif token.startswith("<"):
            element.children.append(content(opened(token), tokens))
        else:
            element.text += unescape(token.strip())
    return element


def find_all(element, name):
    found = []
    for inner in element.children:
        if inner.name == name:
            found.append(inner)
        else:
            found.extend(find_all(inner, name))
    return found


def episode(item):
    seconds = int(find_all(item, "audio")[0].attributes["seconds"])
    title, guest = find_all(item, "title")[0].text, find_all(item, "b")[0].text
    return item.attributes["season"], seconds, title, guest


def run(size):
    items = "\n".join(item_text(n) for n in range(size))
    tokens = iter(TOKEN.findall(f"<rss><channel>\n{items}\n</channel></rss>"))
    root = content(opened(next(tokens)), tokens)
    episodes = sorted(episode(item) for item in find_all(root, "item"))
    return "\n".join(
        f"S{season} {title} ({guest}, {seconds // 60} min)"
        for season, seconds, title, guest in episodes
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
