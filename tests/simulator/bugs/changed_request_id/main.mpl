import Wallets

fn main() = Wallets.serve()
