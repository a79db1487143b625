import sys

ROUTES = [
    ("home", "/"),
    ("users", "/users"),
    ("user", "/users/:id"),
    ("post", "/users/:id/posts/:post"),
    ("search", "/search"),
    ("asset", "/static/*"),
]


def segments(path):
    return [part for part in path.split("/") if part]


def bind(pattern, path):
    params = {}
    for i, wanted in enumerate(pattern):
        if wanted == "*":
            params["file"] = "/".join(path[i:])
            return params
        if i == len(path):
            return None
        if wanted.startswith(":"):
            params[wanted.removeprefix(":")] = path[i]
        elif wanted != path[i]:
            return None
    return params if len(pattern) == len(path) else None


def parse_query(query):
    pairs = (pair.split("=", 1) for pair in query.split("&") if "=" in pair)
    return {key: value.replace("+", " ") for key, value in pairs}


def dispatch(table, url):
    path, _, query = url.partition("?")
    parts = segments(path)
    for name, pattern in table:
        params = bind(pattern, parts)
        if params is not None:
            params.update(parse_query(query))
            shown = ", ".join(f"{key}={value}" for key, value in params.items())
            return f"{name}({shown})"
    return f"404 {path}"


def request(n):
    match n % 6:
        case 0:
            return f"/users/{n % 97}"
        case 1:
            return f"/users/{n % 97}/posts/{n}?comments=all"
        case 2:
            return f"/search?q=green+tea&page={n % 9}"
        case 3:
            return f"/static/img/{n % 40}/logo.png"
        case 4:
            return f"/users/{n % 97}/likes"
        case _:
            return "/users/?sort=name"


def run(size):
    table = [(name, segments(pattern)) for name, pattern in ROUTES]
    return "\n".join(dispatch(table, request(n)) for n in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
