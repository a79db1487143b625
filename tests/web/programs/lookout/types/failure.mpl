##! Request errors and their HTTP responses.

pub type Failure do
  Missing(String)
  Invalid(Map<String, String>)
  Denied(String)
  Forbidden(String)
  Taken(String)
  Broken(String)
end

# Database server errors have five tab-separated fields. Other errors are simple messages.
fn from_database(text :: String) -> Failure do
  let fields = String.split(text, "\t")
  if text == "not found" do
    Missing("no such thing")
  else if List.length(fields) < 5 do
    Broken(text)
  else
    case List.head(fields) do
      "23505" -> Taken(List.get(fields, 1))
      "23503" -> Missing("referred to by ${List.get(fields, 1)}")
      "23514" -> Invalid(%{List.get(fields, 1) => "is not allowed"})
      "22P02" -> Missing("no such id")
      _ -> Broken(List.last(fields))
    end
  end
end

impl From<String> for Failure do
  fn from(text :: String) -> Failure do
    from_database(text)
  end
end

pub fn failure_response(failure :: Failure) -> Response do
  case failure do
    Missing(what) -> HTTP.response(404, json { error: "not_found", detail: what })
    Invalid(fields) -> HTTP.response(422, json { error: "invalid", fields: fields })
    Denied(why) -> HTTP.response_with_headers(401, json { error: "unauthorized", detail: why }, %{
      "WWW-Authenticate" => "Bearer"
    })
    Forbidden(why) -> HTTP.response(403, json { error: "forbidden", detail: why })
    Taken(what) -> HTTP.response(409, json { error: "conflict", detail: what })
    Broken(why) -> do
      IO.eprintln("[lookout] request failed: ${why}")
      HTTP.response(500, json { error: "internal" })
    end
  end
end

pub fn reply(status :: Int, result :: String ! Failure) -> Response do
  case result do
    Ok(body) -> HTTP.response(status, body)
    Err(failure) -> failure_response(failure)
  end
end
