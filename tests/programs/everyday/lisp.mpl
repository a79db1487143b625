# Parse and evaluate a small Lisp with integer functions.
type Form do
  Num(Int)
  Symbol(String)
  Group(List<Form>)
end

type Functions = Map<String, (List<String>, Form)>

fn read(tokens :: List<String>, forms :: List<Form>) -> (List<Form>, List<String>) do
  case tokens do
    [] -> (forms, [])
    ")" :: rest -> (forms, rest)
    "(" :: rest ->
      let (inner, remaining) = read(rest, [])
      read(remaining, forms.append(Group(inner)))
    token :: rest -> read(
      rest,
      forms.append(token.to_int().map(fn n -> Num(n) end).unwrap_or(Symbol(token)))
    )
  end
end

fn apply(name :: String, arguments :: List<Int>, functions :: Functions) -> Int do
  case (name, arguments) do
    ("+", _) -> arguments.sum()
    ("-", [a, b]) -> a - b
    ("mod", [a, b]) -> a % b
    ("<", [a, b]) -> if a < b do
      1
    else
      0
    end
    _ ->
      let (parameters, body) = functions.get(name)
      evaluate(body, Map.from_list(parameters.zip(arguments)), functions)
  end
end

fn evaluate(form :: Form, scope :: Map<String, Int>, functions :: Functions) -> Int do
  case form do
    Num(n) -> n
    Symbol(name) -> scope.get(name)
    Group([Symbol("if"), condition, yes, no]) ->
      let branch = if evaluate(condition, scope, functions) != 0 do
        yes
      else
        no
      end
      evaluate(branch, scope, functions)
    Group(Symbol(name) :: operands) -> apply(
      name,
      operands.map(fn operand -> evaluate(operand, scope, functions) end),
      functions
    )
    _ -> panic("this cannot be called")
  end
end

fn parse(source :: String) -> Form do
  let (forms, _) = read(source.replace("(", " ( ").replace(")", " ) ").words(), [])
  forms.head()
end

pub fn run(size :: Int) -> String do
  let functions = %{
    "fib" => (["n"], parse("(if (< n 2) n (+ (fib (- n 1)) (fib (- n 2))))")),
    "gcd" => (["a", "b"], parse("(if b (gcd b (mod a b)) a)"))
  }
  let results = for n in 0..size do
    "${evaluate(parse("(+ (fib ${n % 10}) (gcd ${n * 91 + 7} 1001))"), %{}, functions)}"
  end
  results.join(" ")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
