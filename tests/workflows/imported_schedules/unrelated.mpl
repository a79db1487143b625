from Reports import record

@stored("Reports.poll")
@workflow(cron: "0 0 * * *") fn poll(_due :: DateTime) = record("unrelated")
