# Entities whose stored names and types depend on the compiler: those of a nested module.

pub type Grade do
  Fresh
  Aged(years :: Int)
end

pub struct Crate do
  grade :: Grade
  price :: Decimal
  weight :: Float
  packed :: DateTime
  seal :: Bytes
  labels :: Map<String, Set<Int>>
  place :: (Int, String)
  papers :: Json
  note :: String?
  origin :: String = "unknown"
end

pub fn crate() -> Crate do
  Crate {
    grade: Aged(3),
    price: "1.50".to_decimal().unwrap(),
    weight: 2.5,
    packed: DateTime.from_iso8601("2026-01-02T03:04:05Z").unwrap(),
    seal: Bytes.from_list([0, 255, 7]),
    labels: %{"b" => Set.from_list([2, 1]), "a" => Set.from_list([3])},
    place: (4, "north"),
    papers: json { duty: 7 },
    note: None
  }
end

@entity service Shelf do
  fn init(_number :: Int) -> List<Crate> = []

  call Put(crate :: Crate) :: Int do |crates|
    (crates.append(crate), crates.length() + 1)
  end

  call Describe() :: String do |crates|
    (crates, crates.map(describe).join("; "))
  end
end

fn describe(c :: Crate) do
  let labels = c.labels.get("b").size()
  let values = "${c.price} ${c.weight} ${c.packed.to_iso8601()} ${c.seal.length()} ${labels}"
  "${c.grade} ${values} ${c.place} ${c.papers} ${c.note} ${c.origin}"
end
