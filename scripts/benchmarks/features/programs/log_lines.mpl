# Log messages with fields, and skip those of the debug level.
fn run(n :: Int) -> String do
  for i in 0..n do
    Log.debug("checking order ${i}")
    Log.info("order saved", json { id: i, by: "ann" })
  end
  "${n}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
