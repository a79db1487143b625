# Publish messages to a group of 50 members.
fn member(left :: Int, sum :: Int, boss :: Pid<Int>) do
  if left == 0 do
    send(boss, sum)
  else
    receive do
      value -> member(left - 1, sum + value, boss)
    end
  end
end

fn run(n :: Int) -> String do
  let group :: Group<Int> = Group.of("prices")
  for _ in 0..50 do
    Group.join(group, spawn(member, n, 0, self()))
  end
  for i in 0..n do
    Group.publish(group, i)
  end
  let sums = for _ in 0..50 do
    receive do
      sum -> sum + 0
    end
  end
  "${sums.sum()}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
