"""The entity types of workflows, which apply the rules in their turns.

records          the entity types that store runs
expiry           the deletion of finished runs
limiters         the entity type that enforces the limits of steps
schedules        the entity type that starts the runs of cron schedules
named_schedules  the entity type of the schedules that programs create
"""
