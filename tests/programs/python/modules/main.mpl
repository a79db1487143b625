from Numbers import Fraction, Share, Deque, fraction, deque, pop

type Ratio = Fraction

@python("textwrap.shorten(text, width)", :here) fn short(text :: String, width :: Int) -> String

@python("string.Template") type Template
@python("string.Template", :here) fn template(text :: String) -> Template
@python("template.substitute(values)", :here)
fn fill(template :: Template, values :: Map<String, String>) -> String ! String

@python("a.numerator", :here) fn numerator(a :: Ratio) -> Int
@python("{'owner': name, 'part': part}", :here) fn share(name :: String, part :: Fraction) -> Share
@python("share.part * 2", :here) fn doubled(share :: Share) -> Fraction
@python("[share, share]", :here) fn twice(share :: Share) -> List<Share>

fn kind(a :: Fraction) -> String do
  case a do
    found -> "a fraction: ${found}"
  end
end

fn apply(f :: Fun(Fraction) -> Int, a :: Fraction) -> Int = f(a)

fn main() do
  let half = fraction(2, 4)
  println("${half} ${numerator(half)} ${kind(half)} ${apply(numerator, half)}")
  println("${share("Ada", half)} ${doubled(share("Ada", half))} ${twice(share("Bo", half))}")
  println(short("one two three", 10))
  println("${fill(template("$a tea"), %{"a" => "green"})}")
  println("${fill(template("$b tea"), %{})}")
  println("${pop(deque(["first", "second"]))} ${pop(deque([Some(1)]))}")
  for n in [2, 3] do
    @python("n ** 2", :here) fn square(n :: Int) -> Int
    println("${square(n)} ${List.map([1, n], square)}")
  end
end
