from Ledger import Entries

pub fn record(name :: String) = Entries.add(name)

pub fn names() = Entries.all()

@stored("Old.report")
@workflow(cron: "0 0 * * *") fn report(_due :: DateTime) = record("direct")
