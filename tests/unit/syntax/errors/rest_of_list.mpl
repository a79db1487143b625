fn javascript(items) = case items do
  [a, ...rest] -> a
end

fn gleam(items) = case items do
  [a, b, ..rest] -> a
end

fn python([first, *rest]) = first

fn literal(a, rest) = [a, ...rest]

fn nested(items) = case items do
  [Some(a), ..] -> a
end

fn joined(a, b) = [...a, ...b]
