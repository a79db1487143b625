# A web crawler with three workers that fetch pages with `requests`. If a page crashes a worker, the
# supervisor restarts the worker. The frontier service monitors the workers and records the failure.
#
#   ./scripts/meshc run samples/python/crawler.mpl -- http://localhost:8000/
#
# It prints every page of the site that is reachable from that URL, with its link count or error.
@python("requests.Response") type Response
@python("requests.get(url, timeout=10)") fn get(url :: String) -> Response
@python("response.raise_for_status()", :here) fn check(response :: Response)
@python("response.text", :here) fn text(response :: Response) -> String
@python("urllib.parse.urljoin(base, path)", :here)
fn joined(base :: String, path :: String) -> String

struct Crawl do
  site :: String
  output :: Pid<String>
  waiting :: List<String>
  seen :: Set<String>
  busy :: Map<Pid, String>
end

fn reported(crawl :: Crawl, worker :: Pid, outcome :: String, links :: List<String>) -> Crawl do
  let url = crawl.busy.get(worker)
  let fresh = links
    .uniq()
    .filter(fn to -> to.starts_with(crawl.site) and !crawl.seen.contains(to) end)
  let next = %{crawl |
    waiting: crawl.waiting ++ fresh,
    seen: fresh.reduce(crawl.seen, Set.add),
    busy: crawl.busy.delete(worker)
  }
  send(crawl.output, "${url} ${outcome}")
  if next.waiting == [] and next.busy.size() == 0 do
    send(crawl.output, "")
  end
  next
end

service Frontier do
  fn init(site :: String, output :: Pid<String>) -> Crawl do
    Process.register("frontier", self())
    Crawl {
      site: site,
      output: output,
      waiting: [site],
      seen: Set.from_list([site]),
      busy: %{}
    }
  end

  call Next(worker :: Pid) :: String? do |crawl|
    case crawl.waiting do
      [] -> (crawl, None)
      url :: rest ->
        Process.monitor(worker)
        (%{crawl | waiting: rest, busy: crawl.busy.put(worker, url)}, Some(url))
    end
  end

  cast Found(worker :: Pid, links :: List<String>) do |crawl|
    reported(crawl, worker, "has ${links.length()} links", links)
  end

  receive do |crawl|
    (:down, _, worker, reason) -> if crawl.busy.has_key(worker) do
      reported(crawl, worker, "failed: ${reason}", [])
    else
      crawl
    end
  end
end

actor worker() do
  let frontier = Process.whereis("frontier")
  case Frontier.next(frontier, self()) do
    None -> Timer.sleep(20)
    Some(url) ->
      let response = get(url)
      check(response)
      let links = Regex.captures_all(~r/href="([^"#]+)"/, text(response))
      Frontier.found(frontier, self(), links.map(fn found -> joined(url, found.get(1)) end))
  end
  worker()
end

supervisor Workers do
  strategy: one_for_one
  max_restarts: 100
  child first do
    start: fn -> spawn(worker) end
  end

  child second do
    start: fn -> spawn(worker) end
  end

  child third do
    start: fn -> spawn(worker) end
  end
end

actor printer() do
  receive do
    "" -> exit(0)
    line -> println(line)
  end
  printer()
end

fn main() do
  let output = spawn(printer)
  Frontier.start(Env.args().head(), output)
  spawn_link(Workers)
  # While `main` waits, the link exits the program with status 101 if the supervisor gives up.
  Process.monitor(output)
  receive do
    (:down, _, _, reason) -> panic(reason)
  end
end
