# Operations on an HTTP client response, which is a built-in struct.

fn kind(response :: HttpResponse) = case response do
  HttpResponse { status: 200, body: body } -> "fine: ${body}"
  HttpResponse { status: status } when status >= 400 -> "bad: ${status}"
  _ -> "other"
end

struct Cup do
  content :: String
end

fn shout(text :: String) = String.to_upper(text)

fn main() do
  let tea = HttpResponse {
    status: 200,
    body: "tea",
    headers: %{"age" => "5"}
  }
  println(kind(tea))
  println(kind(%{tea | status: 404}))
  println(kind(%{tea | status: 302}))
  println("${tea} ${tea == %{tea | body: "tea"}}")

  # Where a string is expected, the response converts to its body.
  println(tea)
  println(shout(tea))
  tea
    |> String.length
    |> Int.to_string
    |> println
  println("${String.contains("green tea", tea)}")
  println("green " <> tea <> "!" <> tea)
  println(tea <> " time")
  let text :: String = case 1 do
    1 -> tea
    _ -> tea
  end
  println("${text} ${Cup { content: tea }}")

  # These need no server.
  println("${HTTP.get("tea")}")
  let request = Http.build(:get, "http://localhost")
    |> Http.timeout(0)
  case Http.send(request) do
    Ok(HttpResponse { status: status }) -> println("${status}")
    Err(reason) -> println(reason)
  end
end
