# A literal from before the field `failed` still compiles.

fn main() do
  let status = RunStatus {
    state: Waiting,
    operation: "sleep",
    error: "",
    attempts: 1
  }
  println("${status.attempts} ${status.failed}")
end
