"""The grammar of `random_state`: *forms*, which are templates of Mesh code with holes.

The heading `[role kind]` starts the forms of a role for one kind of type. `[role]` applies to all
kinds, and `[role!]` starts the forms that contain a hazard. A form is a single line in which `;`
separates statements. A prefix such as `3x` is its weight. The indented lines below a form are the
definitions that it needs. Each function among them has an Int named `n` in scope.

    $s             the state, of type $T, whose component types are $A and $B
    'x             a name that is local to this form
    @up(x)         a form of the role `up`, applied to the state `x`
    @up.A(x, i)    the same for the type $A; the form may use the Int `i`
    @int           an arbitrary Int
    @step          the name of a function of type `($T, Int) -> $T`
    $Ok $Err $Fail `Some`, the pattern `None` and the value `None`, or their Result equivalents
    $M $R          `Option` and `Option<$T>`, or their Result equivalents
    $W             a suffix that wraps a type in Option or Result

The roles are:

    new            creates a state
    up             updates a state
    pair           updates a state and returns `(Int, $T)`
    try            updates a state and returns $R
    option, result like `try`, with a fixed wrapper type
    read, test     compute an Int or a Bool from a state
    see            prints a state
    other          derives a key from another key
    main, tight    start a program; a `tight` program consists of a single `loop`
"""

