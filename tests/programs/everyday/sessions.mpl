# Split a click log into sessions at long periods of inactivity.
struct Click do
  second :: Int
  user :: String
  page :: String
end

struct Session do
  start :: Int
  stop :: Int
  pages :: List<String>
end

fn log(size :: Int) -> String do
  let pages = ["/", "/search", "/item", "/cart", "/help", "/pay", "/item"]
  let lines = for n in 0..size do
    "${n * 20 + n % 7} user${n * n / 7 % 61} ${pages.get(n * 31 / 5 % 7)}"
  end
  lines.join("\n")
end

fn parse(line :: String) -> Click? do
  case line.words() do
    [second, user, page] -> Some(Click {
      second: second.to_int()?,
      user: user,
      page: page
    })
    _ -> None
  end
end

fn add_click(sessions :: List<Session>, click :: Click) -> List<Session> do
  case sessions do
    current :: earlier when click.second - current.stop <= 900 -> %{current |
      stop: click.second,
      pages: current.pages.append(click.page)
    } :: earlier
    _ -> Session {
      start: click.second,
      stop: click.second,
      pages: [click.page]
    } :: sessions
  end
end

pub fn run(size :: Int) -> String do
  let sessions = log(size)
    |> String.lines
    |> List.filter_map(parse)
    |> List.group_by(fn click -> click.user end)
    |> Map.values
    |> List.flat_map(fn clicks -> clicks.reduce([], add_click) end)
  let seconds = sessions.map(fn session -> session.stop - session.start end).sum()
  let paid = sessions.count(fn session -> session.pages.contains("/pay") end)
  let exits = sessions.map(fn session -> session.pages.last() end).frequencies()
  let lines = for (page, count) in exits.to_list().sort() do
    "${count} left at ${page}"
  end
  "${sessions.length()} sessions, ${seconds} seconds, ${paid} paid\n${lines.join("\n")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
