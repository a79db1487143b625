# Filter, number and batch an endless series of readings without storing it.
fn run(n :: Int) -> String do
  let peaks = Iter.iterate(7, fn seed -> (seed * 1103 + 12345) % 65536 end)
    |> Iter.map(fn seed -> seed % 1000 end)
    |> Iter.filter(fn reading -> reading > 100 end)
    |> Iter.take(n)
    |> Iter.enumerate()
    |> Iter.flat_map(fn ((at, reading)) -> [reading, at % 50] end)
    |> Iter.chunk(16)
    |> Iter.map(fn batch -> batch.max().unwrap() end)
    |> Iter.sum()
  "${peaks}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
