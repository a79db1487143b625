; Generated from the lexer tables by tests.editors.generators.treesitter.
(identifier) @variable
(type) @type
((type) @type.builtin (#any-of? @type.builtin "Int" "Float" "String" "Bool" "Unit" "Pid" "Option" "Result" "List" "Map" "Set" "Queue" "Json"))
((type) @constructor (#any-of? @constructor "Some" "None" "Ok" "Err"))
(function name: (identifier) @function)
(definition name: (identifier) @function)
(member (identifier) @property)
((member (identifier) @function.call) . (parentheses))
(key (identifier) @property)
(annotated annotation: (identifier) @attribute)
(atom) @string.special.symbol
(number) @number
(regex) @string.regexp
(string) @string
(escape) @string.escape
(interpolation) @embedded
(interpolation ["${" "#{" "}"] @punctuation.special)
["if" "case" "match" "while" "for" "else" "when" "do" "end" "return" "import" "break" "continue" "actor" "call" "cast" "def" "fn" "impl" "interface" "json" "let" "module" "pub" "service" "struct" "supervisor" "type"] @keyword
["and" "or" "not" "in" "where" "spawn" "send" "receive" "self" "terminate" "after"] @keyword.operator
["true" "false" "nil"] @constant.builtin
((identifier) @keyword . (parentheses) . (block) (#any-of? @keyword "test" "describe" "setup" "teardown"))
((identifier) @keyword . (block) (#any-of? @keyword "setup" "teardown"))
((identifier) @keyword . (identifier) . (block) (#any-of? @keyword "child"))
((identifier) @keyword . (parentheses) (#any-of? @keyword "deriving"))
((identifier) @keyword . (type) (#any-of? @keyword "from" "as" "watch" "borrow" "consume"))
((identifier) @keyword . (identifier) (#any-of? @keyword "as"))
((annotated (identifier) @keyword .) . (type) (#eq? @keyword "watch"))
("receive" . (identifier) @keyword.operator (#eq? @keyword.operator "matching"))
("spawn" . (identifier) @keyword.operator (#eq? @keyword.operator "grouped"))
(comment) @comment
(block_comment) @comment
