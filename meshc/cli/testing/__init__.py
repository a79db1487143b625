"""`meshc test`: `targets` says which files are meant, `command` has them run, by `runner` or,
several at a time, by `pool`; `results` is what comes of them. `saying` writes it for people,
`events` for programs, `junit` for services. `failed` remembers what has failed, `watch` knows what
depends on a change, `measuring` and `covered_files` report what was reached."""
