# Write, test and read small files.
fn run(n :: Int) -> String ! String do
  let sizes = for i in 0..n do
    let path = "note-${i % 20}.txt"
    File.write(path, "first\nsecond ${i}\n")?
    File.append(path, "third\n")?
    if File.exists(path) do
      File.read(path)?.length()
    else
      0
    end
  end
  Ok("${sizes.sum()}")
end

fn main() = println(run(Env.args().head().to_int().unwrap()).unwrap())
