# Delayed functions start in the order of their deadlines, also if several are due at once.

fn main() do
  let me = self()
  # The processes stay alive, so each round needs new Trio tasks, which Trio starts in any order.
  let rounds = for _ in 0..20 do
    for n in 0..4 do
      Timer.apply_after(0, fn do
        send(me, n)
        receive do
          "never sent" -> ()
        end
      end)
    end
    for _ in 0..4 do
      receive do
        n -> n
      end
    end
  end
  println("${rounds.filter(fn order -> order != [0, 1, 2, 3] end)}")
end
