# Parse EDIFACT orders character by character, with escapes, then validate and total them.
let buyers = ["O?'Neill Stores", "Salt ?+ Pepper", "Corner Shop", "Why Not?? Ltd", "Depot?: North"]

type Segment = List<List<String>>

struct Reader do
  escaped :: Bool
  text :: String
  element :: List<String>
  segment :: Segment
  segments :: List<Segment>
end

struct Order do
  number :: String
  buyer :: String
  quantity :: Int
  cents :: Int
end

fn message(n :: Int) -> String do
  let items = for k in 0..1 + n % 4 do
    "LIN+${k + 1}++${40000 + n * 17 + k}:EN'QTY+21:${1 + (n + k * 5) % 24}'PRI+AAA:${99 + n * k % 700}'"
  end
  let count = 3 + 3 * items.length() + if n % 14 == 0 do
    1
  else
    0
  end
  "BGM+220+PO${n}'NAD+BY+${buyers.get(n % 5)}'${items.join("")}UNT+${count}'"
end

fn end_component(r :: Reader) -> Reader = %{r | text: "", element: r.element.append(r.text)}

fn end_element(r :: Reader) -> Reader = %{r | element: [], segment: r.segment.append(r.element)}

fn end_segment(r :: Reader) -> Reader = %{r | segment: [], segments: r.segments.append(r.segment)}

fn read(r :: Reader, char :: String) -> Reader do
  case char do
    _ when r.escaped -> %{r | escaped: false, text: r.text <> char}
    "?" -> %{r | escaped: true}
    ":" -> end_component(r)
    "+" -> end_element(end_component(r))
    "'" -> end_segment(end_element(end_component(r)))
    _ -> %{r | text: r.text <> char}
  end
end

fn segments(text :: String) -> List<Segment> do
  let start = Reader {
    escaped: false,
    text: "",
    element: [],
    segment: [],
    segments: []
  }
  text.chars().reduce(start, read).segments
end

fn describe(text :: String) -> String do
  let parts = segments(text)
  let blank = Order {
    number: "",
    buyer: "",
    quantity: 0,
    cents: 0
  }
  let order = parts.reduce(blank, fn order, segment ->
    case segment do
      [["BGM"], _, [number]] -> %{order | number: number}
      [["NAD"], ["BY"], [buyer]] -> %{order | buyer: buyer}
      [["QTY"], [_, amount]] -> %{order | quantity: amount.to_int().unwrap()}
      [["PRI"], [_, price]] -> %{order |
        cents: order.cents + order.quantity * price.to_int().unwrap()
      }
      _ -> order
    end
  end)
  if parts.last() == [["UNT"], ["${parts.length()}"]] do
    "${order.number}: ${order.cents} cents from ${order.buyer}"
  else
    "${order.number}: incomplete"
  end
end

pub fn run(size :: Int) -> String = (0..size).map(message).map(describe).join("\n")

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
