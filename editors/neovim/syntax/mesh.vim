" Generated from the lexer tables by tests.editors.generators.vim.
if exists("b:current_syntax")
  finish
endif
syntax case match
syntax match meshType +\<\u\w*\>+
syntax match meshBuiltIn +\<\%(Int\|Float\|String\|Bool\|Unit\|Pid\|Option\|Result\|List\|Map\|Set\|Queue\|Json\)\>+
syntax match meshVariant +\<\%(Some\|None\|Ok\|Err\)\>+
syntax match meshControl +\<\%(if\|case\|match\|while\|for\|else\|when\|do\|end\|return\|import\|break\|continue\)\>+
syntax match meshDeclaration +\<\%(actor\|call\|cast\|def\|fn\|impl\|interface\|json\|let\|module\|pub\|service\|struct\|supervisor\|type\)\>+
syntax match meshOperator +\<\%(and\|or\|not\|in\|where\|spawn\|send\|receive\|self\|terminate\|after\)\>+
syntax match meshConstant +\<\%(true\|false\|nil\)\>+
syntax match meshControl +^\s*\zsfrom\ze\s\+\u+
syntax match meshControl +\<as\ze\s\+\u+
syntax match meshOperator +\%(\<receive\s\+\)\@<=matching+
syntax match meshOperator +\%(\<spawn\s\+\)\@<=grouped+
syntax match meshDeclaration +\<watch\ze\s\+\u+
syntax match meshDeclaration +\%(:: \)\@<=\<\%(borrow\|consume\)\>\ze \+[A-Z(]+
syntax match meshDeclaration +\<deriving\ze\s*(+
syntax match meshDeclaration +^\s*\zs\%(test\|describe\)\ze\s*(.*)\s*do\>+
syntax match meshDeclaration +^\s*\zs\%(setup\|teardown\)\ze\s\+do\>+
syntax match meshKey +\<\%(actor\|after\|case\|for\|import\|in\|interface\|match\|module\|service\|struct\|type\|when\)\>\ze\s*::+
syntax match meshKey +\<[a-z_]\w*\ze:\%(\s\|$\)+
syntax match meshFunction +\%(\<\%(fn\|def\)\s\+\)\@<=[a-z_]\w*\ze\%(\s*[(<=]\|\s\+do\>\)+
syntax match meshMember +\.\@1<!\.[a-z_]\w*+
syntax match meshAtom +:\@1<!:[a-z_]\w*+
syntax match meshNumber +\<\d[0-9_]*\%(\.\d[0-9_]*\)\=\%([eE][+-]\=\d\+\)\=+
syntax match meshNumber +\<0\%([xX][0-9a-fA-F_]*\|[bB][01_]*\|[oO][0-7_]*\)+
syntax match meshAnnotation +@\w\++
syntax match meshRegex +\~r/\%([^/\\]\|\\.\)*/\a*+
syntax match meshComment +#=\@!.*+
syntax match meshDocumentation +##.*+
syntax region meshBlockComment start=+#=+ end=+=#+ contains=meshBlockComment
syntax region meshBraces start=+{+ end=+}+ transparent contains=TOP
syntax match meshEscape +\\u{\x\{1,6}}\|\\.+ contained
syntax region meshHole matchgroup=meshHoleEdge start=+[#$]{+ end=+}+ contained contains=TOP
syntax region meshString start=+"+ end=+"+ contains=meshEscape,meshHole
syntax region meshText start=+"""+ end=+"\{3,}+ contains=meshEscape,meshHole
syntax sync fromstart
highlight default link meshComment Comment
highlight default link meshBlockComment Comment
highlight default link meshDocumentation SpecialComment
highlight default link meshString String
highlight default link meshText String
highlight default link meshEscape SpecialChar
highlight default link meshHoleEdge Special
highlight default link meshRegex String
highlight default link meshAtom Constant
highlight default link meshNumber Number
highlight default link meshAnnotation PreProc
highlight default link meshControl Statement
highlight default link meshDeclaration Keyword
highlight default link meshOperator Operator
highlight default link meshConstant Boolean
highlight default link meshBuiltIn Type
highlight default link meshVariant Constant
highlight default link meshType Type
highlight default link meshFunction Function
let b:current_syntax = "mesh"
