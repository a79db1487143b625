// The Node.js server for `bench web`: node server.js PORT
const http = require("http");

http.createServer((request, response) => {
  const answer = (body) => {
    response.writeHead(200, { "Content-Type": "application/json", "Content-Length": Buffer.byteLength(body) });
    response.end(body);
  };
  if (request.url === "/echo") {
    const pieces = [];
    request.on("data", (piece) => pieces.push(piece));
    request.on("end", () => answer(Buffer.concat(pieces)));
  } else if (request.url.startsWith("/items/")) {
    answer(JSON.stringify({ id: request.url.slice(7) }));
  } else {
    answer(JSON.stringify({ hello: "world" }));
  }
}).listen(Number(process.argv[2]), "127.0.0.1");
