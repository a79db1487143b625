# Send GET requests, each on a new connection.
fn run(n :: Int) -> String ! String do
  let url = Env.get("SERVER_URL", "")
  let sizes = for i in 0..n do
    HTTP.get("${url}/items/${i}")?.length()
  end
  Ok("${sizes.sum()}")
end

fn main() = println(run(Env.args().head().to_int().unwrap()).unwrap())
