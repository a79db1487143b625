# Send GET requests over one connection.
fn run(n :: Int) -> String ! String do
  let client = Http.client()
  let url = Env.get("SERVER_URL", "")
  let sizes = for i in 0..n do
    Http.send_with(client, Http.build(:get, "${url}/items/${i}"))?.body.length()
  end
  Http.client_close(client)
  Ok("${sizes.sum()}")
end

fn main() = println(run(Env.args().head().to_int().unwrap()).unwrap())
