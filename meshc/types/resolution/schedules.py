"""The check of a constant cron expression and its zone (E0077)."""

from meshc.diagnostics.suggest import did_you_mean
from meshc.syntax import tree
from meshc.types.constraints.solver import Context
lazy from meshrt.values.calendar import cron, zones


def check_schedule(
    cx: Context, options: dict[str, tree.FieldInit], expression: str, zone: str
) -> None:
    """Report an invalid cron expression or zone at the value of its item of `options`."""
    try:
        cron.check(expression, zone)
    except cron.CronError as error:
        if error.option == "zone":
            message, label = str(error), "not in the time zone database"
            helps = did_you_mean(zone, zones.names()) or ['write a name such as "Europe/Berlin"']
        else:
            message, label = f"invalid cron expression: {error}", "invalid schedule"
            helps = [
                "the fields are minute, hour, day of the month, month and day of the week; "
                '"0 14 * * *" is every day at 14:00'
            ]
        cx.error("E0077", message, options[error.option].value.span, label=label, helps=helps)
