# Spell out amounts of money in English words, as on a cheque.
fn small(n :: Int) -> String do
  let names = ["zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"]
  let teens = [
    "ten",
    "eleven",
    "twelve",
    "thirteen",
    "fourteen",
    "fifteen",
    "sixteen",
    "seventeen",
    "eighteen",
    "nineteen"
  ]
  if n < 10 do
    names.get(n)
  else
    teens.get(n - 10)
  end
end

fn tens(n :: Int) -> String do
  ["twenty", "thirty", "forty", "fifty", "sixty", "seventy", "eighty", "ninety"].get(n - 2)
end

fn scaled(n :: Int, unit :: Int, name :: String) -> String do
  let front = "${spell(n / unit)} ${name}"
  case n % unit do
    0 -> front
    rest when rest < 100 -> "${front} and ${spell(rest)}"
    rest -> "${front} ${spell(rest)}"
  end
end

fn spell(n) when n < 20 = small(n)
fn spell(n) when n < 100 and n % 10 == 0 = tens(n / 10)
fn spell(n) when n < 100 = "${tens(n / 10)}-${small(n % 10)}"
fn spell(n) when n < 1000 = scaled(n, 100, "hundred")
fn spell(n) when n < 1_000_000 = scaled(n, 1000, "thousand")
fn spell(n) = scaled(n, 1_000_000, "million")

fn counted(1, unit) = "one ${unit}"
fn counted(n, unit) = "${spell(n)} ${unit}s"

fn cheque(cents :: Int) -> String do
  let words = case (cents / 100, cents % 100) do
    (dollars, 0) -> "${counted(dollars, "dollar")} only"
    (dollars, rest) -> "${counted(dollars, "dollar")} and ${counted(rest, "cent")}"
  end
  words.capitalize().pad_end(110, "*")
end

pub fn run(size :: Int) -> String do
  let lines = for n in 0..size do
    "No. ${1000 + n}: ${cheque((n + 1) * 7919 * 613 % Int.pow(10, 4 + n % 6))}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
