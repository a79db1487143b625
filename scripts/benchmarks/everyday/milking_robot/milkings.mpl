# The entries of the log, and their parser.
pub struct Milking do
  day :: Int
  cow :: String
  grams :: Int
  conductivity :: List<Int>
end

fn number(text :: String) -> Int = text.to_int().unwrap()

pub fn parse(line :: String) -> Milking? do
  case line.split(" | ") do
    [day, cow, "MILKED", weight, readings] -> Some(Milking {
      day: number(day.remove_prefix("day ")),
      cow: cow.remove_prefix("cow "),
      grams: number(weight.remove_suffix(" g")),
      conductivity: readings.split("/").map(number)
    })
    _ -> None
  end
end
