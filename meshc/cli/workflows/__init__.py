"""The actions of `meshc workflows`.

selection    the workflow, the run and the filter that the arguments describe
inspection   `list` and `show`
control      `cancel` and `resume`
queues       `queues`, `pause`, `unpause` and `limit`
schedules    `schedules` and `unschedule`
signals      `signal`
check        `check`
project      the build of a project that can replay runs
"""
