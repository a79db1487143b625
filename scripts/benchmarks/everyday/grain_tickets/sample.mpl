# Sample weighbridge tickets.
let farms = [
  "Oak Hill",
  "Marsh End",
  "\"Dale; Upper\"",
  "Long Acre",
  "Mill Farm",
  "Two Elms",
  "Westfield"
]

pub fn ticket(n :: Int) -> String do
  let crop = ["wheat", "barley", "wheat", "rapeseed", "wheat"].get(n % 5)
  let tare = if n % 53 == 0 do
    ""
  else
    "${7200 + n * 37 % 2100}"
  end
  let moisture = "${8 + n * n % 13},${n % 10}"
  "${n};${farms.get(n % 7)};${crop};${21000 + n * 613 % 17000};${tare};${moisture};${n % 4},${n * 7 % 10}"
end
