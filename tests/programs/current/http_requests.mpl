fn tag(request :: Request, next) -> Response do
  let before = HTTP.request_id(request)
  let response = next(request)
  HTTP.with_header(response, "Ids", "${before} ${HTTP.request_id(request)}")
end

pub fn identify(request :: Request) -> Response = HTTP.response(200, HTTP.request_id(request))

fn keys(request :: Request) -> Response do
  case request
    |> HTTP.idempotency_key() do
    Some(key) -> HTTP.response(200, "${key.length()} ${key.slice(0, 6)}")
    None -> HTTP.response(200, "none")
  end
end

fn logo(_request :: Request) -> Response do
  let headers = %{"Content-Type" => "image/png", "X-Size" => "2"}
  HTTP.response_bytes_with_headers(201, Bytes.from_list([137, 255]), headers)
end

fn main() do
  let router = HTTP.router()
    |> HTTP.use(tag)
    |> HTTP.on_get("/id", identify)
    |> HTTP.on_get("/clustered", HTTP.clustered(identify))
    |> HTTP.on_post("/key", keys)
    |> HTTP.on_post("/user", fn r ->
      HTTP.response(
        200,
        r
          |> HTTP.idempotency_key("ann")
      )
    end)
    |> HTTP.on_get("/logo", logo)
    |> HTTP.on_get("/raw", fn _ -> HTTP.response_bytes_with_headers(200, "a".to_bytes(), %{}) end)

  let ids = for path in ["/id", "/id", "/clustered"] do
    let response = HTTP.dispatch(router, "GET", path, "", %{"X-Request-Id" => "forged"})
    println(
      "${response.body.length()} ${response.headers["ids"] == "${response.body} ${response.body}"}"
    )
    response.body
  end
  println("${ids.uniq().length()}")

  for key in ["a1", "\"a,b\"", "k".repeat(255), "k".repeat(256), "", "a b", "é", "a\tb"] do
    println(HTTP.dispatch(router, "POST", "/key", "", %{"idempotency-KEY" => key}).body)
  end
  println(HTTP.dispatch(router, "POST", "/key", "").body)
  let repeated = %{"Idempotency-Key" => "a", "idempotency-key" => "b"}
  println(HTTP.dispatch(router, "POST", "/key", "", repeated).body)
  println(HTTP.dispatch(router, "POST", "/user", "", %{"Idempotency-Key" => "a1"}).body)

  let image = HTTP.dispatch_bytes(router, "GET", "/logo", "".to_bytes())
  println("${image.status} ${Hex.encode(image.body)} ${Hex.encode(image.body_bytes)}")
  println("${image.headers["content-type"]} ${image.headers["x-size"]}")
  println(HTTP.dispatch(router, "GET", "/raw", "").headers["content-type"])
end