OF_KINDS = """
[new Int]
@int
[up Int]
(($s * 3 + @int) % 101)
($s + 1)
[read Int]
$s
[new IntKey]
(@int % 4)
@int
[new String]
"k${@int % 4}"
"k1"
[new PairKey]
(@int % 2, "k${@int % 2}")
[new StructKey]
(Spot { x: @int % 2, y: @int % 2 })
[new VariantKey]
Left
(if @int % 2 == 0 do Left else Right end)
[other IntKey]
($s + 1)
[other String]
"${$s}x"
[other PairKey]
(Tuple.first($s) + 1, "k1")
[other StructKey]
%{$s | x: $s.x + 1}
[other VariantKey]
Right

[new Map]
Map.new()
%{}
3x %{@new.A() => @new.B(), @new.A() => @new.B()}
Map.from_list(for 'i in 0..16 do (@new.A(, 'i), @new.B(, 'i)) end)
[new! Map]
let 'v :: $B = @new.B(); Map.from_list(for 'i in 0..4 do (@new.A(, 'i), 'v) end)
[up Map]
4x Map.put($s, @new.A(), @new.B())
4x Map.update($s, @new.A(), @new.B(), fn 'v -> @up.B('v) end)
Map.delete($s, @new.A())
($s |> Map.delete(@new.A()) |> Map.put(@new.A(), @new.B()))
Map.put(@up($s), @new.A(), @new.B())
Map.merge($s, @new())
Map.map_values($s, fn 'v -> @up.B('v) end)
2x let 'k = @new.A(); let 'v = Map.get_or($s, 'k, @new.B()); Map.put($s, 'k, @up.B('v))
2x let 'k = @new.A(); case Map.find($s, 'k) do Some('v) -> Map.put($s, 'k, @up.B('v)); \
None -> Map.put($s, 'k, @new.B()) end
2x let 'k = @new.A(); let 'v = Map.get_or($s, 'k, @new.B()); if @test.B('v) do Map.put($s, 'k, \
@up.B('v)) else $s end
let 'k = @new.A(); case Map.find($s, 'k) do Some('v) when @test.B('v) -> Map.put($s, 'k, \
@up.B('v)); _ -> @up($s) end
let 'k = @new.A(); let 'v = Map.get_or($s, 'k, @new.B()); \
case @try.B('v) do $Ok('w) -> Map.put($s, 'k, 'w); $Err -> $s end
[up! Map]
2x let 'k = @new.A(); let 'v = Map.get_or($s, 'k, @new.B()); let 'w = @up.B('v); \
if @test.B('w) do Map.put($s, 'k, 'w) else $s end
let 'k = @new.A(); let 'v = Map.get_or($s, 'k, @new.B()); let 'w = Map.get_or($s, 'k, @new.B()); \
let 't = Map.put($s, 'k, @up.B('w)); @see.B('v); 't
let 'k = @new.A(); let 'v = Map.get_or($s, 'k, @new.B()); \
let 'w = if @test.B('v) do 'v else @new.B() end; let 'u = @up.B('w); @see.B('u); $s
let 'k = @new.A(); let 'v = Map.get_or($s, 'k, @new.B()); let 't = if @test.B('v) do Map.put($s, \
'k, @up.B('v)) else $s end; Map.put('t, @new.A(), 'v)
Map.put(Map.put($s, @new.A(), @new.B()), @new.A(), Map.get_or($s, @new.A(), @new.B()))
let 'v :: $T = @new(); let 'u = Map.merge($s, 'v); let 't = @up('u); @see('v); 't
let 'k :: $A = @new.A(); let 't = Map.put($s, 'k, @new.B()); Map.put('t, @other.A('k), @new.B())
let 'v = Map.get_or($s, @new.A(), @new.B()); let 't = @up($s); @see.B('v); 't
let 'v = Map.get_or($s, @new.A(), @new.B()); Map.put($s, @new.A(), @up.B('v))
let 'v :: $B = @new.B(); let 't = $s |> Map.put(@new.A(), 'v) |> Map.put(@new.A(), 'v); @up('t)
let 'v :: $B = @new.B(); List.reduce([0, 1, 0, 1], $s, fn 't, 'i -> Map.update('t, @new.A(, 'i), \
'v, fn 'w -> @up.B('w) end) end)
let 'v = Map.values($s); let 't = @up($s); println("${'v}"); 't
let 'v = Map.filter($s, fn _, _ -> true end); let 't = @up($s); @see('v); 't
let 'v = Map.merge($s, %{}); let 't = @up('v); @see($s); 't
Map.update($s, @new.A(), @new.B(), fn 'v -> let 'w = @up.B('v); @see($s); 'w end)
List.reduce(Map.keys($s), $s, fn 't, 'k -> Map.delete(@up('t), 'k) end)
let 'o = $s; List.reduce(Map.keys('o), $s, fn 't, 'k -> Map.delete(@up('t), 'k) end)
Iter.reduce($s, $s, fn 't, 'e -> let 'u = @up('t); println("${'e}"); 'u end)
for {'k, 'v} in $s do let 'w = @up.B('v); @see.B('w) end; $s
[read Map]
Map.size($s)
(if Map.has_key($s, @new.A()) do 1 else 2 end)
case Map.find($s, @new.A()) do Some('v) -> @read.B('v); None -> 0 end
2x List.sum(for {'k, 'v} in $s do @read.B('v) end)
[try Map]
let 'k = @new.A(); if Map.has_key($s, 'k) do $Fail else $Ok(Map.put($s, 'k, @new.B())) end
let 'k = @new.A(); let 'v = Map.get_or($s, 'k, @new.B()); $Ok(Map.put($s, 'k, @try.B('v)?))

[new Set]
2x Set.new()
2x Set.from_list([@new.A(), @new.A()])
Set.from_list(for 'i in 0..16 do @new.A(, 'i) end)
[up Set]
4x Set.add($s, @new.A())
2x Set.remove($s, @new.A())
Set.add(@up($s), @new.A())
Set.union($s, @new())
3x let 'k = @new.A(); if Set.contains($s, 'k) do Set.remove($s, 'k) else Set.add($s, 'k) end
[up! Set]
let 'k :: $A = @new.A(); let 't = Set.add($s, 'k); Set.add('t, @other.A('k))
Iter.reduce($s, $s, fn 't, 'k -> Set.remove(@up('t), 'k) end)
Set.union(@up($s), $s)
let 'v = Set.to_list($s); let 't = @up($s); println("${'v}"); 't
let 'v = Iter.from($s); Iter.reduce('v, @up($s), fn 't, 'k -> Set.remove('t, 'k) end)
[read Set]
2x Set.size($s)
(if Set.contains($s, @new.A()) do 1 else 2 end)

[new List]
[]
2x [@new.A(), @new.A()]
(for 'i in 0..4 do @new.A(, 'i) end)
[new! List]
3x List.repeat(@new.A(), 3)
let 'v :: $A = @new.A(); for 'i in 0..3 do 'v end
[up List]
3x List.append($s, @new.A())
2x (@new.A() :: $s)
($s ++ [@new.A()])
([@new.A()] ++ $s)
List.append(@up($s), @new.A())
List.reverse($s)
List.drop($s, 1)
List.slice($s, @int % 2, @int)
List.sort_by($s, fn 'v -> @read.A('v) end)
case List.min_by($s, fn 'v -> @read.A('v) end) do Some('v) -> List.append($s, @up.A('v)); \
None -> $s end
Map.get_or(List.group_by($s, fn 'v -> @read.A('v) % 2 end), 1, [])
(@new.A() :: List.drop($s, 2))
List.append(List.drop($s, 2), @new.A())
List.map($s, fn 'v -> @up.A('v) end)
3x if List.is_empty($s) do [@new.A()] else List.set($s, @int % List.length($s), @new.A()) end
3x if List.length($s) < 2 do List.append($s, @new.A()) else let 'v = List.get($s, 1); \
List.set($s, 1, @up.A('v)) end
2x case $s do [] -> [@new.A()]; 'v :: 'r -> @up.A('v) :: 'r end
case $s do [] -> [@new.A()]; _ :: 'r -> @up('r) end
2x 'skip($s, @int % 3)
  fn 'skip(s :: $T, n :: Int) -> $T do case s do _ :: _ :: rest when n > 1 -> 'skip(rest, n - 2); \
x :: rest when n > 0 and @test.A(x) -> 'skip(rest, n - 1); _ -> @up(s) end end
List.take($s, 3)
[up! List]
let 'o = $s; List.reduce('o, $s, fn 't, 'v -> List.append('t, 'v) end)
let 'o = $s; $s ++ (for 'i in 0..3 when List.length('o) % 2 == 'i % 2 do @new.A(, 'i) end)
let 'r = 'skip($s, @int % 3); let 't = @up('r); @see($s); 't
  fn 'skip(s :: $T, n :: Int) -> $T do case s do _ :: _ :: rest when n > 1 -> 'skip(rest, n - 2); \
_ :: rest when n > 0 -> 'skip(rest, n - 1); _ -> s end end
(@up($s) ++ $s)
($s ++ @up($s))
if List.length($s) < 2 do $s else $s |> List.set(0, List.get($s, 1)) |> List.set(1, List.get($s, \
0)) end
case $s do [] -> $s; 'v :: 'r -> let 't = @up($s); @see.A('v); @see('r); 't end
case $s do [] -> $s; _ :: 'r -> let 't = @up('r); @see($s); 't end
case $s do [] -> $s; 'v :: _ -> List.append($s, @up.A('v)) end
let 'r = List.drop($s, @int % 2); let 't = @up($s); @see('r); 't
let 'r = List.take($s, 9); let 't = @up('r); @see($s); 't
let 'v = List.find($s, fn _ -> true end); let 't = @up($s); println("${'v}"); 't
List.reduce($s, $s, fn 't, 'v -> let 'u = @up('t); @see.A('v); 'u end)
'walk($s, $s, @int)
  fn 'walk(xs :: $T, s :: $T, n :: Int) -> $T do case xs do [] -> s; x :: rest -> @see.A(x); \
'walk(rest, @up(s), n + 1) end end
[read List]
List.length($s)
case List.at($s, @int % 3) do Some('v) -> @read.A('v); None -> 0 end
2x List.reduce($s, 1, fn 'm, 'v -> ('m * 3 + @read.A('v)) % 101 end)
List.count($s, fn 'v -> @test.A('v) end)
[try List]
case $s do [] -> $Fail; 'v :: 'r -> $Ok(@try.A('v)? :: 'r) end
[pair List]
case $s do [] -> (0, $s); 'v :: 'r -> (@read.A('v), 'r) end

[new Queue]
Queue.new()
(Queue.new() |> Queue.push(@new.A()) |> Queue.push(@new.A()))
[up Queue]
3x Queue.push($s, @new.A())
case Queue.try_pop($s) do Some(('v, 'r)) -> Queue.push('r, @up.A('v)); None -> Queue.push($s, \
@new.A()) end
if Queue.is_empty($s) do $s else let (_, 'r) = Queue.pop($s); @up('r) end
[up! Queue]
case Queue.try_pop($s) do Some(('v, 'r)) -> let 't = @up($s); @see('r); @see.A('v); 't; \
None -> $s end
[read Queue]
Queue.size($s)
if Queue.is_empty($s) do 0 else let 'v = Queue.peek($s); @read.A('v) end

[new Struct]
($T { a: @new.A(), b: @new.B(), c: @int })
[new! Struct]
let 'a :: $A = @new.A(); let 't = $T { a: 'a, b: @new.B(), c: 0 }; let 'u = @up('t); @see.A('a); 'u
[up Struct]
3x %{$s | a: @up.A($s.a)}
2x %{$s | b: @up.B($s.b), c: $s.c + 1}
%{$s | c: @read.A($s.a), b: @up.B($s.b), a: @up.A($s.a)}
%{@up($s) | c: @int}
%{$s | a: @new.A()}
($T { a: @up.A($s.a), b: $s.b, c: $s.c + 1 })
let $T { a: 'a, b: 'b, c: 'c } = $s; $T { b: @up.B('b, 'c), a: 'a, c: 'c + 1 }
let ('i, 'a) = @pair.A($s.a); %{$s | a: 'a, c: 'i}
let 't = Twin$T { a: $s.a, b: $s.b, c: 1 }; let 'u = %{'t | a: @up.A('t.a)}; $T { a: 'u.a, \
b: 'u.b, c: 'u.c }
[up! Struct]
%{$s | a: @up.A($s.a), c: @read.A($s.a)}
%{$s | c: $s.c + 1, b: @up.B($s.b, $s.c)}
%{@up($s) | a: $s.a}
let 'a = $s.a; let 't = @up($s); @see.A('a); 't
let 't = @up($s); @see.B($s.b); %{'t | c: $s.c}
let 'a = @up.A($s.a); @see($s); %{$s | a: 'a}
let 'u = %{$s | c: 0}; let 't = @up('u); @see.A($s.a); 't
let 'u = Twin$T { a: $s.a, b: $s.b, c: 1 }; let 't = @up($s); println("${'u}"); 't
let 'a = 'part($s); let 't = @up($s); @see.A('a); 't
  fn 'part(s :: $T) -> $A = s.a
let 'a = 'part($s); let 'b = @up.A('a); @see.A('b); $s
  fn 'part(s :: $T) -> $A = s.a
[read Struct]
@read.A($s.a)
(@read.A($s.a) + @read.B($s.b) + $s.c)
[try Struct]
$Ok(%{$s | b: @up.B($s.b), a: @try.A($s.a)?})
[pair Struct]
($s.c, %{$s | c: $s.c + 1, a: @up.A($s.a)})

[new Tuple]
(@new.A(), @new.B())
[up Tuple]
let ('a, 'b) = $s; (@up.A('a), 'b)
case $s do ('a, 'b) -> (@up.A('a), @up.B('b)) end
'both($s, @int)
  fn 'both((a, b) :: $T, n :: Int) -> $T = (a, @up.B(b))
let ('a, 'b) = $s; 'loop('a, 'b, 3)
  fn 'loop(a :: $A, b :: $B, n :: Int) -> $T do if n == 0 do (a, b) else 'loop(@up.A(a), \
@up.B(b), n - 1) end end
[up! Tuple]
let ('a, _) = $s; let 't = @up($s); @see.A('a); 't
case $s do ('a, 'b) as 'w -> let 't = (@up.A('a), 'b); @see('w); 't end
[read Tuple]
case $s do ('a, 'b) -> @read.A('a) + @read.B('b) end

[new Option]
None
3x Some(@new.A())
[up Option]
3x case $s do Some('v) -> Some(@up.A('v)); None -> Some(@new.A()) end
Option.map($s, fn 'v -> @up.A('v) end)
Option.and_then($s, fn 'v -> @option.A('v) end)
let 'v = Option.unwrap_or($s, @new.A()); Some(@up.A('v))
[up! Option]
case $s do Some('v) -> let 'w = @up.A('v); @see.A('w); $s; None -> Some(@new.A()) end
let 'v = Option.unwrap_or($s, @new.A()); let 't = @up($s); @see.A('v); 't
[read Option]
case $s do Some('v) -> @read.A('v); None -> 0 end

[new Tree]
No$T
2x At$T(At$T(No$T, 2, @new.A(), No$T), 4, @new.A(), No$T)
[new! Tree]
let 't = At$T(No$T, 3, @new.A(), No$T); At$T('t, 3, @new.A(), 't)
[up Tree]
3x 'insert($s, @int % 7)
  fn 'insert(s :: $T, n :: Int) -> $T do case s do No$T -> At$T(No$T, n, @new.A(), No$T); At$T(l, \
k, v, r) when n < k -> At$T('insert(l, n), k, v, r); At$T(l, k, v, r) -> if n > k do At$T(l, k, \
v, 'insert(r, n)) else At$T(l, k, @up.A(v), r) end end end
2x merge$T($s, At$T(No$T, @int, @new.A(), No$T))
case $s do No$T -> @new(); At$T('l, _, _, 'r) -> merge$T('l, 'r) end
case $s do No$T -> @new(); At$T('l, 'k, 'v, 'r) -> At$T('r, 'k + 1, 'v, @up('l)) end
case $s do At$T(At$T('a, 'j, 'w, 'b), 'k, 'v, 'c) -> At$T('a, 'j, 'w, At$T('b, 'k, 'v, 'c)); \
't -> @up('t) end
'mirror($s, @int)
  fn 'mirror(No$T, n) = No$T
  fn 'mirror(At$T(l, k, v, r), n) = At$T('mirror(r, n), k, @up.A(v), 'mirror(l, n + 1))
[up! Tree]
let 't = At$T($s, 3, @new.A(), $s); @up('t)
merge$T($s, $s)
case $s do No$T -> @new(); At$T('l, 'k, 'v, _) -> At$T(@up('l), 'k, 'v, 'l) end
case $s do No$T -> @new(); At$T('l, 'k, 'v, _) as 'w -> At$T('l, 'k + 1, 'v, 'w) end
case $s do No$T -> @new(); At$T('l, _, _, _) -> let 't = @up($s); @see('l); 't end
[read Tree]
case $s do No$T -> 0; At$T(_, 'k, _, _) -> 'k end
2x 'total($s, 1)
  fn 'total(s :: $T, n :: Int) -> Int do case s do No$T -> n; At$T(l, k, v, r) -> ('total(l, \
n) * 2 + k + @read.A(v) + 'total(r, n)) % 101 end end
"""

