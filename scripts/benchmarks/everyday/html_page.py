import sys
from dataclasses import dataclass


@dataclass
class Element:
    tag: str
    attributes: dict
    children: list


def article(n):
    links = []
    for i in range(n % 4 + 1):
        attributes = {"href": f"/topic/{(n + i) % 30}", "onclick": f"track({n})"}
        links.append(Element("li", {}, [Element("a", attributes, [f"Topic <{i}>"])]))
    children = [
        Element("h2", {}, [f"Questions & answers, part {n}"]),
        Element("script", {}, [f"show({n})"]),
        Element("ul", {"class": "topics"}, links),
    ]
    return Element("article", {"id": f"post{n}", "class": "post"}, children)


def cleaned(content):
    if isinstance(content, str):
        return content
    if content.tag == "script":
        return None
    safe = {name: value for name, value in content.attributes.items() if not name.startswith("on")}
    children = [kept for child in content.children if (kept := cleaned(child)) is not None]
    return Element(content.tag, safe, children)


def escape(text):
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")


def render(content, indent):
    if isinstance(content, str):
        return f"{indent}{escape(content)}\n"
    pairs = "".join(f' {name}="{escape(value)}"' for name, value in content.attributes.items())
    inner = "".join(render(child, indent + "  ") for child in content.children)
    return f"{indent}<{content.tag}{pairs}>\n{inner}{indent}</{content.tag}>\n"


def run(size):
    page = Element("body", {}, [article(n) for n in range(size)])
    return render(cleaned(page), "")


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
