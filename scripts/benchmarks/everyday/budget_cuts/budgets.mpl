# Budget trees, with their totals and cuts.
pub type Budget do
  Item(name :: String, euros :: Int, required :: Int)
  Heading(name :: String, parts :: List<Budget>)
end

pub fn total(Item(_, euros, _)) = euros
fn total(Heading(_, parts)) = parts.map(total).sum()

fn spare(Item(_, euros, required)) = euros - required
fn spare(Heading(_, parts)) = parts.map(spare).sum()

pub fn cut(budget :: Budget, saving :: Int) -> Budget do
  case budget do
    Item(name, euros, required) -> Item(name, Math.max(required, euros - saving), required)
    Heading(name, parts) ->
      let margins = parts.map(spare)
      let whole = Math.max(1, margins.sum())
      Heading(name, for (part, margin) in parts.zip(margins) do
        cut(part, saving * margin / whole)
      end)
  end
end
