# Another module can also run a function with `receive` as a job.
import Inbox

fn answer(job :: Pid<Int>) do
  send(job, 1)
  println("${Job.await(job)}")
end

fn main() do
  answer(Inbox.start())
  answer(Inbox.start_closure())
  answer(Job.async(Inbox.next))
end
