// Tree-sitter grammar for Mesh. It recognizes definitions, blocks, brackets, interpolated strings and tokens.
// It does not parse expressions, so incomplete code still produces a stable tree.
//
// `words.json` is generated from the lexer tables by meshc.tools.highlighting.treesitter.
const words = require("./words.json");

const DEFINES = words.definitions;
const OPENS = ["do", "end", "fn", "def"];
const plain = words.keywords.filter((word) => !DEFINES.includes(word) && !OPENS.includes(word));

const named = ($, word) => alias(word, $.identifier);

// A condition or a guard can continue on the next line.
const lines = ($) => repeat(seq($._simple, repeat($._newline)));

// String contents have higher lexical precedence than comments and whitespace, which must not be skipped there.
const part = (pattern) => token.immediate(prec(1, pattern));

const text = ($, quote, closing, ...more) =>
  seq(
    quote,
    repeat(choice($.escape, $.interpolation, part(/[^"\\#$]+/), part(/[#$]/), ...more)),
    part(closing),
  );

module.exports = grammar({
  name: "mesh",
  word: ($) => $.identifier,
  extras: ($) => [/[ \t\r]/, $.comment, $.block_comment],

  rules: {
    source_file: ($) => repeat($._item),

    _item: ($) =>
      choice(
        $._simple,
        $.annotated,
        $.definition,
        $.function,
        $.closure,
        $.block,
        $._else_if,
        "->",
        "=",
        $._newline,
      ),
    _newline: () => /\n/,

    // ---------------------------------------------------------------- definitions

    definition: ($) =>
      prec.right(
        1,
        seq(
          choice(...DEFINES),
          field("name", choice($.type, $.identifier)),
          repeat($._header),
          optional($._body),
        ),
      ),
    function: ($) =>
      prec.right(
        1,
        seq(
          choice("fn", "def"),
          choice(
            seq(
              field("name", choice($.identifier, named($, "not"))),
              choice(
                seq(optional($.type_parameters), $.parentheses, repeat($._header), optional($._body)),
                $._body,
              ),
            ),
            // `fn Some(n) -> n end` has no name.
            seq(field("name", $.type), $.parentheses, $._body),
          ),
        ),
      ),
    annotated: ($) =>
      seq(
        "@",
        field("annotation", $.identifier),
        optional($.parentheses),
        repeat($._newline),
        choice(
          $.annotated,
          seq(optional("pub"), choice($.definition, alias($.declared, $.function))),
          // The first word of a field, a variant or a handler.
          $.identifier,
          $.type,
          $.key,
          "call",
          "cast",
        ),
      ),
    // A declaration can have a return type without a parameter list: `fn pi -> Float`.
    declared: ($) =>
      prec.right(
        seq(
          choice("fn", "def"),
          field("name", $.identifier),
          repeat($._header),
          optional($._body),
        ),
      ),
    type_parameters: ($) => seq("<", repeat(choice($.type, $.identifier, ",")), ">"),
    _header: ($) => choice($._simple, "->"),
    _body: ($) => prec(1, choice($.block, $.value)),
    // Extends to the end of the line. Continuation lines of the expression become sibling nodes.
    value: ($) =>
      prec.right(
        seq("=", optional($._newline), repeat1(choice($._simple, $.closure, $.function, $.block))),
      ),

    closure: ($) =>
      seq(
        "fn",
        repeat($._newline),
        choice(prec(1, seq($.type, $.parentheses, lines($))), lines($)),
        choice($.block, seq("->", repeat($._item), "end")),
      ),
    block: ($) => seq("do", repeat($._item), "end"),
    // This construct has no `end` keyword.
    _else_if: ($) => prec(1, seq("else", "if", lines($), "do")),

    // ---------------------------------------------------------------- other constructs

    _simple: ($) =>
      choice(
        $.parentheses,
        $.brackets,
        $.braces,
        $.key,
        $.member,
        $.string,
        $.regex,
        $.atom,
        $.number,
        $.type,
        $.identifier,
        $.operator,
        ...plain,
        named($, "supervisor"),
      ),

    parentheses: ($) => seq("(", repeat($._item), ")"),
    brackets: ($) => seq("[", repeat($._item), "]"),
    braces: ($) => seq(choice("{", /%[ \t]*\{/), repeat($._item), "}"),

    // Keywords can be keys, and field names.
    key: ($) =>
      prec(
        2,
        choice(
          seq(
            choice(
              $.type,
              $.identifier,
              $.string,
              ...words.keywords.filter((word) => word !== "do").map((word) => named($, word)),
            ),
            ":",
          ),
          seq(choice(...words.fields.map((word) => named($, word))), "::"),
        ),
      ),
    // The colon is that of a bound on an associated type: `where C.Item: Display`.
    member: ($) =>
      prec.right(
        seq(".", repeat($._newline), choice($.identifier, seq($.type, optional(":")), "*")),
      ),

    // The last three quotes of a longer run close a heredoc.
    string: ($) => choice(text($, '"', '"'), text($, '"""', /""""*/, part('"'))),
    escape: () => part(/\\(u\{[0-9a-fA-F]{1,6}\}|.|\n)/),
    interpolation: ($) => seq(choice(part("${"), part("#{")), repeat($._item), "}"),

    regex: () => /~r\/([^\/\\]|\\.)*\/[A-Za-z]*/,
    atom: () => /:[a-z_][A-Za-z0-9_]*/,
    number: () =>
      /0[xX][0-9a-fA-F_]*|0[bB][01_]*|0[oO][0-7_]*|[0-9][0-9_]*(\.[0-9][0-9_]*)?([eE][+-]?[0-9][0-9_]*)?/,
    type: () => /[A-Z][A-Za-z0-9_]*/,
    identifier: () => /[a-z_\u{80}-\u{10ffff}][A-Za-z0-9_\u{80}-\u{10ffff}]*/u,
    operator: () => choice(/\|[0-9]+>/, ...words.operators),

    comment: () => token(choice(/#/, /#[^=\n][^\n]*/)),
    block_comment: ($) =>
      seq("#=", repeat(choice($.block_comment, part(/[^#=]+/), part(/[#=]/))), part("=#")),
  },
});
