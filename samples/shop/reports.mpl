# The sales report, which the cluster computes once for each time of its schedule.

from Sales import Till, announce

# `due_ms` is the scheduled Unix time in milliseconds, and `revenue` is in cents.
pub struct Summary do
  due_ms :: Int
  revenue :: Int
end deriving(Json)

# The state is the latest 30 reports, newest first. A delayed run can finish after a later one.
@entity service Archive do
  fn init() -> List<Summary> = []

  call Latest() :: List<Summary> do |reports|
    (reports, reports)
  end

  cast Add(summary :: Summary) do |reports|
    announce(reports.append(summary).sort_by(fn report -> -report.due_ms end).take(30))
  end
end

# The body's cast takes effect exactly once, even if its node dies and another one continues.
@workflow(cron: "*/10 * * * * *") fn report(due :: DateTime) do
  Archive.add(Summary {
    due_ms: DateTime.to_unix_ms(due),
    revenue: Till.revenue()
  })
end
