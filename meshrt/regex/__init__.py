r"""Regular expressions in the dialect of Rust's `regex` crate.

The dialect is Perl-like and Unicode-aware, and has no look-around or backreferences. Matching
takes time linear in the length of the input. RE2 does most of the matching.

    reader                the scanner: positions, flags, escapes and errors
    syntax, class_parser  the parsers of patterns and of bracketed character classes
    nodes                 the AST
    classes               character classes
    size_estimate         the estimated size of a compiled pattern
    emit                  translation of the AST to RE2 syntax
    re2_binding           the binding to RE2
    re2_types             the types of that binding
    pike_vm               a slow, linear matcher for Unicode `\b` and for very large patterns
    re_fast_path          Python's `re` for short input, where it is certain to be fast
    pattern               compiled patterns and their matches
    template              replacement templates
"""
