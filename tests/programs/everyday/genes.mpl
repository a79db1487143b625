# Find the proteins encoded in all six reading frames of a long DNA strand.
fn strand(size :: Int) -> String do
  Iter.iterate(42, fn seed -> seed * 48271 % 2147483647 end)
    |> Iter.take(size)
    |> Iter.map(fn seed -> "ACGT".at(seed / 256 % 4).unwrap() end)
    |> String.collect
end

fn genetic_code() -> Map<String, String> do
  let bases = "TCAG".chars()
  let acids = "FFLLSSSSYY**CC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG"
  bases
    |> List.flat_map(fn a -> bases.flat_map(fn b -> bases.map(fn c -> a <> b <> c end) end) end)
    |> List.zip(acids.chars())
    |> Map.from_list
end

fn opposite(dna :: String) -> String do
  let partners = %{"A" => "T", "T" => "A", "C" => "G", "G" => "C"}
  dna.reverse().chars().map(fn base -> partners.get(base) end).join("")
end

fn translate(dna :: String, frame :: Int, code :: Map<String, String>) -> String do
  let acids = for n in 0..(dna.length() - frame) / 3 do
    let start = frame + 3 * n
    code.get(dna.slice(start, start + 3))
  end
  acids.join("")
end

fn proteins(acids :: String) -> List<String> do
  let pieces = acids.split("*")
  # The last fragment is not followed by a stop codon.
  pieces
    .take(pieces.length() - 1)
    .filter_map(fn piece ->
      piece.index_of("M").map(fn start -> piece.slice(start, piece.length()) end)
    end)
end

pub fn run(size :: Int) -> String do
  let dna = strand(size)
  let code = genetic_code()
  let found = [dna, opposite(dna)]
    |> List.flat_map(fn side -> [0, 1, 2].map(fn frame -> translate(side, frame, code) end) end)
    |> List.flat_map(proteins)
    |> List.filter(fn protein -> protein.length() >= 10 end)
  let longest = found.max_by(String.length).unwrap_or("none")
  let gc = 100 * (dna.count("G") + dna.count("C")) / size
  "${gc}% GC, ${found.length()} proteins, the longest ${longest}"
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
