fn first() = spawn grouped()
fn second(f) = f |> spawn().name
fn third(f) = f |2> spawn()
fn fourth(f) = spawn together(f)
