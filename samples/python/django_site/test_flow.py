"""A test of the workflow, with steps that Python replaces."""

import settings  # noqa: F401 - pytest-django would import this.

# isort: split
from pipeline.fakes import stub_steps
from pipeline.flow import count_words


def test_failed_step_is_retried(mesh):
    results = [ConnectionError("the database is down"), "two words"]

    def load(pk):
        if isinstance(result := results.pop(0), Exception):
            raise result
        return result

    stub_steps(load)
    run = count_words.start("a", 1)
    mesh.advance(60_000)
    assert run.result(60_000) == 2
