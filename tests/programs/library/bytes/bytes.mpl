# Binary data.
struct Blob do
  name :: String
  data :: Bytes
end

fn digest(x) = Crypto.sha256(x)

fn start_of(data :: Bytes) -> String = Hex.encode(data.slice(0, 4))

fn copied(dir :: String, data :: Bytes) -> Bytes ! String do
  let path = Path.join(dir, "data")
  File.write_bytes(path, data)?
  println("${File.size(path)?} ${File.read(path)}")
  File.read_bytes(path)
end

fn unpacked(data :: Bytes) -> String ! String do
  Bytes.to_string(Bytes.gunzip(data)?)
end

actor echo(boss :: Pid) do
  receive do
    data -> send(boss, Bytes.length(data))
  end
end

fn main() do
  let data = Bytes.from_list([0, 255, 16])
  println(
    "${data} ${[data]} ${data.length()} ${data.at(1)} ${data.at(3)} ${data.at(-1)} ${data.to_list()}"
  )
  println(
    "${data.slice(-1, 2).to_list()} ${data.slice(2, 1)} ${data.concat("é".to_bytes()).to_list()}"
  )
  println(
    "${data == Bytes.from_list([0, 255, 16])} ${data == data.slice(0, 2)} ${data < Bytes.from_list([1])}"
  )
  println("${List.sort(["b".to_bytes(), "a".to_bytes(), "".to_bytes()]).map(Bytes.to_string)}")
  println(
    "${Bytes.to_string(data)} ${"añ".to_bytes().to_string()} ${"mesh".to_bytes().hash() == "mesh".hash()}"
  )
  let counts = Map.put(%{data => 1}, Bytes.from_list([0, 255, 16]), 2)
  println("${counts} ${Set.from_list([data, data])}")
  println(
    "${Blob { name: "a", data: data }} ${Blob { name: "a", data: data } == Blob { name: "a", data: data }}"
  )
  println(
    "${start_of(data)} ${Base64.encode(data)} ${Base64.encode_url(data)} ${[data, data].map(Hex.encode)}"
  )
  println(
    "${digest("mesh") == Crypto.sha256("mesh".to_bytes())} ${Crypto.hmac_sha256(data, "m").length()}"
  )
  println(
    "${Crypto.secure_compare("a", "a".to_bytes())} ${data |> Crypto.sha512() |> String.length()}"
  )
  let long = "0123456789".to_bytes()
  let longer = List.reduce([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13], long, fn all, _ ->
    all.concat(all)
  end)
  let packed = longer.gzip()
  println(
    "${longer} ${packed.length() < 1000} ${packed.gunzip() == Ok(longer)} ${packed.slice(0, 50).gunzip()}"
  )
  println("${unpacked("mesh".to_bytes().gzip())} ${unpacked(data.gzip())} ${unpacked(data)}")
  case File.temp_dir() do
    Ok(dir) -> do
      println("${copied(dir, data) == Ok(data)} ${File.delete_all(dir)}")
    end
    Err(reason) -> println(reason)
  end
  let pid = spawn(echo, self())
  send(pid, data)
  receive do
    n -> println("${n}")
  end
  println("${Bytes.from_list([1, 256])}")
end
