# A panic in a `receive` arm crashes the service and any caller that is waiting for a reply.
service Divider do
  call Get() :: Int do |n|
    (n, n)
  end

  fn init() do
    100
  end

  receive do |n|
    by -> n / by
  end
end

fn main() do
  let divider = Divider.start()
  send(divider, 5)
  println("${Divider.get(divider)}")
  let job = Job.async(fn -> Divider.get(divider) end)
  println("${Job.await(job)}")
  Process.monitor(divider)
  send(divider, 0)
  receive do
    (:down, _, _, reason) -> println("the service ended: ${reason}")
  end
  println("${Job.await(Job.async(fn -> Divider.get(divider) end))}")
end
