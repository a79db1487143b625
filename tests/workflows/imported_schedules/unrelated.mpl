from Reports import record

@workflow(cron: "0 0 * * *", name: "Reports.poll") fn poll(_due :: DateTime) = record("unrelated")
