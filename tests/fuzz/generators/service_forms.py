"""Additional grammar for the services of `random_service`, in the `state_forms` notation.

The role `served` starts a program, and `use` is a statement that uses the service `$s`. The
definitions that start with `init`, `call`, `cast` or `terminate` become the members of the service.
The forms of `use!` let a part of the state escape, and read it after later updates.
"""

OF_SERVICES = """
[served]
3x let p = Store.start(); @use(p); @use(p); @use(p); @finish(p)
  init() -> $T do @new() end
let p = Store.start(@new()); @use(p); @use(p); @finish(p)
  init(s :: $T) -> $T do s end
let 'a :: $T = @new(); let p = Store.start('a); @use(p); @use(p); @see('a); @finish(p)
  init(s :: $T) -> $T do s end
let 'a :: $T = @new(); let p = Store.start('a); let q = Store.start('a); @use(p); @use(q); \
println("${Store.'digest(p, 1)}"); @finish(q)
  init(s :: $T) -> $T do s end
  call 'Digest(n :: Int) :: Int do |s|; (s, @read(s)) end
let p = Store.start(); @use(p); @use(p); @see('top); @finish(p)
  let 'top :: $T = @new()
  init() -> $T do 'top end

[finish]
2x println("${Store.'digest($s, 2)}")
  call 'Digest(n :: Int) :: Int do |s|; @see(s); (s, n) end
Service.stop($s)
  terminate do |s|; @see(s) end
let 'r = Service.attempt(fn -> Store.'crash($s, 9) end); Timer.sleep(1); println("${'r.is_ok()}")
  call 'Crash(n :: Int) :: Int do |s|; let t = @up(s); let j = [n].get(n); (t, j) end
  terminate do |s|; @see(s) end

[use]
3x for 'i in 0..4 do println("${Store.'step($s, 'i)}") end
  call 'Step(n :: Int) :: Int do |s|; let t = @up(s); (t, @read(t)) end
2x println("${Store.'step($s, @int)}")
  call 'Step(n :: Int) :: Int do |s|; let j = @read(s); (@up(s), j) end
2x Store.'change($s, @int); Store.'change($s, @int)
  cast 'Change(n :: Int) do |s|; @up(s) end
for 'i in 0..3 do println("${Store.'attempt($s, 'i)}") end
  call 'Attempt(n :: Int) :: Bool do |s|; case @try(s) do $Ok(t) -> (t, true); \
$Err -> (s, false) end end
println("${Store.'slow($s, @int)}")
  call 'Slow(n :: Int) :: Int do |s|; let t = @up(s); Timer.sleep(1); (@up(t), n) end
let 'v = Store.'swap($s, @int); @use($s); @see('v)
  call 'Swap(n :: Int) :: $T do |s|; let t :: $T = @new(); (t, s) end
println("${Store.'put($s, @new())}"); @use($s)
  call 'Put(v :: $T) :: Int do |s|; (v, @read(s)) end

[use!]
2x let 'v = Store.'get($s); @use($s); @see('v)
  call 'Get() :: $T do |s|; (s, s) end
let 'v = Store.'get($s); let 'w = @up('v); @see('w); @use($s)
  call 'Get() :: $T do |s|; (s, s) end
let 'v = Store.'old($s, @int); @use($s); @see('v)
  call 'Old(n :: Int) :: $T do |s|; (@up(s), s) end
2x let 'v = Store.'new($s, @int); @use($s); @see('v)
  call 'New(n :: Int) :: $T do |s|; let t = @up(s); (t, t) end
let 'v = Store.'wrapped($s, @int); @use($s); println("${'v}")
  call 'Wrapped(n :: Int) :: List<$T> do |s|; let t = @up(s); (t, [t]) end
2x let 'v :: $T = @new(); Store.'put($s, 'v); @use($s); Store.'sync($s); @see('v)
  cast 'Put(v :: $T) do |s|; v end
  call 'Sync() :: Int do |s|; (s, 0) end
let 'f = Store.'later($s, @int); @use($s); let 'v = 'f(); @see('v)
  call 'Later(n :: Int) :: Fun() -> $T do |s|; let t = @up(s); (t, fn () -> t end) end
let 'j = Store.'share($s, @int); @use($s); println("${Job.await('j)}")
  call 'Share(n :: Int) do |s|; let t = @up(s); \
(t, Job.async(fn () do Timer.sleep(50); "${t}" end)) end
let 'w = spawn('watcher); Store.'tell($s, 'w, @int); @use($s); Timer.sleep(100)
  actor 'watcher() do Timer.sleep(50); receive do v -> 'show(v, 0) end end
  fn 'show(s :: $T, n :: Int) do @see(s) end
  cast 'Tell(to :: Pid<$T>, n :: Int) do |s|; let t = @up(s); send(to, t); t end
[use! Map]
let 'v = Store.'part($s, @int); @use($s); println("${'v}")
  call 'Part(n :: Int) :: Option<$B> do |s|; (s, Map.find(s, @new.A())) end
let 'v = Store.'parts($s); @use($s); println("${'v}")
  call 'Parts() :: List<$B> do |s|; (s, Map.values(s)) end
let 'v :: $B = @new.B(); Store.'insert($s, 'v, @int); @use($s); @see.B('v)
  call 'Insert(v :: $B, n :: Int) :: Int do |s|; (Map.put(s, @new.A(), v), n) end
[use! List]
let 'v = Store.'part($s); @use($s); println("${'v}")
  call 'Part() :: Option<$A> do |s|; (s, List.at(s, 0)) end
let 'v = Store.'parts($s); @use($s); println("${'v}")
  call 'Parts() :: $T do |s|; (s, List.drop(s, 1)) end
let 'v :: $A = @new.A(); Store.'insert($s, 'v); @use($s); @see.A('v)
  call 'Insert(v :: $A) :: Int do |s|; (List.append(s, v), 0) end
[use! Struct]
let 'v = Store.'part($s); @use($s); @see.A('v)
  call 'Part() :: $A do |s|; (s, s.a) end
let 'v :: $A = @new.A(); Store.'insert($s, 'v); @use($s); @see.A('v)
  call 'Insert(v :: $A) :: Int do |s|; (%{s | a: v}, 0) end
"""
