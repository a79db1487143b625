"""What `Test` of the library needs: `difference` shows where two values differ, `choices` makes the
values of properties, and finds the simplest with which one fails; `snapshots` keeps texts."""
