# Build a book index, merging consecutive pages into ranges.
fn page_text(page :: Int) -> String do
  let stems = ["Sail", "wind", "Rope", "tide", "deck", "Storm", "salt", "mast", "keel"]
  let endings = ["", "s", "ing", "ward", "line", "way", "less"]
  let phrases = for n in 0..20 do
    let pick = (page / 3 * 31 + n * n * 7 + page * (n % 4)) % 997
    "${["the", "of a", "and"].get(n % 3)} ${stems.get(pick % 9)}${endings.get(pick % 7)}"
  end
  phrases.join(", ") <> "."
end

fn terms(text :: String, ignored :: Set<String>) -> List<String> do
  Regex.find_all(~r/[a-z]+/, text.to_lower())
    |> List.filter(fn word -> not ignored.contains(word) end)
    |> List.uniq
end

fn extend(((first, last) :: rest), page) when page == last + 1 = (first, page) :: rest
fn extend(ranges, page) = (page, page) :: ranges

fn show_range((first, last)) when first == last = "${first}"
fn show_range((first, last)) = "${first}-${last}"

fn entry(term :: String, pages :: List<Int>) -> String do
  let ranges = pages.reduce([], extend).reverse()
  "  ${term}: ${ranges.map(show_range).join(", ")}"
end

pub fn run(size :: Int) -> String do
  let ignored = Set.from_list(["the", "of", "a", "and"])
  let index = (1..size + 1)
    .to_list()
    .reduce(%{}, fn (index, page) ->
      terms(page_text(page), ignored)
        .reduce(index, fn (index, term) ->
          index.update(term, [page], fn pages -> pages.append(page) end)
        end)
    end)
  let letters = index.keys().sort().group_by(fn term -> term.slice(0, 1) end)
  let sections = for {letter, listed} in letters do
    let entries = listed.map(fn term -> entry(term, index.get(term)) end)
    "${letter.to_upper()}\n${entries.join("\n")}"
  end
  sections.join("\n\n")
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
