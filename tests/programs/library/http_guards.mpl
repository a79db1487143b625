# Middleware sees the same path as the router, and its headers appear in every response.
fn guard(request :: Request, next) -> Response do
  if Request.path(request).starts_with("/admin/") do
    HTTP.response(403, "")
  else
    HTTP.with_header(next(request), "X-Seen", "yes")
  end
end

# `Response` has a `body` too, but an unannotated receiver is a request.
fn text(request) = request.body()

fn path(request) = HTTP.response(200, Request.path(request) <> text(request))

fn main() do
  let router = HTTP.router()
    |> HTTP.use(guard)
    |> HTTP.on_get("/admin/:id", path)
    |> HTTP.on_get("/proxy/*", path)
    |> HTTP.on_get("/file", fn _ -> HTTP.file("there is none") end)
    |> HTTP.on_get("/nothing", fn _ -> HTTP.stream(204, %{}, fn write -> write("x") end) end)
  for target in ["//admin/7", "//proxy/http://there", "/file", "/nothing"] do
    let answer = HTTP.dispatch(router, "GET", target, "")
    println("${answer.status} '${answer.body}' ${answer.headers.find("x-seen")}")
  end
end
