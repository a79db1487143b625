# Differentiate, simplify and print expression trees.
type Term do
  Constant(Int)
  X
  Sum(Term, Term)
  Product(Term, Term)
  Power(Term, Int)
end

fn formula(seed :: Int, depth :: Int) -> Term do
  if depth == 0 do
    return if seed % 3 == 0 do
      Constant(seed % 7)
    else
      X
    end
  end
  let left = formula((seed * 31 + 7) % 1009, depth - 1)
  case seed % 5 do
    0 -> Power(left, 2 + seed % 3)
    1 | 2 -> Product(left, formula((seed * 17 + 3) % 1009, depth - 1))
    _ -> Sum(left, formula((seed * 13 + 5) % 1009, depth - 1))
  end
end

fn derive(Constant(_)) = Constant(0)
fn derive(X) = Constant(1)
fn derive(Sum(a, b)) = Sum(derive(a), derive(b))
fn derive(Product(a, b)) = Sum(Product(derive(a), b), Product(a, derive(b)))
fn derive(Power(base, n)) = Product(Product(Constant(n), Power(base, n - 1)), derive(base))

fn simplify(term :: Term) -> Term do
  case term do
    Sum(a, b) -> case (simplify(a), simplify(b)) do
      (Constant(m), Constant(n)) -> Constant(m + n)
      (Constant(0), other) | (other, Constant(0)) -> other
      (left, right) -> Sum(left, right)
    end
    Product(a, b) -> case (simplify(a), simplify(b)) do
      (Constant(m), Constant(n)) -> Constant(m * n)
      (Constant(0), _) | (_, Constant(0)) -> Constant(0)
      (Constant(1), other) | (other, Constant(1)) -> other
      (left, right) -> Product(left, right)
    end
    Power(base, 1) -> simplify(base)
    Power(base, n) -> Power(simplify(base), n)
    _ -> term
  end
end

fn show(Constant(n)) = "${n}"
fn show(X) = "x"
fn show(Sum(a, b)) = "(${show(a)} + ${show(b)})"
fn show(Product(a, b)) = "${show(a)} * ${show(b)}"
fn show(Power(base, n)) = "(${show(base)})^${n}"

pub fn run(size :: Int) -> String do
  let lines = for n in 0..size do
    formula(n, 4)
      |> derive
      |> simplify
      |> show
  end
  lines.join("\n")
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
