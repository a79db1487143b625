fn main() = println("abc".shout())
