"""JUnit XML reports for continuous integration.

The format has no standard. This variant works with Jenkins, GitLab and GitHub Actions: one
`testsuite` per file, one `testcase` per test, and a `failure` element in each failed test. A file
that did not finish has an extra test case, named after the file, whose `error` element contains the
compiler diagnostics.
"""

from collections.abc import Sequence
from xml.etree.ElementTree import Element, SubElement, indent, tostring

from meshc.tools.testing.results import FileResult
from meshrt.system.atomic_files import overwrite
from meshrt.system.terminal import escape_lines


def write_junit(path: str, results: Sequence[FileResult], seconds: float) -> None:
    """Write the report to `path`. `seconds` is the total duration. Raises OSError."""
    root = Element("testsuites")
    tests = failures = errors = 0
    for result in results:
        suite = SubElement(root, "testsuite", name=_text(result.file))
        failed = sum(bool(test.failures) for test in result.tests)
        suite_errors = 1 if result.error else 0
        count = len(result.tests) + suite_errors
        _count(suite, count, failed, suite_errors, result.seconds)
        tests, failures, errors = tests + count, failures + failed, errors + suite_errors
        for test in result.tests:
            case = _case(suite, result.file, test.name, test.seconds)
            if test.failures:
                message = _text(test.failures[0].partition("\n")[0])
                failure = SubElement(case, "failure", message=message)
                failure.text = _text("\n".join(test.failures))
            if test.summary:
                output = "\n".join([test.summary, *test.warnings])
                SubElement(case, "system-out").text = _text(output)
        if result.error:
            case = _case(suite, result.file, result.file, 0.0)
            error = SubElement(case, "error", message=_text(str(result.error)))
            error.text = _text(result.details) or None
    _count(root, tests, failures, errors, seconds)
    indent(root)
    overwrite(path, tostring(root, encoding="utf-8", xml_declaration=True))


def _case(suite: Element, file: str, name: str, seconds: float) -> Element:
    # CI tools treat the part of a class name before the last dot as its package.
    class_name = file.removesuffix(".test.mpl").replace("/", ".").lstrip(".")
    return SubElement(
        suite,
        "testcase",
        classname=_text(class_name),
        name=_text(name),
        file=_text(file),
        time=f"{seconds:.3f}",
    )


def _count(element: Element, tests: int, failures: int, errors: int, seconds: float) -> None:
    element.set("tests", str(tests))
    element.set("failures", str(failures))
    element.set("errors", str(errors))
    element.set("time", f"{seconds:.3f}")


def _text(text: str) -> str:
    """Escape control characters, and the two other characters that XML 1.0 does not allow."""
    return escape_lines(text).replace("\ufffe", "\\ufffe").replace("\uffff", "\\uffff")
