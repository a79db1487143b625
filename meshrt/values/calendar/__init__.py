"""Dates and times.

Values are not Python's `datetime`, because it stops at the year 9999 and its `strftime` depends on
the locale.

    civil          conversion between day numbers and calendar dates
    cron           cron schedules
    local_time     conversion to Python's `datetime`
    format_codes   the directives of patterns such as `%Y-%m-%d`
    format, parse  formatting and parsing with such patterns
    iso8601        timestamps such as `2024-03-10T06:00:00Z`
    precise_instant
                   instants between two whole milliseconds
    zones          time zones
"""
