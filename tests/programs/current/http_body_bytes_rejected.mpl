fn replace(response, data :: Bytes) = %{response | body_bytes: data}

fn main() do
  let response = HttpResponse {
    status: 200,
    body: "",
    headers: %{}
  }
  let _ = %{response | body_bytes: "a".to_bytes()}
  let HttpResponse { body_bytes: _ } = response
  let _ = replace(response, "a".to_bytes())
end
