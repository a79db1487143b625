"""The deployment of a new build while runs are unfinished.

evidence   the rows of runs, for the check of a build against the store
admission  the refusal of a build that cannot replay the unfinished runs
revisits   the search for the runs that a deployment lets continue
"""
