let MINUTE = 60 * 1000

## Charges a card.
@step(retries: 0, timeout: 5 * MINUTE)
pub fn charge(cents :: Int) -> String ! String = Ok("receipt ${cents}")

@workflow pub fn double(n :: Int) = n * 2
