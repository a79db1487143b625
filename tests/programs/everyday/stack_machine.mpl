# Run a program that sums squares on a stack machine with variables.
type Instruction do
  Push(Int)
  Load(String)
  Store(String)
  Add
  Subtract
  Multiply
  JumpIfZero(Int)
  Jump(Int)
  Halt
end

struct Machine do
  at :: Int
  stack :: List<Int>
  variables :: Map<String, Int>
end

fn squares(count :: Int) -> List<Instruction> do
  [
    Push(count),
    Store("n"),
    Push(0),
    Store("sum"),
    Load("n"),
    JumpIfZero(17),
    Load("sum"),
    Load("n"),
    Load("n"),
    Multiply,
    Add,
    Store("sum"),
    Load("n"),
    Push(1),
    Subtract,
    Store("n"),
    Jump(4),
    Halt
  ]
end

fn execute(program :: List<Instruction>, machine :: Machine) -> Machine do
  let next = %{machine | at: machine.at + 1}
  case (program.get(machine.at), machine.stack) do
    (Push(n), stack) -> execute(program, %{next | stack: n :: stack})
    (Load(name), stack) -> execute(program, %{next | stack: machine.variables.get(name) :: stack})
    (Store(name), top :: rest) -> execute(program, %{next |
      stack: rest,
      variables: machine.variables.put(name, top)
    })
    (Add, b :: a :: rest) -> execute(program, %{next | stack: a + b :: rest})
    (Subtract, b :: a :: rest) -> execute(program, %{next | stack: a - b :: rest})
    (Multiply, b :: a :: rest) -> execute(program, %{next | stack: a * b :: rest})
    (JumpIfZero(target), 0 :: rest) -> execute(program, %{machine | at: target, stack: rest})
    (JumpIfZero(_), _ :: rest) -> execute(program, %{next | stack: rest})
    (Jump(target), _) -> execute(program, %{machine | at: target})
    (Halt, _) -> machine
    _ -> panic("the stack is too short at ${machine.at}")
  end
end

pub fn run(size :: Int) -> Int do
  let machine = execute(squares(size), Machine {
    at: 0,
    stack: [],
    variables: %{}
  })
  machine.variables.get("sum")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
