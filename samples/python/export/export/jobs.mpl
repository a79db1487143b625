pub fn progress() -> Stream<Int> = Stream.of("progress")

@step @python("work.copy") fn copy(files :: Int)

@workflow pub fn export(files :: Int) = copy(files)
