"""Dates and clocks: `civil` counts days, `moment` is an instant as calendars and clocks show it,
`writing` and `reading` are patterns such as `%Y-%m-%d`, `zones` are time zones.

Python's `datetime` ends at the year 9999, and its `strftime` follows the locale.
"""
