import Labels
import Words

fn main() = println("${Labels.title()} ${[Word { text: "a" }]}")
