# If the program is not a cluster node, clustered work runs locally.
@cluster pub fn nightly() -> Int = 42

@cluster(3) pub fn resize(photo :: String) -> String = "small ${photo}"

pub fn slow(request) do
  Timer.sleep(1)
  HTTP.response(200, "slow ${Request.path(request)}")
end

pub fn quick(request :: Request) -> Response = HTTP.response(201, Request.body(request))

pub fn failing(_request :: Request) -> Response = panic("not today")

fn stamp(request, next) = HTTP.with_header(next(request), "X-Stamp", "yes")

fn show(router :: Router, method :: String, path :: String) do
  let answer = HTTP.dispatch(router, method, path, "hello")
  let headers = answer.headers
  println(
    "${answer.status} ${answer.body} ${Map.get(headers, "x-stamp")} ${Map.has_key(headers, "x-mesh-continuity-request-key")}"
  )
end

fn main() do
  println("${nightly()} ${resize("cat")}")
  let router = HTTP.router()
    |> HTTP.use(stamp)
    |> HTTP.on_get("/slow", HTTP.clustered(slow))
    |> HTTP.on_post("/quick", HTTP.clustered(1, quick))
    |> HTTP.on_get("/failing", HTTP.clustered(failing))
  show(router, "GET", "/slow")
  show(router, "POST", "/quick")
  println("${Continuity.authority_status()}")
  show(router, "GET", "/failing")
end
