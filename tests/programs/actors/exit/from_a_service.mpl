# `exit` terminates the program from a job, a closure, or a handler that runs inline in its caller.
# An out-of-range exit status becomes 1.
service Door do
  call Leave(status :: Int) :: Int do |n|
    exit(status)
  end
end

fn main() do
  let door = Door.start()
  let job = Job.async(fn -> List.map([256], fn status -> Door.leave(door, status) end) end)
  println("${Job.await(job)}")
end
