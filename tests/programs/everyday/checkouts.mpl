# Simulate supermarket checkouts, where each shopper joins the shortest queue.
struct Shopper do
  arrived :: Int
  items :: Int
end

struct Till do
  waiting :: Queue<Shopper>
  busy :: Int
  waits :: List<Int>
end

fn arrival(tick :: Int) -> Shopper? do
  if tick * 7919 % 100 < 45 do
    Some(Shopper {
      arrived: tick,
      items: tick * 31 % 14 + 1
    })
  else
    None
  end
end

fn line_up(tills :: List<Till>, shopper :: Shopper) -> List<Till> do
  let (index, till) = tills
    .enumerate()
    .min_by(fn ((_, till)) -> (till.waiting.size(), till.busy) end)
    .unwrap()
  tills.set(index, %{till | waiting: till.waiting.push(shopper)})
end

fn work(till :: Till, tick :: Int) -> Till do
  if till.busy > 0 do
    return %{till | busy: till.busy - 1}
  end
  case till.waiting.try_pop() do
    Some((shopper, rest)) -> Till {
      waiting: rest,
      busy: shopper.items,
      waits: till.waits.append(tick - shopper.arrived)
    }
    None -> till
  end
end

fn advance(tills :: List<Till>, tick :: Int) -> List<Till> do
  let joined = case arrival(tick) do
    Some(shopper) -> line_up(tills, shopper)
    None -> tills
  end
  joined.map(fn till -> work(till, tick) end)
end

pub fn run(size :: Int) -> String do
  let idle = Till {
    waiting: Queue.new(),
    busy: 0,
    waits: []
  }
  let lines = for till in Iter.reduce(0..size, List.repeat(idle, 4), advance) do
    "${till.waits.length()} served, waited ${till.waits.sum()}, at most ${till.waits.max().unwrap_or(0)}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
