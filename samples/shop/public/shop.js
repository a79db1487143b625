const $ = (selector, parent = document) => parent.querySelector(selector);
const sleep = ms => new Promise(resolve => setTimeout(resolve, ms));
const money = cents => `$${(cents / 100).toFixed(2)}`;
const newId = () => crypto.getRandomValues(new BigUint64Array(2)).join("-");
const cartPath = () => `/carts/${(sessionStorage.cart ??= newId())}`;
const itemName = item => `${item.product} no. ${item.serial}`;
const listItem = textContent => Object.assign(document.createElement("li"), { textContent });

// The position after which the visible page of orders starts, or null for the newest orders.
let after = null;

function ordersPath() {
  const min = $("#minimum").validity.valid ? $("#minimum").value * 100 : 0;
  return `/orders?limit=5&min=${min}${after ? `&after=${after}` : ""}`;
}

function showOrders(position) {
  after = position;
  refresh();
}

// Every route is idempotent, so a request is repeated until a node answers it.
async function request(method, path) {
  for (;;) {
    try {
      const response = await fetch(path, { method, signal: AbortSignal.timeout(20000) });
      if (response.status < 500) return await response.json();
    } catch {
      // The node has failed. The next connection reaches another one.
    }
    await sleep(500);
  }
}

async function act(method, path) {
  $("#problem").textContent = (await request(method, path)).error ?? "";
  refresh();
}

function addCard(product) {
  const card = $("#product").content.firstElementChild.cloneNode(true);
  card.id = $("h2", card).textContent = product;
  $(".add", card).onclick = () => act("PUT", `${cartPath()}/items/${product}`);
  $(".restock", card).onclick = () => act("POST", `/stock/${product}/restock`);
  return $("#products").appendChild(card);
}

function renderOrders({ orders, next }) {
  const line = ({ placed_ms, cents, items }) =>
    `${new Date(placed_ms).toLocaleString()}: ${money(cents)} for ${items.map(itemName).join(", ")}`;
  $("#orders").replaceChildren(...orders.map(line).map(listItem));
  $("#newest").disabled = after === null;
  $("#older").disabled = next === null;
  $("#older").onclick = () => showOrders(next);
}

function render({ stock }, cart, report) {
  const chosen = [...cart.requested, ...cart.items.map(item => item.product)];
  for (const { product, price, shelf } of stock) {
    const card = document.getElementById(product) ?? addCard(product);
    const left = shelf.serials.length;
    $(".price", card).textContent = money(price);
    $(".counts", card).textContent = `${left} left, ${shelf.reserved} reserved, ${shelf.sold} sold`;
    $(".add", card).disabled = cart.ordered || left === 0 || chosen.includes(product);
  }
  const lines = [...cart.items.map(itemName), ...cart.requested.map(product => `${product} …`)];
  $("#items").replaceChildren(...lines.map(listItem));
  $("#heading").textContent = cart.ordered ? "Thank you for your order" : "Your cart";
  $("#checkout").disabled = cart.items.length === 0 || cart.requested.length > 0;
  $("#checkout").hidden = cart.ordered;
  $("#again").hidden = !cart.ordered;
  $("#report").textContent = report.token
    ? `Revenue: ${money(report.revenue)}, reported by ${report.author || "this node"} with token ${report.token}`
    : "";
}

// Events that arrive during a refresh cause one more refresh, however many they are.
let stale = false;
let refreshing = false;

async function refresh() {
  stale = true;
  if (refreshing) return;
  refreshing = true;
  try {
    while (stale) {
      stale = false;
      const paths = ["/stock", cartPath(), "/report"];
      render(...(await Promise.all(paths.map(path => request("GET", path)))));
      renderOrders(await request("GET", ordersPath()));
      await sleep(100);
    }
  } finally {
    refreshing = false;
  }
}

function listen() {
  const events = new EventSource("/events");
  events.onmessage = ({ data }) => {
    $("#node").textContent = data || "connected";
    $("#node").className = "live";
    refresh();
  };
  // A browser does not reconnect by itself after an error status, such as a proxy's 502.
  events.onerror = () => {
    $("#node").textContent = "connecting …";
    $("#node").className = "";
    events.close();
    setTimeout(listen, 500);
  };
}

$("#checkout").onclick = () => act("POST", `${cartPath()}/checkout`);
$("#again").onclick = () => {
  delete sessionStorage.cart;
  refresh();
};
$("#minimum").oninput = $("#newest").onclick = () => showOrders(null);
listen();
