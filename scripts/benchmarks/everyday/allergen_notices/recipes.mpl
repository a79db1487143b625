# Sample ingredient lists.
let ingredients = [
  "wheat flour",
  "sugar",
  "salted butter",
  "free-range eggs",
  "sea salt",
  "rye flour (12%)",
  "roasted hazelnuts",
  "yeast",
  "rapeseed oil",
  "sesame seeds",
  "dark chocolate (cocoa, soya lecithin)",
  "water",
  "buckwheat",
  "whey powder",
  "nutmeg",
  "ground almonds",
  "dried apricots"
]

pub fn description(n :: Int) -> String do
  let claim = ["Vegan", "Fresh", "Gluten-free", "Nut-free vegan", "Rustic"].get(n % 5)
  let kind = ["loaf", "bun", "tart"].get(n % 3)
  let parts = (0..3 + n % 7).map(fn k -> ingredients.get((n + k * (1 + n % 16)) % 17) end)
  "${claim} ${kind} ${n}: ${parts.join(", ").capitalize()}."
end