OF_ALL = """
[main]
3x let 'a :: $T = @new(); let 'b = @up('a); let 'c = @up('b); println("${'c}")
let 'a :: $T = @new(); let 'a = @up('a); @see('a); let 'a = @up('a); @see('a)
for 'i in 0..3 do let 'a :: $T = @new(); let 'b = @up('a, 'i); println("${'b}") end
let 'a :: $T = List.reduce([3, 0, 1, 6, 1], @new(), fn ('t :: $T, 'i) -> @up('t, 'i) end); \
println("${'a}")
let 'a :: $T = Iter.reduce(0..15, @new(), fn ('t :: $T, 'i) -> @up('t, 'i) end); @see('a)
for 'i in 0..4 do let 'a :: $T = @new(); let 'b :: $R = @try('a, 'i); println("${'b}") end
[tight]
3x let 'a :: $T = @new(); let 'b = @loop('a); let 'i = @read('b); let 'c = @up('b); \
println("${'i} ${'c}")
let 'a :: $T = Iter.reduce(0..15, @new(), fn ('t :: $T, 'i) -> @up('t, 'i) end); println("${'a}")
[loop]
List.reduce([3, 0, 1, 6, 1], $s, fn 't, 'i -> if @test('t, 'i) do @up('t, 'i) else @up('t, \
'i) end end)
'loop($s, 15)
  fn 'loop(s :: $T, n :: Int) -> $T do if n == 0 do s else 'loop(@up(s), n - 1) end end
'loop($s, 6)
  fn 'loop(s :: $T, n :: Int) -> $T do if n == 0 do s else let t = @up(s); \
if @test(t) do 'loop(t, n - 1) else 'loop(@up(t), n - 1) end end end
'each([2, 0, 5, 1, 2], $s)
  fn 'each(xs :: List<Int>, s :: $T) -> $T do case xs do [] -> s; \
n :: rest when @test(s) -> 'each(rest, @up(s)); n :: rest -> 'each(rest, @up(s)) end end
[loop List]
'work($s, 9)
  fn 'work(s :: $T, n :: Int) -> $T do case s do [] -> s; _ when n == 0 -> s; \
x :: rest -> if @test.A(x) do 'work(rest, n - 1) else 'work(@up(rest), n - 1) end end end
[loop Queue]
'work($s, 9)
  fn 'work(s :: $T, n :: Int) -> $T do if n == 0 or Queue.is_empty(s) do s else let (x, \
rest) = Queue.pop(s); @see.A(x); 'work(@up(rest), n - 1) end end
[loop!]
2x let 'b = @loop($s); @see('b); $s
'loop($s, 6)
  fn 'loop(s :: $T, n :: Int) -> $T do let t = @up(s); if n == 0 do s else 'loop(t, n - 1) end end
'loop($s, 0, 6)
  fn 'loop(s :: $T, m :: Int, n :: Int) -> $T do if n == 0 do println("${m}"); \
s else 'loop(@up(s), m + @read(s), n - 1) end end
[see]
println("${$s}")
let 'i = @read($s); println("${'i}")
[new]
@step(@new(), @int)
List.reduce([1, 2, 5], @new(), fn ('t :: $T, 'i) -> @up('t, 'i) end)
[new!]
let 't = @up('top); @see('top); 't
  let 'top :: $T = @new()
let 't = @step('get(), @int); @see('t); 'get()
  let 'top :: $T = @new()
  fn 'get() = 'top
let 'a :: $T = @new(); let 'g = fn () -> 'a end; let 't = @step('g(), 1); @see('t); 'g()
[test]
4x (@read($s) + @int) % 3 == 0
2x @int % 3 == 1
List.any([1, 2], fn 'i -> (@read($s, 'i) + 'i) % 5 == 0 end)
List.all([1, 2], fn 'i -> @read($s, 'i) > 'i end)
Iter.any(0..2, fn 'i -> @read($s, 'i) == 'i end)
[read]
List.count([0, 1, 2], fn 'i -> @test($s, 'i) end)
let 'j = List.find([1, 2, 3], fn 'i -> 'say('i) and @test($s, 'i) end); Option.unwrap_or('j, 0)
  fn 'say(n :: Int) -> Bool do println("${n}"); true end
case List.find_index([1, 2, 3], fn 'i -> @test($s, 'i) end) do Some('j) -> 'j; None -> 5 end
List.sum(List.filter_map([0, 1, 2], fn 'i -> if @test($s, 'i) do None else Some('i) end end))
List.sum(for 'i in 0..3 when @test($s, 'i) do 'i end)
[read!]
let 't = @up($s); @read('t)
List.count([0, 1, 2], fn 'i -> let 't = @up($s, 'i); @test('t) end)
case @try($s) do $Ok(_) -> 1; $Err -> 0 end

[up]
2x let 't = @up($s); @up('t)
let 't = $s; let 't = @up('t); let 'i = @read('t); @up('t, 'i)
2x ($s |> @step(@int) |> @step(@int))
@step($s, @read($s))
@step(if @test($s) do $s else @up($s) end, @int)
@step($s, if @test($s) do 1 else @int end)
if @test($s) do @up($s) else @up($s) end
if @test($s) do return $s end; @up($s)
3x let ('i, 't) = @pair($s); println("${'i}"); @up('t, 'i)
4x case @try($s) do $Ok('t) -> 't; $Err -> @new() end
case @result($s) do Ok('t) -> @up('t); Err('e) -> println('e); @new() end
$M.unwrap_or(@try($s), @new())
2x List.reduce([@int, 1, 2], $s, fn 't, 'i -> @up('t, 'i) end)
Iter.reduce(0..(@int % 4), $s, fn 't, 'i -> @up('t, 'i) end)
List.reduce([@int, 3], @up($s), @step)
([1, 2, 3] |> List.filter(fn 'i -> 'i != @int end) |> List.reduce($s, fn 't, 'i -> @up('t, 'i) end))
2x 'loop($s, 3)
  fn 'loop(s :: $T, n :: Int) -> $T when n <= 0 = s
  fn 'loop(s :: $T, n :: Int) -> $T = 'loop(@up(s), n - 1)
'loop(4, $s)
  fn 'loop(n :: Int, s :: $T) -> $T do if n == 0 do s else let t = @up(s); \
if @test(t) do t else 'loop(n - 1, t) end end end
2x 'each([@int, 4, 1], $s)
  fn 'each(xs :: List<Int>, s :: $T) -> $T do case xs do [] -> s; \
n :: rest when @test(s) -> 'each(rest, s); n :: rest -> 'each(rest, @up(s)) end end
'deep($s, 2)
  fn 'deep(s :: $T, n :: Int) -> $T do if n == 0 do s else let t = 'deep('deep(s, n - 1), n - 1); \
@up(t) end end
'ping($s, 2)
  fn 'ping(s :: $T, n :: Int) -> $T do if n == 0 do s else 'pong(n, @up(s)) end end
  fn 'pong(n :: Int, t :: $T) -> $T = 'ping(@up(t), n - 1)
'swap($s, @new(), 3)
  fn 'swap(s :: $T, t :: $T, n :: Int) -> $T do if n == 0 do @see(s); t else 'swap(t, @up(s), \
n - 1) end end
case 'nested($s, @int) do $Ok(Some('t)) -> 't; $Ok(None) -> println("inner"); @new(); \
$Err -> @new() end
  fn 'nested(s :: $T, n :: Int) -> Option<$T>$W do if @test(s) do $Fail else $Ok(@option(s)) end end
case 'nested($s, @int) do $Ok(Ok('t)) -> 't; $Ok(Err('e)) -> println('e); @new(); $Err -> @new() end
  fn 'nested(s :: $T, n :: Int) -> Result<$T, String>$W do let t = @try(s)?; $Ok(@result(t)) end
case 'either($s, @int) do Ok('t) -> 't; Err('t) -> @up('t) end
  fn 'either(s :: $T, n :: Int) -> Result<$T, $T> do if @test(s) do Err(s) else Ok(@up(s)) end end
2x case 'checked($s, @int) do $Ok('t) -> 't; $Err -> $s end
  fn 'checked(s :: $T, n :: Int) -> $R do if @test(s) do $Fail else $Ok(@up(s)) end end
let 'p = @pair($s); case 'p do (_, 'o) when @test('o) -> @up('o); _ -> case 'p do (_, \
't) -> 't end end
let 'o = $s; if @test('o) do @up('o) else @up($s) end
[up!]
2x let 'p = @pair($s); case 'p do (_, 'o) -> let 'w = @up('o); \
if @test('w) do 'w else case 'p do (_, 't) -> 't end end end
let 'o = $s; let 'w = @up('o); if @test('w) do 'w else @up($s) end
3x let 't = @up($s); @see($s); 't
let 't = @up($s); @see('t); @up($s)
let 't = @up($s); if @test('t) do 't else $s end
let 't = @up($s); println("${'t == $s}"); 't
let 'o = $s; let 't = @up($s); @see('o); 't
let 'o = if @test($s) do @new() else $s end; let 't = @step('o, @int); @see($s); 't
let ('o, 't) = ($s, @up($s)); @see('o); 't
let ('t, 'o) = (@up($s), $s); @see('o); 't
@step(@up($s), @read($s))
let 'o = [$s]; let 't = @up($s); println("${'o}"); 't
let 'o = Some((1, $s)); let 't = @up($s); println("${'o}"); 't
let 'o = Map.put(%{}, 1, $s); let 'v = Map.get('o, 1); let 't = @up('v); println("${'o}"); 't
let 'o = 'Box { a: $s }; let 't = @up($s); @see('o.a); 't
  struct 'Box do a :: $T end
let 'g = fn () -> @see($s) end; let 't = @up($s); 'g(); 't
let 'g = fn ('i :: Int) -> @up($s, 'i) end; let 'o = 'g(1); let 't = 'g(2); @see('o); 't
let 'g = 'later($s); let 't = @up($s); println("${'g()}"); 't
  fn 'later(s) = fn () -> s end
let 'o = 'same($s); let 't = @up($s); @see('o); 't
  fn 'same(s) = s
let ('o, 'p) = 'two($s); let 't = @up('p); @see('o); 't
  fn 'two(s) = (s, s)
2x 'twice($s, $s, @int)
  fn 'twice(s :: $T, o :: $T, n :: Int) -> $T do let t = @up(s); @see(o); t end
'second($s, @up($s), 1)
  fn 'second(o :: $T, s :: $T, n :: Int) -> $T do @see(o); s end
'swap($s, $s, 3)
  fn 'swap(s :: $T, t :: $T, n :: Int) -> $T do if n == 0 do @see(s); t else 'swap(t, @up(s), \
n - 1) end end
'lag(@new(), $s, 3)
  fn 'lag(o :: $T, s :: $T, n :: Int) -> $T do if n == 0 do @see(o); s else 'lag(s, @up(s), \
n - 1) end end
'keep($s, [], 3)
  fn 'keep(s :: $T, old :: List<$T>, n :: Int) -> $T do if n == 0 do println("${old}"); \
s else 'keep(@up(s), s :: old, n - 1) end end
'back($s, 2)
  fn 'back(s :: $T, n :: Int) -> $T do if n == 0 do s else let t = 'back(@up(s), n - 1); @see(s); \
t end end
let 'o = for 'i in 0..3 do @up($s, 'i) end; println("${'o}"); List.head('o)
let 'o = List.filter_map([0, 1, 2], fn 'i -> @option($s, 'i) end); println("${'o}"); @new()
Option.unwrap_or(List.find_map([0, 1, 2], fn 'i -> @option($s, 'i) end), @new())
List.reduce([1, 2, 3], $s, fn 't, 'i -> @see($s); @up('t, 'i) end)
Iter.reduce(Iter.map(0..3, fn 'i -> @read($s, 'i) end), $s, fn 't, 'j -> @up('t, 'j) end)
([1, 2, 3] |> List.map(fn 'i -> @read($s, 'i) end) |> List.reduce($s, fn 't, 'j -> @up('t, 'j) end))
let 'g = 'change; let 't = 'g($s, 1); @see($s); 'change('t, 2)
  fn 'change(s :: $T, n :: Int) -> $T do @up(s) end
'apply(@step, $s, @int)
  fn 'apply(f :: Fun($T, Int) -> $T, s :: $T, n :: Int) -> $T do let t = f(s, n); @see(s); t end
case @up($s) do 't when @test('t) -> 't; _ -> $s end
4x case @try($s) do $Ok('t) -> 't; $Err -> $s end
2x $M.unwrap_or(@try($s), $s)
3x 'retry($s, 4)
  fn 'retry(s :: $T, n :: Int) -> $T do if n == 0 do s else case @try(s) do $Ok(t) -> 'retry(t, \
n - 1); $Err -> 'retry(s, n - 1) end end end

[pair]
(@read($s), @up($s))
let 't = @up($s); (@read('t), 't)
let ('i, 't) = @pair($s); let ('j, 'u) = @pair('t); ('i + 'j, 'u)
List.reduce([1, 2], (0, $s), fn (('m, 't), 'i) -> let ('j, 'u) = @pair('t, 'i); ('m + 'j, 'u) end)
[pair!]
let 't = @up($s); (@read($s), 't)

[try]
2x if @test($s) do $Fail else $Ok(@up($s)) end
3x let 't = @up($s); if @test('t) do $Fail else $Ok('t) end
if @test($s) do return $Fail end; @try($s)
2x let 't = @try($s)?; @try('t)
let 't = @up($s); @try('t)
$Ok(@step(@try($s)?, @int))
$M.map(@try($s), fn 't -> @up('t) end)
(@try($s) |> $M.and_then(fn 't -> @try('t) end))
case @try($s) do $Ok('t) when @test('t) -> $Ok(@up('t)); 'other -> 'other end
List.reduce([1, 2], $Ok($s), fn 'r, 'i -> $M.and_then('r, fn 't -> @try('t, 'i) end) end)
'loop($s, 2)
  fn 'loop(s :: $T, n :: Int) -> $R do if n == 0 do $Ok(s) else 'loop(@try(s)?, n - 1) end end
let ('i, 't) = 'take($s, @int)?; $Ok(@up('t, 'i))
  fn 'take(s :: $T, n :: Int) -> (Int, $T)$W do if @test(s) do $Fail else $Ok(@pair(s)) end end
$Ok(@step(@up($s), 'number(@int)?))
  fn 'number(n :: Int) -> Int$W do if n % 3 == 1 do $Fail else $Ok(n % 2) end end
let 't = @up($s); println("${'text(@int)?}"); $Ok('t)
  fn 'text(n :: Int) -> String$W do case n % 3 do 0 -> $Ok(""); 1 -> $Fail; _ -> $Ok("e1") end end
let 'r = 'wrap(@try($s), @int)?; println("unwrapped"); 'r
  fn 'wrap(x, n) do if n % 4 == 1 do $Fail else $Ok(x) end end
[try!]
case @try($s) do $Ok('t) -> $Ok('t); $Err -> @try($s) end
let 't = @try($s)?; @see($s); $Ok('t)
let 'r = @try($s); let 't = 'r?; let 'u = @up('t); println("${'r}"); $Ok('u)
let 'g = 'attempt; println("${'g($s, 2)}"); 'attempt($s, @int)
  fn 'attempt(s :: $T, n :: Int) -> $R do @try(s) end
[option]
2x Result.ok(@result($s))
[result]
2x Option.ok_or(@option($s), "none")
Result.map_err(@result($s), fn 'e -> 'e <> "!" end)
"""

# The definitions that each kind of type needs. Those that a program does not use are omitted.
KEY_DEFINITIONS = ["struct Spot do x :: Int; y :: Int end", "type Side do Left; Right end"]

DEFINITIONS = {
    "Struct": [
        "struct $T do a :: $A; b :: $B; c :: Int end",
        "struct Twin$T do a :: $A; b :: $B; c :: Int end",
    ],
    "Tree": [
        "type $T do No$T; At$T($T, Int, $A, $T) end",
        "fn merge$T(s :: $T, t :: $T) -> $T do case (s, t) do (No$T, _) -> t; (_, No$T) -> s; "
        "(At$T(l, k, v, r), At$T(a, j, w, b)) -> "
        "if k <= j do At$T(merge$T(r, t), k, v, l) else At$T(merge$T(b, s), j, w, a) end end end",
    ],
}
