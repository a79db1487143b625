"""Syntax error recovery and diagnosis.

reparse            the error-tolerant second parse
expected_tokens    the tokens that were expected at the furthest failure
repairs            small token edits that let a broken item parse
cascading_errors   suppresses follow-on errors of later passes
hints              suggestions for common errors
runaway_strings    strings whose closing quote is missing
foreign_syntax     `elif`, braces and other syntax of other languages
keyword_as_name    keywords that are used as identifiers
keyword_typos      misspelt keywords

The parser always returns an AST, so that later stages can continue. Recovery drops as little source
as possible around an error, and records the names in the dropped part in `Module.lost`.
"""
