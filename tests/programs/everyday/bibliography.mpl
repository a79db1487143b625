# Sort references by author, year and title, adding letters for the same author and year.
struct Author do
  family :: String
  given :: String
end

struct Work do
  authors :: List<Author>
  year :: Int
  title :: String
end

fn author(n :: Int) -> Author do
  let families = ["Okafor", "de Vries", "Lindqvist", "Tanaka", "Abel", "von Arx", "Moreau"]
  let given = ["Ada Marie", "Ben", "Cleo Jo", "Daniel", "Eva"]
  Author {
    family: families.get(n % 7),
    given: given.get(n / 7 % 5)
  }
end

fn work(n :: Int) -> Work do
  let topic = ["Tides", "Bees", "Glaciers", "Markets"].get(n % 4)
  let authors = for i in 0..n % 3 + 1 do
    author(n * 13 + i * 9)
  end
  Work {
    authors: authors,
    year: 1995 + n * n % 29,
    title: "${["The ", "A ", ""].get(n / 4 % 3)}Study of ${topic}, part ${n}"
  }
end

fn short(author :: Author) -> String do
  let initials = author.given.words().map(fn name -> name.slice(0, 1) <> "." end)
  "${author.family}, ${initials.join(" ")}"
end

fn order(work :: Work) -> (List<(String, String)>, Int, String) do
  let names = work.authors.map(fn a -> (a.family.to_lower(), a.given) end)
  (names, work.year, work.title.remove_prefix("The ").remove_prefix("A ").to_lower())
end

fn entries(names :: String, year :: Int, works :: List<Work>) -> List<String> do
  case works do
    [only] -> ["${names} (${year}). ${only.title}."]
    _ -> for (i, work) in works.enumerate() do
      "${names} (${year}${String.from_codes([97 + i % 26])}). ${work.title}."
    end
  end
end

pub fn run(size :: Int) -> String do
  List.collect(0..size)
    |> List.map(work)
    |> List.sort_by(order)
    |> List.group_by(fn work -> (work.authors.map(short).join(" & "), work.year) end)
    |> Map.to_list
    |> List.flat_map(fn (((names, year), works)) -> entries(names, year, works) end)
    |> List.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
