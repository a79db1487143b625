# A host may never mention its sharded services, but it must define them before its node starts.
fn main() = println("main runs")
