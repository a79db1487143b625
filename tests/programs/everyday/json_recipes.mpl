# Build a JSON shopping list from JSON recipes, scaled to the guests, minus the pantry stock.
struct Ingredient do
  name :: String
  amount :: Int
  unit :: String?
end deriving(Json)

struct Recipe do
  title :: String
  serves :: Int
  tags :: List<String>
  ingredients :: List<Ingredient>
end deriving(Json)

fn cookbook(size :: Int) -> String do
  let foods = ["flour", "milk", "egg", "rice", "leek", "butter", "lentils", "tomato", "oil"]
  let recipes = for n in 0..size do
    let ingredients = for i in 0..3 + n % 4 do
      let name = foods.get((n + i * i) % 9)
      let unit = ["\"g\"", "\"ml\"", "null"].get((n / 2 + i) % 3)
      "{\"name\": \"${name}\", \"amount\": ${(n * 17 + i * 41) % 300 + 1}, \"unit\": ${unit}}"
    end
    let diet = ["meat", "veggie", "fish"].get(n % 3)
    let tags = "[\"${["quick", "festive"].get(n % 2)}\", \"${diet}\"]"
    let head = "\"title\": \"Dish ${n}\", \"serves\": ${n % 5 + 2}, \"tags\": ${tags}"
    "{${head}, \"ingredients\": [${ingredients.join(", ")}]}"
  end
  "[${recipes.join(",\n")}]"
end

fn scaled(recipe :: Recipe, guests :: Int) -> List<Ingredient> do
  for item in recipe.ingredients do
    %{item | amount: (item.amount * guests + recipe.serves - 1) / recipe.serves}
  end
end

pub fn run(size :: Int) -> String do
  let recipes :: List<Recipe> = Json.decode(cookbook(size)).unwrap()
  let pantry = %{("flour", Some("g")) => 2000, ("milk", Some("ml")) => 1000, ("egg", None) => 12}
  let needed = recipes
    |> List.filter(fn recipe -> not recipe.tags.contains("meat") end)
    |> List.flat_map(fn recipe -> scaled(recipe, 12) end)
    |> List.reduce(%{}, fn (sums, item) ->
      sums.update((item.name, item.unit), item.amount, fn sum -> sum + item.amount end)
    end)
  let missing = for ((name, unit), amount) in needed.to_list() do
    Ingredient {
      name: name,
      amount: amount - pantry.get_or((name, unit), 0),
      unit: unit
    }
  end
  missing
    |> List.filter(fn item -> item.amount > 0 end)
    |> List.sort_by(fn item -> (item.name, item.unit.unwrap_or("")) end)
    |> Json.encode
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
