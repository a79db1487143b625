fn contents(path :: String) -> String = File.read_bytes(path).unwrap().to_hex()

fn main() do
  let directory = File.temp_dir()?
  let path = "${directory}/data.bin"
  let word = Bytes.from_hex("0102")?
  File.write_bytes(path, 2, word, false)?
  println(contents(path))
  File.write_bytes(path, 1, word, false)?
  println(contents(path))
  for (offset, length) in [(1, 2), (3, 65536), (4, 1), (16777215, 1)] do
    println("${File.read_bytes(path, offset, length).map(Bytes.to_hex)}")
  end
  for (offset, length) in [(0, 0), (0, 65537), (-1, 1), (16777215, 2), (9223372036854775807, 1)] do
    let data = Bytes.repeat(0, length).unwrap()
    println(
      "${File.read_bytes(path, offset, length)} ${File.write_bytes(path, offset, data, false)}"
    )
  end
  println("${File.write_bytes(path, -1, Bytes.empty(), true)}")
  println("${File.write_bytes(path, 0, Bytes.empty(), true)} ${contents(path)}")
  File.write_bytes(path, 0, word, true)?
  println(contents(path))
  File.write_bytes(path, Bytes.from_hex("ff")?)?
  println(contents(path))

  println("${File.sync(path)} ${File.sync(directory)} ${File.rename(path, "${path}.old")}")
  println("${File.sync(path).is_err()} ${File.read_bytes(path, 0, 1).is_err()}")
  println("${File.write_bytes(directory, 0, word, false).is_err()} ${File.exists(path)}")
  File.delete_all(directory)
end
