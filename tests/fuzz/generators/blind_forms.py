"""Additional grammar for the *blind* programs of `random_state`, in the `state_forms` notation.

A blind program prints only Ints. Printing a collection would pass it to the runtime, which requires
the collection and all its contents to be boxed. In a blind program, `meshc.optimize.unboxing` can
use native Python collections at any depth.

There are two additional roles. `digest` computes an Int that depends on the entire state. `fixed`
is like `new`, but produces a constant where possible.
"""

OF_BLIND = """
[main]
3x let 'a :: $T = @new(); let 'b = @up('a); let 'c = @up('b); @see('c)
for 'i in 0..3 do let 'a :: $T = @new(); let 'b = @up('a, 'i); @see('b) end
for 'i in 0..3 do let 'a :: $T = @fixed(); let 'b = @up('a, 'i); @see('b) end
let 'a :: $T = List.reduce([3, 0, 1, 6, 1], @new(), fn ('t :: $T, 'i) -> @up('t, 'i) end); @see('a)
[tight]
3x let 'a :: $T = @new(); let 'b = @loop('a); @see('b); let 'c = @up('b); @see('c)
let 'a :: $T = Iter.reduce(0..15, @new(), fn ('t :: $T, 'i) -> @up('t, 'i) end); @see('a)
[see]
9x let 'i = @digest($s); println("${'i}")
[fixed]
@new()
[up]
List.reduce([1, 2], $s, fn 't, 'i -> let 'u = 'same('t); @up('u) end)
  fn 'same(s :: $T) -> $T = s
List.reduce([1, 2], $s, fn 't, 'i -> let ('u, 'j) = 'with('t, 'i); @up('u, 'j) end)
  fn 'with(s, n) = (s, n + 1)
[up!]
let 'o = [$s, @new()]; let 't = @up($s); for 'v in 'o do @see('v) end; 't
let 'o = %{1 => $s}; let 'v = Map.get('o, 1); let 't = @up('v); for {'k, \
'w} in 'o do @see('w) end; 't
let 'o = for 'i in 0..3 do @up($s, 'i) end; for 'v in 'o do @see('v) end; List.last('o)
let 'g = fn ('v :: $T) -> @up('v) end; let 'o = List.map([$s, $s], 'g); \
for 'w in 'o do @see('w) end; $s
let 't = @up($s); if 't == $s do @new() else 't end
List.reduce([1, 2], $s, fn 't, 'i -> let ('o, 'p) = 'two('t); let 'u = @up('p); @see('o); 'u end)
  fn 'two(s :: $T) = (s, s)

[digest Int]
$s
[fixed Int]
9x 1
9x 2
9x 5
[digest IntKey]
$s
[fixed IntKey]
9x 0
9x 1
9x 3
[digest String]
(if $s == "k1" do 1 else 2 end)
[fixed String]
9x "k0"
9x "k1"
[digest PairKey]
Tuple.first($s)
[digest StructKey]
($s.x * 2 + $s.y)
[digest VariantKey]
(if $s == Left do 1 else 2 end)

[fixed Map]
%{@fixed.A() => @fixed.B(), @fixed.A() => @fixed.B(), @fixed.A() => @fixed.B(), \
@fixed.A() => @fixed.B()}
[new Map]
@fixed()
9x Map.put(Map.put(%{}, @new.A(), @new.B()), @new.A(), @new.B())
[up Map]
9x let 'k = @new.A(); let 'v = Map.get_or($s, 'k, @new.B()); Map.put($s, 'k, @up.B('v))
Map.put($s, @new.A(), @fixed.B())
Map.from_list(Map.to_list($s))
Map.from_list(for {'k, 'v} in $s do ('k, @up.B('v)) end)
Map.from_list(List.zip(Map.keys($s), List.reverse(Map.values($s))))
Map.filter($s, fn _, 'v -> @test.B('v) end)
if Map.is_empty($s) do @new() else Map.delete($s, List.head(Map.keys($s))) end
List.reduce([1, 2], $s, fn 't, 'i -> 'put('t, @new.A(, 'i), @new.B(, 'i)) end)
  fn 'put(s :: $T, k :: $A, v :: $B) -> $T = Map.put(s, k, v)
[up! Map]
let 'o = Map.values($s); let 't = @up($s); for 'v in 'o do @see.B('v) end; 't
let 'o = Map.to_list($s); let 't = @up($s); let 'u = Map.from_list('o); @see('u); 't
List.reduce(Map.values($s), $s, fn 't, 'v -> Map.put(@up('t), @new.A(), 'v) end)
Map.merge_with($s, @up($s), fn 'v, _ -> @up.B('v) end)
[read Map]
(if $s == @new() do 1 else 2 end)
[digest Map]
List.reduce(Map.to_list($s), 1, fn ('m, ('k, \
'v)) -> ('m * 31 + @digest.A('k) * 7 + @digest.B('v)) % 9973 end)
List.reduce(Map.keys($s), 1, fn 'm, 'k -> let 'v = Map.get($s, 'k); \
('m * 31 + @digest.A('k) * 7 + @digest.B('v)) % 9973 end)
List.sum(for {'k, 'v} in $s do (@digest.A('k) + 1) * (@digest.B('v) + 1) % 9973 end)

[fixed Set]
Set.from_list([@fixed.A(), @fixed.A(), @fixed.A(), @fixed.A()])
[new Set]
@fixed()
[up Set]
4x Set.add($s, @new.A())
Set.intersection($s, @new())
Set.difference($s, @new())
Set.from_list(List.reverse(Set.to_list($s)))
[up! Set]
Set.difference(@up($s), $s)
List.reduce(Set.to_list($s), $s, fn 't, 'k -> Set.add('t, @other.A('k)) end)
[read Set]
Set.size(Set.intersection($s, @new()))
(if Set.is_subset(@new(), $s) or $s == @new() do 1 else 2 end)
[digest Set]
List.reduce(Set.to_list($s), 1, fn 'm, 'k -> ('m * 31 + @digest.A('k)) % 9973 end)
(Set.size($s) + List.sum(for 'k in $s do @digest.A('k) * 7 end))

[fixed List]
[@fixed.A(), @fixed.A(), @fixed.A(), @fixed.A()]
[new List]
2x @fixed()
List.append([], @new.A())
[up List]
9x List.append($s, @new.A())
4x if List.is_empty($s) do $s else List.set($s, List.length($s) - 1, @new.A()) end
List.take($s, @int)
List.take($s, 50)
List.filter($s, fn 'v -> @test.A('v) end)
(for 'v in $s do @up.A('v) end)
List.flatten([$s, @new()])
List.flatten(List.chunk($s, 2))
List.flatten(for 'v in $s do ['v, @new.A()] end)
List.flat_map($s, fn 'v -> if @test.A('v) do [] else [@up.A('v)] end end)
let ('a, 'b) = List.partition($s, fn 'v -> @test.A('v) end); 'b ++ 'a
let (_, 'b) = List.unzip(List.enumerate($s)); 'b
($s ++ (for 'i in 0..2 do @new.A(, 'i) end))
List.reduce([1, 2], $s, fn 't, 'i -> 't ++ @new(, 'i) end)
List.reduce([1, 2], $s, fn 't, 'i -> 'add('t, @new.A(, 'i)) end)
  fn 'add(s :: $T, v :: $A) -> $T = List.append(s, v)
'more($s, @new(), 2)
  fn 'more(s :: $T, t :: $T, n :: Int) -> $T do if n == 0 do s else 'more(@up(s) ++ t, t, \
n - 1) end end
[up! List]
let 'o = List.reverse($s); let 't = @up($s); @see('o); 't
let 'o = List.flatten([$s]); let 't = @up('o); @see($s); 't
let 'o = List.take($s, @int); let 't = @up($s); @see('o); 't
let 'o = List.take($s, 50); let 't = @up('o); @see($s); 't
let 'o = List.enumerate($s); let 't = @up($s); let (_, 'b) = List.unzip('o); @see('b); 't
let 'v :: $T = @new(); let 't = List.reduce([1, 2], $s, fn 'u, 'i -> @up('u) ++ 'v end); \
@see('v); 't
if List.is_empty($s) do $s else let 'v = List.last($s); let 't = @up($s); @see.A('v); 't end
[read List]
(if $s == @new() do 1 else 2 end)
if $s == [] do 0 else let 'v = List.last($s); @read.A('v) end
Option.unwrap_or(List.min(for 'v in $s do @read.A('v) end), 0)
Option.unwrap_or(List.max(List.map($s, fn 'v -> @read.A('v) end)), 0)
Option.unwrap_or(List.find_map($s, fn 'v -> if @test.A('v) do Some(@read.A('v)) else None end \
end), 0)
List.sum(List.take(List.sort(List.uniq(for 'v in $s do @read.A('v) end)), 2))
Map.get_or(List.frequencies(for 'v in $s do @read.A('v) % 3 end), 1, 0)
[digest List]
2x List.reduce($s, 1, fn 'm, 'v -> ('m * 31 + @digest.A('v)) % 9973 end)
List.sum(for 'i in 0..List.length($s) do let 'v = List.get($s, 'i); \
('i + 1) * (@digest.A('v) + 1) % 9973 end)
List.reduce(List.enumerate($s), 1, fn ('m, ('i, \
'v)) -> ('m + ('i + 1) * (@digest.A('v) + 1)) % 9973 end)

[digest Queue]
'drain($s, 1)
  fn 'drain(s :: $T, n :: Int) -> Int do case Queue.try_pop(s) do Some((v, rest)) -> 'drain(rest, \
(n * 31 + @digest.A(v)) % 9973); None -> n end end
[digest Struct]
(@digest.A($s.a) * 7 + @digest.B($s.b) * 3 + $s.c)
[digest Tuple]
case $s do ('a, 'b) -> @digest.A('a) * 7 + @digest.B('b) end
[digest Option]
case $s do Some('v) -> @digest.A('v) + 1; None -> 0 end
[digest Tree]
'total($s, 1)
  fn 'total(s :: $T, n :: Int) -> Int do case s do No$T -> n; At$T(l, k, v, r) -> ('total(l, \
n) * 31 + k * 7 + @digest.A(v) + 'total(r, n) * 3) % 9973 end end
"""
