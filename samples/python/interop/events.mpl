# A process that receives messages from a Python thread.
@python("watcher.watch") fn watch(process :: Pid<Int>)

fn main() do
  watch(self())
  for _ in 0..3 do
    receive do
      n -> println("event ${n}")
    end
  end
end
