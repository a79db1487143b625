# Arguments: the address, the port, and optionally a certificate and its key.

fn main() do
  let router = HTTP.router()
    |> HTTP.on_get("/", fn r -> HTTP.response(200, HTTP.request_id(r)) end)
  let arguments = Env.args()
  let (address, port) = (arguments[0], arguments[1].to_int().unwrap())
  if arguments.length() == 2 do
    HTTP.serve_on(router, address, port)
  else
    HTTP.serve_tls_on(router, address, port, arguments[2], arguments[3])
  end
  println("returned")
end
