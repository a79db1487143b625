# Match requests against URL routes, extracting path and query parameters.
type Params = Map<String, String>

fn segments(path :: String) -> List<String> = path.split("/").filter(fn part -> part != "" end)

fn routes() -> List<(String, List<String>)> do
  let table = [
    ("home", "/"),
    ("users", "/users"),
    ("user", "/users/:id"),
    ("post", "/users/:id/posts/:post"),
    ("search", "/search"),
    ("asset", "/static/*")
  ]
  table.map(fn ((name, pattern)) -> (name, segments(pattern)) end)
end

fn bind(pattern :: List<String>, path :: List<String>, params :: Params) -> Params? do
  case (pattern, path) do
    ([], []) -> Some(params)
    (["*"], rest) -> Some(params.put("file", rest.join("/")))
    (wanted :: more, part :: rest) when wanted.starts_with(":") -> bind(
      more,
      rest,
      params.put(wanted.remove_prefix(":"), part)
    )
    (wanted :: more, part :: rest) when wanted == part -> bind(more, rest, params)
    _ -> None
  end
end

fn parse_query(query :: String) -> Params do
  query.split("&")
    |> List.filter_map(fn pair -> pair.split_once("=") end)
    |> Map.from_list
    |> Map.map_values(fn value -> value.replace("+", " ") end)
end

fn dispatch(table :: List<(String, List<String>)>, url :: String) -> String do
  let (path, query) = url.split_once("?").unwrap_or((url, ""))
  let parts = segments(path)
  let found = table.find_map(fn ((name, pattern)) ->
    bind(pattern, parts, %{}).map(fn params -> (name, params) end)
  end)
  case found do
    Some((name, params)) ->
      let shown = for {key, value} in params.merge(parse_query(query)) do
        "${key}=${value}"
      end
      "${name}(${shown.join(", ")})"
    None -> "404 ${path}"
  end
end

fn request(n :: Int) -> String do
  case n % 6 do
    0 -> "/users/${n % 97}"
    1 -> "/users/${n % 97}/posts/${n}?comments=all"
    2 -> "/search?q=green+tea&page=${n % 9}"
    3 -> "/static/img/${n % 40}/logo.png"
    4 -> "/users/${n % 97}/likes"
    _ -> "/users/?sort=name"
  end
end

pub fn run(size :: Int) -> String do
  let table = routes()
  let answers = for n in 0..size do
    dispatch(table, request(n))
  end
  answers.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
