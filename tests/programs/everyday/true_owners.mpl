# Find people who own at least 25% of a company through chains of holdings, with memoization.
let surnames = "Adler Brandt Costa Dahl Evans Fischer Gupta Horvat Ito".words()

type Holder do
  Person(String)
  Company(Int)
end

type Register = Map<Int, List<(Holder, Float)>>

type Stakes = Map<String, Float>

type Known = Map<Int, Stakes>

# Companies are held only by companies with higher numbers, in the same group of forty.
fn shareholders(n :: Int, size :: Int) -> List<(Holder, Float)> do
  let shares = [[1.0], [0.6, 0.4], [0.5, 0.3, 0.2], [0.75, 0.25]].get(n * n / 3 % 4)
  for (k, share) in shares.enumerate() do
    let parent = n + 1 + (n * 7 + k * 5) % 9
    if parent < size and parent / 40 == n / 40 and (n + k) % 6 != 0 do
      (Company(parent), share)
    else
      (Person("${surnames.get((n + k * 4) % 9)} ${n / 40 + 1}"), share)
    end
  end
end

fn add_stakes(stakes :: Stakes, more :: Stakes, share :: Float) -> Stakes do
  stakes.merge_with(more.map_values(fn part -> part * share end), fn a, b -> a + b end)
end

fn owners(register :: Register, company :: Int, known :: Known) -> (Stakes, Known) do
  case known.find(company) do
    Some(stakes) -> (stakes, known)
    None ->
      let (stakes, known) = register
        .get(company)
        .reduce((%{}, known), fn ((stakes, known), (holder, share)) ->
          let (behind, known) = case holder do
            Person(name) -> (%{name => 1.0}, known)
            Company(parent) -> owners(register, parent, known)
          end
          (add_stakes(stakes, behind, share), known)
        end)
      (stakes, known.put(company, stakes))
  end
end

fn entry(company :: Int, stakes :: Stakes) -> String do
  let large = for {name, part} in stakes when part >= 0.25 do
    "${name} ${Math.floor(part * 100.0)}%"
  end
  let names = if large.is_empty() do
    "widely held"
  else
    large.sort().join(", ")
  end
  "company ${company}: ${names}"
end

pub fn run(size :: Int) -> String do
  let register = Map.from_list((0..size).map(fn n -> (n, shareholders(n, size)) end))
  let (lines, _) = register.keys().reduce(([], %{}), fn ((lines, known), company) ->
    let (stakes, known) = owners(register, company, known)
    (List.append(lines, entry(company, stakes)), known)
  end)
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
