# Interpret the PLC instruction list that controls a bottling line, one scan at a time.
type Instruction do
  Load(String)
  And(String)
  AndNot(String)
  Or(String)
  Store(String)
  Delay(name :: String, scans :: Int)
  Count(String)
end

struct Controller do
  result :: Bool
  signals :: Map<String, Bool>
  registers :: Map<String, Int>
end

let source = """
  LD start; OR running; ANDN stop; ST running
  LD running; AND bottle; TON settle 2; ST settled
  LD settled; TON fill 5; ST full
  LD settled; ANDN full; ST valve; CNT valve_scans
  LD running; ANDN bottle; OR full; ST belt
  LD full; ANDN was_full; CNT bottles; LD full; ST was_full
  LD bottle; TON stuck 10; CNT alarms
  """

fn instruction(text :: String) -> Instruction do
  case text.words() do
    ["LD", name] -> Load(name)
    ["AND", name] -> And(name)
    ["ANDN", name] -> AndNot(name)
    ["OR", name] -> Or(name)
    ["ST", name] -> Store(name)
    ["TON", name, scans] -> Delay(name, scans.to_int().unwrap())
    ["CNT", name] -> Count(name)
    _ -> panic("unknown instruction: ${text}")
  end
end

fn execute(plc :: Controller, instruction :: Instruction) -> Controller do
  case instruction do
    Load(name) -> %{plc | result: plc.signals.get_or(name, false)}
    And(name) -> %{plc | result: plc.result and plc.signals.get_or(name, false)}
    AndNot(name) -> %{plc | result: plc.result and not plc.signals.get_or(name, false)}
    Or(name) -> %{plc | result: plc.result or plc.signals.get_or(name, false)}
    Store(name) -> %{plc | signals: plc.signals.put(name, plc.result)}
    Delay(name, scans) ->
      let elapsed = if plc.result do
        plc.registers.get_or(name, 0) + 1
      else
        0
      end
      %{plc | result: elapsed >= scans, registers: plc.registers.put(name, elapsed)}
    Count(name) when plc.result -> %{plc |
      registers: plc.registers.update(name, 1, fn n -> n + 1 end)
    }
    Count(_) -> plc
  end
end

fn inputs(scan :: Int) -> Map<String, Bool> do
  %{
    "start" => scan % 50 == 0,
    "stop" => scan % 170 == 140,
    "bottle" => scan % 13 < 5 + scan / 13 % 7
  }
end

pub fn run(size :: Int) -> String do
  let program = source.lines().flat_map(fn line -> line.split(";") end).map(instruction)
  let idle = Controller {
    result: false,
    signals: %{},
    registers: %{}
  }
  let done = Iter.reduce(0..size, idle, fn plc, scan ->
    program.reduce(%{plc | signals: plc.signals.merge(inputs(scan))}, execute)
  end)
  done.registers.to_list().sort().map(fn ((name, value)) -> "${name} = ${value}" end).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
