struct Upload do
  body_bytes :: Int
end

fn raw(response) = response.body_bytes

fn with_charset(body :: String, charset :: String) do
  let headers = %{"content-type" => "text/plain; charset=${charset}"}
  HttpResponse {
    status: 200,
    body: body,
    headers: headers
  }
end

fn main() do
  let response = HttpResponse {
    status: 200,
    body: "té",
    headers: %{}
  }
  println(Hex.encode(response.body_bytes))
  println(Hex.encode(raw(%{response | body: "a"})))
  println("${raw(Upload { body_bytes: 7 })}")
  for charset in ["iso-8859-1", "utf-16be", "ascii", "unknown"] do
    println(Hex.encode(with_charset("té", charset).body_bytes))
  end
  println("${response}")
  case response do
    HttpResponse { status, body, headers } -> println("${status} ${body} ${headers}")
  end
end
