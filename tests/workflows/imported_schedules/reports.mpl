from Ledger import Entries

pub fn record(name :: String) = Entries.add(name)

pub fn names() = Entries.all()

@workflow(cron: "0 0 * * *", name: "Old.report") fn report(_due :: DateTime) = record("direct")
