from Stock import Refusal

@workflow pub fn sell() -> Int ! Refusal = Err(Closed)

pub fn codes() -> Int ! List<Int> = Err([1])
