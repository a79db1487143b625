@step fn charge() = "the card reader is on fire"

@workflow pub fn subscribe() -> String = panic(charge())
