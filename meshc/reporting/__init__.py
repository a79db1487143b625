"""The messages that commands and tools write to standard error.

reporter            diagnostics, status lines and the final error
github_annotations  the same problems as annotations of GitHub Actions
"""
