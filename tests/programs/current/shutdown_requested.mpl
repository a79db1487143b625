# The flag stops nothing but HTTP servers, which return at once if it is already set.

fn main() do
  println("${Process.shutdown_requested()}")
  Process.request_shutdown()
  Process.request_shutdown()
  println("${Job.await(Job.async(Process.shutdown_requested))}")
  HTTP.serve(HTTP.router(), 0, "127.0.0.1")
  println("returned")
  Timer.apply_after(1, fn -> println("timers are awaited") end)
end
