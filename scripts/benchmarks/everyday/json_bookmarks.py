"""Clean up nested JSON bookmarks: remove duplicate links and empty folders, and sort the rest."""

import json
import sys


def link_text(n, size):
    page = n * n // 3 % (size * 2)
    tail = ["", "/", "#top", "?from=mail"][n % 4]
    return (
        f'{{"title": "Page {page}", "url": "https://site{page % 17}.org/p/{page}{tail}", '
        f'"visits": {n * 7 % 20}}}'
    )


def folder_text(n, size):
    links = ", ".join(link_text(n * 5 + i, size) for i in range(n % 6))
    folders = ", ".join(
        folder_text(child, size) for child in range(n * 3 + 1, n * 3 + 4) if child < size
    )
    return f'{{"name": "Folder {n * 37 % 101}", "links": [{links}], "folders": [{folders}]}}'


def plain(url):
    return url.split("#")[0].split("?")[0].removesuffix("/")


def tidy(folder, seen):
    links = []
    for item in folder["links"]:
        url = plain(item["url"])
        if url not in seen:
            seen.add(url)
            links.append({**item, "url": url})
    folders = []
    for child in folder["folders"]:
        child = tidy(child, seen)
        if child["links"] or child["folders"]:
            folders.append(child)
    links.sort(key=lambda item: (-item["visits"], item["title"]))
    folders.sort(key=lambda child: child["name"])
    return {"name": folder["name"], "links": links, "folders": folders}


def run(size):
    root = json.loads(folder_text(0, size))
    seen = set()
    tidied = tidy(root, seen)
    return f"{len(seen)} links\n" + json.dumps(tidied, sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
